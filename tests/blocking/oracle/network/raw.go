package network

// This file states how syscall.RawConn and system calls on its descriptor behave.

import (
	"bytes"
	"io"
	"net"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// end is one end of a connection.
type end struct {
	*net.TCPConn
	raw syscall.RawConn
}

func checkRaw(listener *net.TCPListener) {
	for _, check := range []func(a, b end){
		checkCalls, checkPeek, checkWaits, checkFullBuffer, checkRawReset, checkOptions,
	} {
		a := Must(net.DialTCP("tcp", nil, listener.Addr().(*net.TCPAddr)))
		b := Must(listener.AcceptTCP())
		check(end{a, Must(a.SyscallConn())}, end{b, Must(b.SyscallConn())})
		a.Close()
		b.Close()
	}
}

// untilReady repeats a call after EAGAIN, as gRPC does. The first argument is RawConn's Read or Write.
func untilReady(wait func(func(uintptr) bool) error, call func(fd int) (int, error)) (count int, err error) {
	if failure := wait(func(fd uintptr) bool {
		count, err = call(int(fd))
		return err != syscall.EAGAIN
	}); failure != nil {
		return 0, failure
	}
	return count, err
}

func (e end) control(f func(fd int)) {
	require(e.raw.Control(func(fd uintptr) { f(int(fd)) }) == nil, "an open socket")
}

func (e end) rawRead(data []byte) (int, error) {
	return untilReady(e.raw.Read, func(fd int) (int, error) { return syscall.Read(fd, data) })
}

func result(count, _ uintptr, errno syscall.Errno) (int, error) {
	if errno != 0 {
		return 0, errno
	}
	return int(count), nil
}

// vectorCall is readv or writev with two buffers.
func vectorCall(number uintptr, fd int, data []byte) (int, error) {
	vector := [2]syscall.Iovec{{Base: &data[0], Len: 1}, {Base: &data[len(data)-1]}}
	if len(data) > 1 {
		vector[1] = syscall.Iovec{Base: &data[1], Len: uint64(len(data) - 1)}
	}
	return result(syscall.Syscall(number, uintptr(fd), uintptr(unsafe.Pointer(&vector)), 2))
}

type transfer func(fd int, data []byte) (int, error)

var writes = []transfer{
	syscall.Write,
	func(fd int, data []byte) (int, error) { return vectorCall(syscall.SYS_WRITEV, fd, data) },
	func(fd int, data []byte) (int, error) {
		return syscall.SendmsgN(fd, data, nil, nil, syscall.MSG_NOSIGNAL)
	},
	func(fd int, data []byte) (int, error) {
		return result(syscall.Syscall6(syscall.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(&data[0])),
			uintptr(len(data)), syscall.MSG_DONTWAIT, 0, 0))
	},
}

var reads = []transfer{
	func(fd int, data []byte) (int, error) {
		var onStack [5]byte // A new goroutine's stack grows during the call.
		count, err := syscall.Read(fd, onStack[:1])
		copy(data, onStack[:1])
		return count, err
	},
	func(fd int, data []byte) (int, error) { return vectorCall(syscall.SYS_READV, fd, data) },
	func(fd int, data []byte) (int, error) {
		count, _, _, from, err := syscall.Recvmsg(fd, data, nil, 0)
		require(from == nil, "no sender")
		return count, err
	},
	func(fd int, data []byte) (int, error) {
		count, from, err := syscall.Recvfrom(fd, data, syscall.MSG_DONTWAIT)
		require(from == nil, "no sender")
		return count, err
	},
}

// checkCalls uses each pair of calls. The reader waits first.
func checkCalls(a, b end) {
	for _, write := range writes {
		for _, read := range reads {
			b.control(func(fd int) { require(ErrorOf(read(fd, make([]byte, 1))) == syscall.EAGAIN, "no data") })
			done := make(chan string)
			go func(read transfer) {
				data := make([]byte, 5)
				for rest := data; len(rest) > 0; {
					rest = rest[Must(untilReady(b.raw.Read, func(fd int) (int, error) { return read(fd, rest) })):]
				}
				done <- string(data)
			}(read)
			time.Sleep(time.Millisecond)
			count := Must(untilReady(a.raw.Write, func(fd int) (int, error) { return write(fd, []byte("hello")) }))
			require(count == 5 && <-done == "hello", "the written bytes")
		}
	}
	a.control(func(fd int) {
		require(syscall.Shutdown(fd, syscall.SHUT_WR) == nil, "a shutdown")
		require(ErrorOf(syscall.Write(fd, []byte("x"))) == syscall.EPIPE, "no write after a shutdown")
	})
	require(Must(b.rawRead(make([]byte, 1))) == 0, "the end of the input")
}

// checkPeek waits for a whole header without consuming it. A level-triggered wait would spin.
func checkPeek(a, b end) {
	Must(a.Write([]byte("ab")))
	time.AfterFunc(20*time.Millisecond, func() { a.Write([]byte("cd")) })
	header, calls := make([]byte, 4), 0
	require(b.raw.Read(func(fd uintptr) bool {
		calls++
		require(calls < 10, "a call only after an edge")
		count, _, _ := syscall.Recvfrom(int(fd), header, syscall.MSG_PEEK)
		return count == len(header)
	}) == nil && string(header) == "abcd", "a header")
	b.SetReadDeadline(time.Unix(1, 0))
	b.control(func(fd int) {
		var queued int32
		Must(result(syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TIOCINQ, uintptr(unsafe.Pointer(&queued)))))
		require(queued == 4, "the number of unread bytes")
		require(Must(syscall.Read(fd, header[:1])) == 1, "no deadline for a system call")
	})
	Fails(ErrorOf(b.rawRead(header)), os.ErrDeadlineExceeded)
	b.SetReadDeadline(time.Time{})
	require(string(Must(io.ReadAll(io.LimitReader(b, 3)))) == "bcd", "the other bytes")
}

func checkWaits(a, _ end) {
	data := make([]byte, 1)
	time.AfterFunc(time.Millisecond, func() { a.SetReadDeadline(time.Now().Add(time.Millisecond)) })
	Fails(ErrorOf(a.rawRead(data)), os.ErrDeadlineExceeded)
	a.SetReadDeadline(time.Time{})
	time.AfterFunc(time.Millisecond, func() { a.Close() })
	Fails(ErrorOf(a.rawRead(data)), net.ErrClosed)
	Fails(a.raw.Write(func(uintptr) bool { return true }), net.ErrClosed)
	Fails(a.raw.Control(func(uintptr) {}), net.ErrClosed)
}

// checkFullBuffer writes until EAGAIN, and continues after the peer has started to read.
func checkFullBuffer(a, b end) {
	a.SetWriteBuffer(64 << 10)
	b.SetReadBuffer(64 << 10)
	data, received := bytes.Repeat([]byte("0123456"), 100<<10), make(chan []byte)
	rest, reading := data, false
	require(a.raw.Write(func(fd uintptr) bool {
		for len(rest) > 0 {
			count, err := syscall.Write(int(fd), rest)
			if err == syscall.EAGAIN {
				if !reading {
					reading = true
					go func() { received <- Must(io.ReadAll(b)) }()
				}
				return false
			}
			rest = rest[Must(count, err):]
		}
		return true
	}) == nil && reading, "a full buffer")
	a.CloseWrite()
	require(bytes.Equal(<-received, data), "all bytes")
}

func checkRawReset(a, b end) {
	a.SetLinger(0)
	time.AfterFunc(time.Millisecond, func() { a.Close() })
	data := make([]byte, 1)
	require(ErrorOf(b.rawRead(data)) == syscall.ECONNRESET, "a reset")
	require(Must(b.rawRead(data)) == 0, "only one error")
	b.control(func(fd int) { require(ErrorOf(syscall.Write(fd, data)) == syscall.EPIPE, "a broken pipe") })
	b.SetReadDeadline(time.Now().Add(time.Millisecond))
	Fails(b.raw.Read(func(uintptr) bool { return false }), os.ErrDeadlineExceeded)
}

func checkOptions(a, b end) {
	const tcpUserTimeout = 18
	a.SetReadBuffer(32 << 10)
	a.SetKeepAlive(true)
	a.SetKeepAlivePeriod(time.Minute)
	b.SetLinger(0)
	a.control(func(fd int) {
		require(syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, tcpUserTimeout, 20000) == nil, "an option")
		for _, option := range [][3]int{
			{syscall.IPPROTO_TCP, tcpUserTimeout, 20000},
			{syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1},
			{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, 60},
			{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 1},
			{syscall.SOL_SOCKET, syscall.SO_RCVBUF, 64 << 10},
			{syscall.SOL_SOCKET, syscall.SO_TYPE, syscall.SOCK_STREAM},
			{syscall.SOL_SOCKET, syscall.SO_LINGER, 0},
			{syscall.SOL_SOCKET, syscall.SO_ERROR, 0},
		} {
			require(Must(syscall.GetsockoptInt(fd, option[0], option[1])) == option[2], "the value of an option")
		}
		for address, get := range map[net.Addr]func(int) (syscall.Sockaddr, error){
			a.LocalAddr(): syscall.Getsockname, a.RemoteAddr(): syscall.Getpeername,
		} {
			raw := Must(get(fd)).(*syscall.SockaddrInet4)
			require((&net.TCPAddr{IP: raw.Addr[:], Port: raw.Port}).String() == address.String(), "an address")
		}
	})
	b.Close()
	require(Must(untilReady(a.raw.Read, func(fd int) (int, error) {
		if cause := Must(syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_ERROR)); cause != 0 {
			return cause, nil
		}
		return 0, syscall.EAGAIN
	})) == int(syscall.ECONNRESET), "a pending error")
}

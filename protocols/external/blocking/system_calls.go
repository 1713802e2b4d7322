//go:build ordeal_overlay

package blocking

// This file serves system calls on the descriptor of a socket, which is non-blocking. The caller's
// buffers may be on its stack, so no pointer to them may be stored in the heap.

import (
	"fmt"
	"math/bits"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

// ignoredFlags have no visible effect on a non-blocking TCP socket of a Go program.
const ignoredFlags = syscall.MSG_DONTWAIT | syscall.MSG_NOSIGNAL | syscall.MSG_WAITALL |
	syscall.MSG_MORE | syscall.MSG_EOR | syscall.MSG_CMSG_CLOEXEC

// statusFlags are the flags of each socket's descriptor. They cannot change.
const statusFlags = syscall.O_RDWR | syscall.O_NONBLOCK

func init() { syscall.SimServe = serveSystemCall }

func serveSystemCall(call *syscall.SimCall) (int, syscall.Errno) {
	if currentNode == nil || currentNode.scheduler.sockets.byDescriptor[call.Descriptor] == nil {
		return 0, syscall.EBADF
	}
	result, err := currentNode.scheduler.sockets.byDescriptor[call.Descriptor].serve(call)
	errno, _ := causeOf(err).(syscall.Errno)
	if errno == syscall.EOPNOTSUPP {
		reportUnsupported(call.Number)
	}
	return result, errno
}

// reportUnsupported explains an error, once for each call site and boot. It does not stop the node,
// because libraries often ignore the errors of optional calls.
func reportUnsupported(number uintptr) {
	callers := make([]uintptr, framesMax)
	stack := framesOf(callers[:runtime.Callers(0, callers)])
	text := fmt.Sprintf("%s: a simulated socket does not support %s (system call %d) with these arguments",
		formatFrame(failureSite(stack)), libraryCall(stack), number)
	runtime.SimLocal(text, func() any {
		fmt.Fprintln(os.Stderr, text)
		return true
	})
}

// serve returns a syscall.Errno, which may be in a net.OpError.
func (s *socket) serve(call *syscall.SimCall) (int, error) {
	integers, pointers := &call.Integers, &call.Pointers
	buffer := [1]syscall.Iovec{{Base: (*byte)(pointers[1])}}
	buffer[0].SetLen(int(integers[2]))
	vector, message := (*syscall.Iovec)(pointers[1]), (*syscall.Msghdr)(pointers[1])
	switch call.Number {
	case syscall.SYS_READ:
		return s.receive(buffer[:], 0)
	case syscall.SYS_READV:
		return s.receive(unsafe.Slice(vector, integers[2]), 0)
	case syscall.SYS_RECVFROM:
		if pointers[4] != nil {
			*(*uint32)(pointers[5]) = 0 // TCP reports no sender.
		}
		return s.receive(buffer[:], integers[3])
	case syscall.SYS_RECVMSG:
		message.Namelen, message.Controllen, message.Flags = 0, 0, 0
		return s.receive(unsafe.Slice(message.Iov, message.Iovlen), integers[2])
	case syscall.SYS_WRITE:
		return s.transmit(buffer[:], 0)
	case syscall.SYS_WRITEV:
		return s.transmit(unsafe.Slice(vector, integers[2]), 0)
	case syscall.SYS_SENDTO:
		return s.transmit(buffer[:], integers[3])
	case syscall.SYS_SENDMSG:
		if message.Controllen == 0 {
			return s.transmit(unsafe.Slice(message.Iov, message.Iovlen), integers[2])
		}
	case syscall.SYS_SHUTDOWN:
		return 0, s.shutDown(int(integers[1]))
	case syscall.SYS_SETSOCKOPT:
		return 0, s.setOption(int(integers[1]), int(integers[2]), pointers[3])
	case syscall.SYS_GETSOCKOPT:
		return 0, s.getOption(int(integers[1]), int(integers[2]), pointers[3], (*uint32)(pointers[4]))
	case syscall.SYS_GETSOCKNAME:
		return 0, storeAddress(s.local, pointers[1], (*uint32)(pointers[2]))
	case syscall.SYS_GETPEERNAME:
		return 0, storeAddress(s.remote, pointers[1], (*uint32)(pointers[2]))
	case syscall.SYS_IOCTL:
		return 0, s.countQueued(integers[1], (*int32)(pointers[2]))
	case syscall.SYS_FCNTL:
		if integers[1] == syscall.F_GETFL {
			return statusFlags, nil
		} else if integers[1] == syscall.F_SETFL && integers[2]|syscall.O_RDWR == statusFlags {
			return 0, nil
		}
	}
	return 0, syscall.EOPNOTSUPP
}

func totalSize(buffers []syscall.Iovec) (size uint64) {
	for _, buffer := range buffers {
		size += uint64(buffer.Len)
	}
	return size
}

func (s *socket) receive(buffers []syscall.Iovec, flags uintptr) (int, error) {
	c, size := s.stream, totalSize(buffers)
	switch {
	case flags&^(ignoredFlags|syscall.MSG_PEEK) != 0:
		return 0, syscall.EOPNOTSUPP
	case c == nil:
		return 0, syscall.ENOTCONN
	case size == 0 || c.unread.Len() == 0 && (c.peerFinished || c.readClosed):
		return 0, nil
	case c.unread.Len() == 0 && c.broken:
		return 0, c.takeError("read", nil)
	case c.unread.Len() == 0:
		return 0, syscall.EAGAIN
	}
	data := c.unread.Bytes()[:least(size, uint64(c.unread.Len()))]
	if flags&syscall.MSG_PEEK == 0 {
		data = c.readAvailable(len(data))
	}
	rest := data
	for _, buffer := range buffers {
		rest = rest[copy(unsafe.Slice(buffer.Base, buffer.Len), rest):]
	}
	return len(data), nil
}

// readAvailable reads at most size bytes, which have arrived. A system call has no deadline.
func (s *stream) readAvailable(size int) []byte {
	data, deadline := make([]byte, size), s.readDeadline
	s.readDeadline = time.Time{}
	count, _ := s.Read(data)
	s.readDeadline = deadline
	return data[:count]
}

func (s *socket) transmit(buffers []syscall.Iovec, flags uintptr) (int, error) {
	c, size := s.stream, totalSize(buffers)
	if flags&^ignoredFlags != 0 {
		return 0, syscall.EOPNOTSUPP
	} else if c == nil {
		return 0, syscall.EPIPE
	}
	space := func() uint64 { return least(size, uint64(bufferSize-c.unacked.Len())) }
	s.node.Pace(int(space()))
	count := space()
	if c.finished || c.broken {
		return 0, c.takeError("write", syscall.EPIPE)
	} else if count == 0 && size > 0 {
		return 0, syscall.EAGAIN
	}
	c.noteWrite()
	rest := count
	for _, buffer := range buffers {
		part := least(rest, uint64(buffer.Len))
		c.unacked.Write(unsafe.Slice(buffer.Base, part))
		rest -= part
	}
	c.written += count
	c.output()
	return int(count), nil
}

func (s *socket) shutDown(how int) error {
	switch {
	case how < syscall.SHUT_RD || how > syscall.SHUT_RDWR:
		return syscall.EINVAL
	case s.listener != nil:
		return syscall.EOPNOTSUPP
	case s.stream == nil:
		return syscall.ENOTCONN
	case how == syscall.SHUT_RDWR:
		s.Shutdown(syscall.SHUT_RD)
	}
	return s.Shutdown(how)
}

// countQueued implements the requests FIONREAD and SIOCOUTQ, which have these other names.
func (s *socket) countQueued(request uintptr, count *int32) error {
	switch {
	case s.stream != nil && request == syscall.TIOCINQ:
		*count = int32(s.stream.unread.Len())
	case s.stream != nil && request == syscall.TIOCOUTQ:
		*count = int32(s.stream.unacked.Len())
	default:
		return syscall.EOPNOTSUPP
	}
	return nil
}

// store copies as much of a result as fits into the caller's buffer, and returns that size.
func store[T any](result T, buffer unsafe.Pointer, size uint32) uint32 {
	data := unsafe.Slice((*byte)(unsafe.Pointer(&result)), unsafe.Sizeof(result))
	return uint32(copy(unsafe.Slice((*byte)(buffer), size), data))
}

func storeAddress(address net.Addr, buffer unsafe.Pointer, size *uint32) error {
	tcp, isSet := address.(*net.TCPAddr)
	if !isSet {
		return syscall.ENOTCONN
	}
	raw := syscall.RawSockaddrInet4{Family: syscall.AF_INET, Port: bits.ReverseBytes16(uint16(tcp.Port))}
	copy(raw.Addr[:], tcp.IP.To4())
	store(raw, buffer, *size)
	*size = syscall.SizeofSockaddrInet4
	return nil
}

// Package network states how TCP sockets behave. The same checks run on Linux and in a node.
package network

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

// Must returns the value, or panics after an error.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// ErrorOf returns the second result of a call.
func ErrorOf[T any](_ T, err error) error { return err }

// Fails panics unless err is an OpError with this cause.
func Fails(err, cause error) {
	var wrapped *net.OpError
	require(errors.Is(err, cause) && errors.As(err, &wrapped), "the error "+cause.Error())
	require(!errors.As(wrapped.Err, &wrapped), "only one OpError")
}

func require(condition bool, expectation string) {
	if !condition {
		panic("expected " + expectation)
	}
}

// resetOnClose sets an option before a socket is open.
func resetOnClose(_, _ string, raw syscall.RawConn) (err error) {
	raw.Control(func(descriptor uintptr) {
		err = syscall.SetsockoptLinger(int(descriptor), syscall.SOL_SOCKET, syscall.SO_LINGER,
			&syscall.Linger{Onoff: 1})
	})
	return err
}

// Check uses each form of dialing and listening, on the loopback interface.
func Check() {
	listener := Must(net.ListenTCP("tcp", Must(net.ResolveTCPAddr("tcp4", "localhost:0"))))
	address := listener.Addr().(*net.TCPAddr)
	Fails(ErrorOf(net.Listen("tcp", address.String())), syscall.EADDRINUSE)
	listener.SetDeadline(time.Now().Add(time.Millisecond))
	Fails(ErrorOf(listener.Accept()), os.ErrDeadlineExceeded)
	waiting := Must(net.DialTCP("tcp", nil, address))
	time.Sleep(time.Millisecond)
	Fails(ErrorOf(listener.Accept()), os.ErrDeadlineExceeded)
	listener.SetDeadline(time.Time{})
	checkConnection(waiting, Must(listener.AcceptTCP()))

	dialer := net.Dialer{Timeout: time.Minute, KeepAlive: -1, Control: resetOnClose}
	checkReset(Must(dialer.Dial("tcp", address.String())), Must(listener.Accept()))
	config := net.ListenConfig{Control: resetOnClose}
	other := Must(config.Listen(context.Background(), "tcp", "127.0.0.1:0"))
	dialed := Must(net.Dial("tcp", other.Addr().String()))
	checkReset(Must(other.Accept()), dialed)

	checkRaw(listener)

	time.AfterFunc(time.Millisecond, func() { listener.Close() })
	Fails(ErrorOf(listener.Accept()), net.ErrClosed)
	Fails(ErrorOf(net.Dial("tcp", address.String())), syscall.ECONNREFUSED)
}

func checkConnection(a, b *net.TCPConn) {
	require(a.LocalAddr().(*net.TCPAddr).String() == b.RemoteAddr().String(), "equal addresses")
	for _, err := range []error{a.SetNoDelay(false), a.SetKeepAlivePeriod(time.Minute), a.SetLinger(-1)} {
		require(err == nil, "an option")
	}
	b.SetReadDeadline(time.Now().Add(time.Millisecond))
	Fails(ErrorOf(io.ReadAll(b)), os.ErrDeadlineExceeded)
	b.SetDeadline(time.Time{})
	Must((&net.Buffers{[]byte("a"), []byte("b")}).WriteTo(a))
	Must(a.ReadFrom(strings.NewReader("c")))
	a.CloseWrite()
	Must(io.Copy(b, b))
	require(string(Must(io.ReadAll(io.LimitReader(a, 3)))) == "abc", "an echo")
	time.AfterFunc(time.Millisecond, func() { a.CloseRead() })
	require(len(Must(io.ReadAll(a))) == 0, "the end of the input")
	require(a.Close() == nil && b.Close() == nil, "a first Close")
	Fails(a.Close(), net.ErrClosed)
}

func checkReset(closing, peer net.Conn) {
	closing.(*net.TCPConn).Close()
	Fails(ErrorOf(io.ReadAll(peer)), syscall.ECONNRESET)
}

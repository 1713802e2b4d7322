package main

// This file checks the documented results of each method, on one node and without faults.

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

const contractPort = 2

func errorOf[T any](_ T, err error) error { return err }

func fails(err, expected error) { require(errors.Is(err, expected), expected.Error()) }

func checkContract(n *blocking.Node) {
	require(blocking.Current() == n, "the current node")
	listener := must(n.Listen(contractPort))
	for _, check := range []func(a, b net.Conn){checkDeadlines, checkFlow, checkClose} {
		a := must(n.DialContext(context.Background(), "tcp", listener.Addr().String()))
		b := must(listener.Accept())
		require(a.LocalAddr() == b.RemoteAddr(), "equal addresses")
		check(a, b)
	}
	fails(errorOf(n.Listen(contractPort)), syscall.EADDRINUSE)
	time.AfterFunc(time.Millisecond, func() { listener.Close() })
	fails(errorOf(listener.Accept()), net.ErrClosed)
	fails(errorOf(n.Dial(n.ID, contractPort, 0)), syscall.ECONNREFUSED)
	fails(errorOf(n.Dial(70, contractPort, 0)), syscall.EHOSTUNREACH)
	fails(errorOf(n.Dial(n.Peers[0], contractPort, time.Microsecond)), context.DeadlineExceeded)
	for _, address := range []string{"", "n0:1", "n1:0", "n1:1x", "host:1"} {
		require(errorOf(blocking.ParseAddr(address)) != nil, "an invalid address")
	}
	_, replied := n.Call(1, "Read", nil, time.Millisecond)
	require(!replied, "a timeout without OnCall")
	if n.ID == 1 { // Together, these calls exceed the limit of one event.
		for i := 0; i < 17; i++ {
			go n.Call(n.ID, "Read", make([]byte, 1<<20), time.Millisecond)
		}
	}

	checkOrder(n)

	// Each handler may block.
	n.OnTimer = func(string, uint64) { n.Flush(); n.Send(n.ID, "Own", nil) }
	n.OnMessage = func(ordeal.Message) { n.Flush(); n.Notef("the contract holds") }
	n.Sync(func() { n.Flush(); n.SetTimer("own", 0, time.Millisecond) })
}

// checkOrder sends messages before their handler is set. The earlier ones take longer to handle.
func checkOrder(n *blocking.Node) {
	sent, received := []byte{3, 2, 1}, make(chan byte)
	for _, delay := range sent {
		n.Send(n.ID, "Own", []byte{delay})
	}
	time.Sleep(10 * time.Millisecond)
	n.OnMessage = func(message ordeal.Message) {
		time.Sleep(time.Duration(message.Data[0]) * time.Millisecond)
		received <- message.Data[0]
	}
	for _, delay := range sent {
		require(<-received == delay, "the order of the link")
	}
}

func checkDeadlines(a, b net.Conn) {
	start, buffer := time.Now(), make([]byte, 2)
	a.SetReadDeadline(start.Add(5 * time.Millisecond))
	time.AfterFunc(time.Millisecond, func() { a.SetReadDeadline(start.Add(9 * time.Millisecond)) })
	require(os.IsTimeout(errorOf(a.Read(buffer))), "a timeout")
	require(time.Since(start) >= 9*time.Millisecond, "the later deadline")
	must(b.Write([]byte("x")))
	fails(errorOf(a.Read(buffer)), os.ErrDeadlineExceeded)
	a.SetDeadline(time.Time{})
	require(must(a.Read(buffer)) == 1, "a usable stream after a timeout")
}

func checkFlow(a, b net.Conn) {
	data := padding(700 << 10)
	a.SetWriteDeadline(time.Now().Add(10 * time.Millisecond))
	count, err := a.Write(data)
	fails(err, os.ErrDeadlineExceeded)
	a.SetWriteDeadline(time.Time{})
	go func() {
		must(a.Write(data[count:]))
		a.(interface{ CloseWrite() error }).CloseWrite()
	}()
	require(bytes.Equal(must(io.ReadAll(b)), data), "all bytes")
	fails(errorOf(a.Write(data)), syscall.EPIPE)
	must(b.Write([]byte("last")))
	b.Close()
	require(string(must(io.ReadAll(a))) == "last", "the bytes before Close")
}

func checkClose(a, b net.Conn) {
	time.AfterFunc(time.Millisecond, func() { a.Close() })
	fails(errorOf(a.Read(make([]byte, 1))), net.ErrClosed)
	fails(a.Close(), net.ErrClosed)
	fails(errorOf(b.Write(padding(300<<10))), syscall.EPIPE)
}

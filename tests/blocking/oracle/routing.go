package main

// This file uses net, net/http and net/rpc between two nodes, as code that does not know Ordeal.

import (
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"ordeal.invalid/blocking"
	"ordeal.invalid/oracle/network"
)

// Text responds with itself, to HTTP and to RPC.
type Text string

func (t Text) ServeHTTP(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, t) }
func (t Text) Get(_ int, reply *string) error                   { *reply = string(t); return nil }

var clients = []*http.Client{http.DefaultClient, {Transport: new(http.Transport).Clone()}}

var (
	lazyDial  sync.Once // Its function may read files, but must get no real socket.
	lazyError error
)

func init() {
	http.Handle("/shared", Text("shared"))
	rpc.RegisterName("shared", Text("shared"))
}

func serveDefaults() {
	name := Text(network.Must(os.Hostname()))
	http.DefaultServeMux.Handle("/", name)
	require(rpc.RegisterName("own", name) == nil, "a boot has its own RPC server")
	rpc.HandleHTTP()
	go http.ListenAndServe("", nil)
}

func getHTTP(host, name string) (string, error) {
	response, err := clients[rand.Intn(len(clients))].Get("http://" + host + "/" + name)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func getRPC(host, name string) (text string, err error) {
	client, err := rpc.DialHTTP("tcp", host+":80")
	if err == nil {
		defer client.Close()
		err = client.Call(name+".Get", 0, &text)
	}
	return text, err
}

func useNetwork(see observer) {
	see(getHTTP("n1", "own"))
	see(getRPC("n2", "own"))
}

// checkUnsupported makes calls that only Linux serves. ../oracle.sh expects their explanations.
func checkUnsupported() {
	conn := network.Must(net.Dial("tcp", "localhost:81")).(*net.TCPConn)
	network.Must(conn.SyscallConn()).Control(func(descriptor uintptr) {
		fd := int(descriptor)
		for _, err := range []error{
			network.ErrorOf(syscall.Dup(fd)),
			network.ErrorOf(syscall.GetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_INFO)),
			syscall.Sendto(fd, []byte("!"), syscall.MSG_OOB, &syscall.SockaddrInet4{}),
			syscall.EpollCtl(-1, syscall.EPOLL_CTL_ADD, fd, &syscall.EpollEvent{}),
		} {
			require(err == syscall.EOPNOTSUPP, "a call is not supported")
		}
		watched := [2]int32{int32(fd), 1}
		_, _, err := syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&watched)), 1, 0, 0, 0, 0)
		require(err == syscall.EOPNOTSUPP, "poll is not supported")
	})
	_, err := conn.File()
	require(err != nil && !errors.Is(err, syscall.EBADF), "a socket has no file")
}

func checkRouting(n *blocking.Node) {
	serveDefaults()
	network.Must(net.Listen("tcp", "localhost:81"))
	network.Check()
	checkUnsupported()
	peer := fmt.Sprint("n", n.Peers[0]+1)
	for _, get := range []func(host, name string) (string, error){getHTTP, getRPC} {
		require(network.Must(get(peer, "own")) == peer, "a node has its own handlers")
		require(network.Must(get("10.0.0.2", "own")) == "n2", "a node has an IP address")
		require(network.Must(get(peer, "shared")) == "shared", "a node has the handlers of init")
	}
	network.Fails(network.ErrorOf(net.Dial("tcp", peer+":81")), syscall.ECONNREFUSED)
	network.Fails(network.ErrorOf(net.Listen("tcp", peer+":82")), syscall.EADDRNOTAVAIL)
	require(os.IsTimeout(network.ErrorOf(net.DialTimeout("tcp", peer+":80", time.Microsecond))), "Dial times out")
	var missing *net.DNSError
	require(errors.As(network.ErrorOf(net.LookupHost("n1.invalid")), &missing), "no other host exists")
	lazyDial.Do(func() { _, lazyError = net.Dial("udp", "127.0.0.1:9") })
	network.Fails(lazyError, syscall.ENETUNREACH)
	log.Print("routing works")
}

package main

// This file has nodes that fail or get stuck. ../oracle.sh has the expected reports.

import (
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"reflect"
	"sync"
	"time"

	"example.invalid/library"
	"ordeal.invalid/blocking"
	"ordeal.invalid/oracle/network"
)

var failures = map[string]func(*blocking.Node){
	"panic": panicTwice, "fatal": giveUp, "unlock": unlockTwice, "exit": exit, "share": share,
	"file": readFile, "socket": listen, "process": startProcess, "race": race, "stuck": getStuck,
	"http": panicInHandler, "http-timeout": panicInTimeoutHandler, "http2": panicInHTTP2Handler,
	"address": sendAddress, "evict": evict, "logger": panicThroughLogger, "busy": getStuckBusily,
}

var sharedChannel = make(chan int)

func giveUp(*blocking.Node)       { log.Fatal("giving up") }
func unlockTwice(*blocking.Node)  { new(sync.Mutex).Unlock() }
func readFile(*blocking.Node)     { os.ReadFile("missing") }
func listen(*blocking.Node)       { net.ListenPacket("udp", "127.0.0.1:0") }
func startProcess(*blocking.Node) { exec.Command("true").Run() }

func panicTwice(*blocking.Node) {
	defer func() { panic("second") }()
	log.Panic("first")
}

// record panics as logrus does: in a helper of Panicf, with a value that has an address.
type record struct{ logger *log.Logger }

func (r *record) Panicf() { r.write() }
func (r *record) write()  { panic(r) }

func panicThroughLogger(*blocking.Node) { (&record{log.Default()}).Panicf() }

func panicInHandler(*blocking.Node) { abortThenPanic(http.HandlerFunc(handleBadly)) }

func panicInTimeoutHandler(*blocking.Node) {
	abortThenPanic(http.TimeoutHandler(http.HandlerFunc(handleBadly), time.Second, ""))
}

func panicInHTTP2Handler(*blocking.Node) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		require(request.ProtoMajor == 2, "the protocol is HTTP/2")
		handleBadly(w, request)
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	server.Client().Get(server.URL + "/abort")
	server.Client().Get(server.URL + "/panic")
}

func abortThenPanic(handler http.Handler) {
	go http.Serve(network.Must(net.Listen("tcp", ":80")), handler)
	getHTTP("localhost", "abort")
	getHTTP("localhost", "panic")
}

func handleBadly(_ http.ResponseWriter, request *http.Request) {
	if request.URL.Path == "/abort" {
		panic(http.ErrAbortHandler)
	}
	panic("in a handler")
}

func exit(n *blocking.Node) {
	defer panic("a deferred call has run after Exit")
	n.Exit("on purpose")
}

// sendAddress is not deterministic.
func sendAddress(n *blocking.Node) {
	n.Send(n.Peers[0], "Digest", nil, uint64(reflect.ValueOf(n).Pointer()))
}

func share(*blocking.Node) {
	select {
	case sharedChannel <- 1:
	case <-sharedChannel:
	}
}

// race fails only if a goroutine is interrupted between two critical sections.
func race(*blocking.Node) {
	var mutex sync.Mutex
	counter := 0
	time.Sleep(time.Millisecond) // A fault at 0s starts after the boot.
	for i := 0; i < 30; i++ {
		go library.Increment(&mutex, &counter)
	}
	time.Sleep(quiet)
	require(counter == 30, "no update is lost")
}

func getStuck(*blocking.Node) {
	listener := network.Must(net.Listen("tcp", ":1"))
	conn := network.Must(net.Dial("tcp", listener.Addr().String()))
	go func() { conn.Read(make([]byte, 1)) }()
	time.AfterFunc(time.Second, func() { conn.Write([]byte("This does not end the wait of Read.")) })
	time.Sleep(quiet)
	var group sync.WaitGroup
	results := make(chan int)
	for i := 0; i < 3; i++ {
		group.Add(1)
		go func() { results <- 1; group.Done() }()
	}
	group.Wait()
}

// getStuckBusily has an idle goroutine from its boot on. The stuck one has the shorter wait.
func getStuckBusily(*blocking.Node) {
	go func() { <-make(chan int) }()
	time.Sleep(quiet)
	for {
		time.Sleep(quiet)
	}
}

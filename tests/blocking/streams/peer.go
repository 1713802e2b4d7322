// Command peer performs the steps of cases.txt on the SDK, or with `NODE START` on Linux.
package main

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sort"
	"strconv"
	"strings"
	"syscall"
	"time"

	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

// Each line has a name, a node, its peer (0 to listen), a port, and steps.
//
//go:embed scripts
var scripts string

var results = map[string]error{
	"": nil, "EOF": io.EOF, "blocks": os.ErrDeadlineExceeded, "EPIPE": syscall.EPIPE,
	"ECONNRESET": syscall.ECONNRESET, "ECONNREFUSED": syscall.ECONNREFUSED,
	"ETIMEDOUT": syscall.ETIMEDOUT, "ENETUNREACH": syscall.ENETUNREACH, "EADDRINUSE": syscall.EADDRINUSE,
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func pattern(offset, size int) []byte {
	return bytes.Repeat([]byte("0123456"), size/7+2)[offset%7:][:size]
}

// end is one end of a connection.
type end struct {
	*net.TCPConn
	start             time.Time
	node, peer, port  string
	listeners         []net.Listener
	written, received int
}

func (e *end) at(seconds int) time.Time { return e.start.Add(time.Duration(seconds) * time.Second) }

func (e *end) setOption(name, value int) {
	must(e.SyscallConn()).Control(func(descriptor uintptr) {
		must(0, syscall.SetsockoptInt(int(descriptor), syscall.IPPROTO_TCP, name, value))
	})
}

// countLate reads times, and returns how many in 1,000 took 100 ms longer than the fastest.
func (e *end) countLate(count int) int {
	delays := make([]int, count)
	for i := range delays {
		var sent int64
		must(0, binary.Read(e, binary.LittleEndian, &sent))
		delays[i] = int(time.Now().UnixNano() - sent)
	}
	sort.Ints(delays)
	return 1000 * (count - sort.SearchInts(delays, delays[0]+int(100*time.Millisecond))) / count
}

func (e *end) step(name string, values []int) (err error) {
	const tcpUserTimeout = 18
	switch name {
	case "dial":
		time.Sleep(time.Second/2 - time.Since(e.start))
		conn, err := net.Dial("tcp", "10.0.0."+e.peer+":"+e.port)
		e.TCPConn, _ = conn.(*net.TCPConn)
		return err
	case "listen":
		host := map[int]string{127: "127.0.0.1", 10: "10.0.0." + e.node[1:]}[values[0]]
		listener, err := net.Listen("tcp", host+":"+e.port)
		e.listeners = append(e.listeners, listener)
		return err
	case "at":
		time.Sleep(time.Until(e.at(values[0])))
	case "time":
		if time.Until(e.at(values[0])) > time.Second/5 || time.Now().After(e.at(values[1])) {
			return errors.New("another time")
		}
	case "limit":
		return e.SetDeadline(e.at(values[0]))
	case "write":
		_, err = e.Write(pattern(e.written, values[0]))
		e.written += values[0]
	case "read":
		data := make([]byte, values[0])
		if _, err = io.ReadFull(e, data); err == nil && !bytes.Equal(data, pattern(e.received, len(data))) {
			return errors.New("other bytes")
		}
		e.received += len(data)
	case "ticks":
		for i, start := 0, time.Now(); i < values[0] && err == nil; i++ {
			time.Sleep(time.Until(start.Add(time.Duration(i*values[1]) * time.Millisecond)))
			err = binary.Write(e, binary.LittleEndian, time.Now().UnixNano())
		}
	case "late":
		if late := e.countLate(values[0]); late < values[1] || late > values[2] {
			return fmt.Errorf("%d in 1,000", late)
		}
	case "short":
		for i := 0; i < values[0]; i++ {
			if size := must(e.Read(make([]byte, 10))); size > 0 && size < 10 {
				return nil
			}
		}
		return errors.New("whole")
	case "shutdown":
		return e.CloseWrite()
	case "close":
		return e.Close()
	case "keepalive":
		err = e.SetKeepAlivePeriod(time.Duration(values[0]) * time.Second)
		e.setOption(syscall.TCP_KEEPINTVL, values[1])
		e.setOption(syscall.TCP_KEEPCNT, values[2])
	case "no-keepalive":
		return e.SetKeepAlive(false)
	case "user-timeout":
		e.setOption(tcpUserTimeout, 1000*values[0])
	case "no-linger":
		return e.SetLinger(0)
	default:
		panic(name)
	}
	return err
}

func perform(start time.Time, name, node, peer, port string, steps []string) {
	e, outcome := &end{start: start, node: node, peer: peer, port: port}, "passed"
	if peer == "0" && !strings.HasPrefix(steps[0], "listen") {
		e.TCPConn = must(must(net.Listen("tcp", ":"+port)).Accept()).(*net.TCPConn)
	}
	for _, step := range steps {
		call, expected, _ := strings.Cut(step, "=")
		words, values := strings.Split(call, ":"), []int{}
		for _, word := range words[1:] {
			values = append(values, must(strconv.Atoi(word)))
		}
		if err := e.step(words[0], values); !errors.Is(err, results[expected]) {
			outcome = fmt.Sprint(step, " gave ", err)
			break
		}
	}
	fmt.Fprintf(os.Stderr, "case %s: %s at %.1f\n", name, outcome, time.Since(start).Seconds())
	time.Sleep(time.Hour) // A finalizer must not close the socket.
	if e.TCPConn != nil {
		e.Close()
	}
}

func run(node string, start time.Time) {
	for _, line := range strings.Split(strings.TrimSpace(scripts), "\n") {
		if words := strings.Fields(line); words[1] == node {
			go perform(start, words[0], node, words[2], words[3], words[4:])
		}
	}
}

func main() {
	if len(os.Args) == 3 {
		run(os.Args[1], time.Unix(int64(must(strconv.Atoi(os.Args[2]))), 0))
		select {}
	}
	boot := func(n *blocking.Node, _ ordeal.Boot) { run(fmt.Sprint("n", n.ID+1), time.Now()) }
	blocking.Serve(ordeal.Protocol{Name: "peer", Timeout: 20 * time.Second},
		blocking.Program{Boot: boot, Streams: true})
}

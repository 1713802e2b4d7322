// Command grpc is a node that serves gRPC's health service, and calls that of the next node.
package main

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	api "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

// callers exceeds the size of a small map, because gRPC keeps streams in maps with pointer keys.
const callers = 12

func main() {
	blocking.Serve(ordeal.Protocol{Name: "grpc", Timeout: time.Second, StateMachine: "register"},
		blocking.Program{Boot: boot, Streams: true})
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func boot(n *blocking.Node, _ ordeal.Boot) {
	server := grpc.NewServer()
	api.RegisterHealthServer(server, health.NewServer())
	go server.Serve(must(net.Listen("tcp", ":7000")))

	address := fmt.Sprintf("n%d:7000", (n.ID+1)%len(n.Members)+1)
	pings := grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: time.Minute}) // It sets a socket option.
	client := api.NewHealthClient(must(grpc.Dial(address, grpc.WithInsecure(), pings)))
	for ; ; time.Sleep(500 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
		var group sync.WaitGroup
		for i := 0; i < callers; i++ {
			group.Add(1)
			go func(caller int) {
				defer group.Done()
				reply, _ := client.Check(ctx, &api.HealthCheckRequest{}, grpc.WaitForReady(true))
				n.Notef("caller %d got %v", caller, reply.GetStatus())
			}(i)
		}
		group.Wait()
		cancel()
	}
}

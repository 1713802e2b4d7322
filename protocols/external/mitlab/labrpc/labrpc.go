// Package labrpc replaces the lab's package of that name, and the type Clnt of its tester.
package labrpc

// ClientEnd sends calls to one server.
type ClientEnd struct {
	Transport func(method string, arguments, reply any) bool
}

// Call invokes a method such as "Raft.RequestVote". It returns false after a loss or a crash.
func (e *ClientEnd) Call(method string, arguments, reply any) bool {
	return e.Transport(method, arguments, reply)
}

// Client sends calls to named servers.
type Client struct {
	Ends map[string]*ClientEnd
}

// Call is ClientEnd.Call. It returns false for an unknown server.
func (c *Client) Call(server, method string, arguments, reply any) bool {
	end := c.Ends[server]
	return end != nil && end.Call(method, arguments, reply)
}

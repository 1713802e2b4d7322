package ordeal

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"syscall"
	"unsafe"
)

// workerExchange replaces the two streams if the program is a library in Ordeal's worker. It takes
// a reply, and returns the next event, which is valid until the next call.
var workerExchange func(reply []byte) []byte

// channel holds the two streams, and the effects of the current event.
type channel struct {
	events  *bufio.Reader
	replies descriptor
	effects effects
	framed  bool   // Frames have replaced JSON lines.
	buffer  []byte // The last frame. In a library, the reply that the next read passes on.
	names   names

	declared declarations
}

func openChannel() *channel {
	const events, replies = descriptor(3), descriptor(4)
	if workerExchange != nil {
		return &channel{names: names{}}
	}
	var status syscall.Stat_t
	if syscall.Fstat(int(events), &status) != nil || syscall.Fstat(int(replies), &status) != nil {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(1)
	}
	return &channel{events: bufio.NewReaderSize(events, 1<<16), replies: replies, names: names{}}
}

// descriptor reads and writes without notifying Go's scheduler. The scheduler would wake other
// threads whenever the program waits for an event, although they have nothing to run.
type descriptor uintptr

func (d descriptor) call(trap uintptr, data []byte) (int, error) {
	for {
		count, _, errno := syscall.RawSyscall(trap, uintptr(d), uintptr(unsafe.Pointer(&data[0])),
			uintptr(len(data)))
		if errno == 0 {
			return int(count), nil
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}

func (d descriptor) Read(data []byte) (int, error) {
	count, err := d.call(syscall.SYS_READ, data)
	if count == 0 && err == nil {
		err = io.EOF
	}
	return count, err
}

// receive returns the next line or frame, or nothing at the end of the events.
func (c *channel) receive() []byte {
	if workerExchange != nil {
		return workerExchange(c.buffer)
	}
	if !c.framed {
		line, err := c.events.ReadBytes('\n')
		if err != io.EOF {
			check(err)
		}
		return line
	}
	size, err := c.events.Peek(4)
	if err == io.EOF {
		return nil
	}
	check(err)
	c.buffer = append(c.buffer[:0], make([]byte, 4+little.Uint32(size))...)
	_, err = io.ReadFull(c.events, c.buffer)
	check(err)
	return c.buffer[4:]
}

// read stores the next event in e. It returns false at the end of the events.
func (c *channel) read(e *event) bool {
	input := c.receive()
	switch {
	case len(input) == 0:
		return false
	case c.framed:
		e.decode(input, c.names)
	default:
		*e = event{}
		check(json.Unmarshal(input, e))
	}
	return true
}

// write sends a line without its newline, or a frame without its size.
func (c *channel) write(reply []byte) {
	switch {
	case workerExchange != nil:
		c.buffer = reply
		return
	case c.framed:
		c.buffer = append(little.AppendUint32(c.buffer[:0], uint32(len(reply))), reply...)
	default:
		c.buffer = append(reply, '\n')
	}
	for rest := c.buffer; len(rest) > 0; {
		count, err := c.replies.call(syscall.SYS_WRITE, rest)
		check(err)
		rest = rest[count:]
	}
}

// flush sends the effects of the current event.
func (c *channel) flush() {
	if c.framed {
		c.write(c.effects.finish())
	} else {
		c.flushAsJSON()
	}
}

func (c *channel) flushAsJSON() {
	reply := effectsToJSON(c.effects.finish())
	if !c.framed {
		reply = fmt.Appendf(nil, "[%s]", bytes.TrimPrefix(reply, []byte(",")))
	}
	c.write(reply)
}

// startFrames handles the event "frames". The reply names the program's library.
func (c *channel) startFrames() {
	executable, _ := os.Executable() // After an error, Ordeal finds no library.
	c.write(marshal(map[string]any{"pid": os.Getpid(), "library": executable + ".so"}))
	c.framed = true
}

func marshal(value any) []byte {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	check(encoder.Encode(value))
	return bytes.TrimSuffix(text.Bytes(), []byte("\n"))
}

// query ends the reply, whose last effect is a query, and returns the event that responds to it.
func (c *channel) query() *event {
	var response event
	c.flush()
	if !c.read(&response) {
		os.Exit(0)
	}
	return &response
}

// check ends the program after an error that is not a node's fault.
func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "ordeal:", err)
		os.Exit(1)
	}
}

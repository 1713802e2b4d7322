package ordeal

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"strconv"
	"time"
)

// Boot holds the reason for a boot and the contents of the disk.
type Boot struct {
	Reason       string // "first", "restart" or "wiped"
	Cells        map[uint64][]byte
	CorruptCells []uint64
	LogFirst     uint64 // The index of Log[0], or of the next entry if the log is empty.
	Log          []Entry
	Snapshot     *Snapshot // Nil if there is none.
}

// Entry is a log entry on the disk. If it is corrupt, only its index is valid.
type Entry struct {
	Index, Term uint64
	Tag         uint32 // For the protocol's own use.
	Data        []byte
	Corrupt     bool
}

// Snapshot is the snapshot on the disk. If it is corrupt, no other field is valid.
type Snapshot struct {
	Index        uint64
	Data, Header []byte
	Corrupt      bool
}

// Message is a message from a node. The handler may keep its slices.
type Message struct {
	From   int
	Type   string
	Fields []uint64
	Data   []byte
}

// Request is a client's operation. The handler may keep its slices.
type Request struct {
	ID        uint64
	Read      bool   // The command changes nothing.
	Data      []byte // The command for Ordeal's state machine.
	SeenIndex uint64 // Only with sequential consistency.

	// The remaining fields need a Protocol.StateMachine of your own.
	Op                   string
	Key, Value, Expected uint64
	ExpectedList         []uint64
}

// Reply is another group's response to the function "ask". The handler may keep Data.
type Reply struct {
	From int
	ID   uint64
	Type string // "reply", "redirect", "refuse", "abandon" or "notify"
	To   int    // The target of a redirect.
	Data []byte
}

// RequestID returns the ID of the request whose Data is command.
func RequestID(command []byte) uint64 {
	return binary.LittleEndian.Uint64(command)
}

// integer is a JSON number or a string of digits.
type integer uint64

func (i *integer) UnmarshalJSON(text []byte) error {
	value, err := strconv.ParseUint(string(bytes.Trim(text, `"`)), 10, 64)
	*i = integer(value)
	return err
}

func integers(values []integer) []uint64 {
	result := make([]uint64, len(values))
	for i, value := range values {
		result[i] = uint64(value)
	}
	return result
}

// event has the members of every kind of event.
type event struct {
	Event   string        `json:"event"`
	Node    int           `json:"node"`
	Now     time.Duration `json:"now"`
	Wall    time.Duration `json:"wall"`
	Buggify []string      `json:"buggify"`
	Fire    bool          `json:"fire"`
	Frames  int           `json:"frames"`
	Sent    *int64        `json:"sent"`

	From   int       `json:"from"`
	To     int       `json:"to"`
	Type   string    `json:"type"`
	Name   string    `json:"name"`
	Fields []integer `json:"fields"`
	Data   []byte    `json:"data"`

	ID           integer   `json:"id"`
	Read         bool      `json:"read"`
	SeenIndex    uint64    `json:"seen_index"`
	Op           string    `json:"op"`
	Key          integer   `json:"key"`
	Value        integer   `json:"value"`
	Expected     integer   `json:"expected"`
	ExpectedList []integer `json:"expected_list"`

	Reason   string                     `json:"reason"`
	Seed     int64                      `json:"seed"`
	Members  []int                      `json:"members"`
	Voters   []int                      `json:"voters"`
	Options  map[string]json.RawMessage `json:"options"`
	Bugs     []string                   `json:"bugs"`
	Cells    []record                   `json:"cells"`
	LogFirst uint64                     `json:"log_first"`
	Log      []record                   `json:"log"`
	Snapshot *Snapshot                  `json:"snapshot"`

	Group  int     `json:"group"`
	Index  uint64  `json:"index"`
	Start  bool    `json:"start"`
	Up     []int   `json:"up"`
	Digest integer `json:"digest"`
}

// record is a cell or a log entry.
type record struct {
	Key     integer `json:"key"`
	Index   uint64  `json:"index"`
	Term    integer `json:"term"`
	Tag     uint32  `json:"tag"`
	Data    []byte  `json:"data"`
	Corrupt bool    `json:"corrupt"`
}

func (e *event) boot() Boot {
	boot := Boot{
		Reason: e.Reason, Cells: map[uint64][]byte{}, LogFirst: e.LogFirst, Snapshot: e.Snapshot,
	}
	for _, cell := range e.Cells {
		if cell.Corrupt {
			boot.CorruptCells = append(boot.CorruptCells, uint64(cell.Key))
		} else {
			boot.Cells[uint64(cell.Key)] = cell.Data
		}
	}
	for _, r := range e.Log {
		boot.Log = append(boot.Log, Entry{r.Index, uint64(r.Term), r.Tag, r.Data, r.Corrupt})
	}
	return boot
}

// result returns the response to the query "get". Without one, it leaves the handler.
func (e *event) result() ([]uint64, []byte) {
	if len(e.Fields) == 0 {
		panic(exited{})
	}
	return integers(e.Fields), e.Data
}

func (e *event) request() Request {
	return Request{
		ID: uint64(e.ID), Read: e.Read, Data: e.Data, SeenIndex: e.SeenIndex,
		Op: e.Op, Key: uint64(e.Key), Value: uint64(e.Value), Expected: uint64(e.Expected),
		ExpectedList: integers(e.ExpectedList),
	}
}

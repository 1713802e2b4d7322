package ordeal

// This file implements the section "Binary frames" of protocols/external/frames.md.

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"math/bits"
	"strconv"
	"time"
)

var little = binary.LittleEndian

// The kinds of binary members.
const (
	kindInteger  = 1
	kindFlag     = 4
	kindText     = 5
	kindBytes    = 6
	kindIntegers = 7
)

// effects is an unfinished reply, as a frame without its size.
type effects struct{ frame []byte }

func (e *effects) begin(action string) *effects { return e.text("do", action) }

// finish returns the reply, which is valid until the next call of begin.
func (e *effects) finish() []byte {
	frame := e.frame
	e.frame = frame[:0]
	return frame
}

// member returns the reply with the start of a member, whose value has the given size.
func (e *effects) member(kind byte, name string, size int) []byte {
	frame := little.AppendUint32(append(e.frame, kind, byte(len(name)+1)), uint32(size))
	return append(append(frame, name...), 0)
}

func (e *effects) number(name string, value uint64) *effects {
	e.frame = append(little.AppendUint64(e.member(kindInteger, name, 8), value), 0)
	return e
}

func (e *effects) duration(name string, value time.Duration) *effects {
	if value < 0 {
		value = 0
	}
	return e.number(name, uint64(value))
}

func (e *effects) flag(name string, value bool) *effects {
	var number uint64
	if value {
		number = 1
	}
	e.frame = append(little.AppendUint64(e.member(kindFlag, name, 8), number), 0)
	return e
}

func (e *effects) text(name, value string) *effects {
	e.frame = append(append(e.member(kindText, name, len(value)), value...), 0)
	return e
}

func (e *effects) list(name string, values []uint64) *effects {
	frame := e.member(kindIntegers, name, 8*len(values))
	for _, value := range values {
		frame = little.AppendUint64(frame, value)
	}
	e.frame = append(frame, 0)
	return e
}

func (e *effects) bytes(name string, data []byte) *effects {
	if len(data) > 0 {
		e.frame = append(append(e.member(kindBytes, name, len(data)), data...), 0)
	}
	return e
}

// effectsToJSON converts binary effects to JSON objects, with a comma before each.
func effectsToJSON(frame []byte) (text []byte) {
	const headSize = 6
	for len(frame) > 0 {
		start := headSize + int(frame[1])
		end := start + int(little.Uint32(frame[2:]))
		name := string(frame[headSize : start-1])
		if name == "do" {
			text = append(text, ",{"...)
		} else {
			text[len(text)-1] = ','
		}
		text = append(strconv.AppendQuote(text, name), ':')
		text = append(append(text, marshal(decodeValue(frame[0], frame[start:end]))...), '}')
		frame = frame[end+1:]
	}
	return text
}

func decodeValue(kind byte, value []byte) any {
	switch kind {
	case kindInteger:
		return little.Uint64(value)
	case kindFlag:
		return value[0] != 0
	case kindText:
		return string(value)
	case kindIntegers:
		return appendIntegers([]integer{}, value)
	}
	return value
}

func appendIntegers(list []integer, encoded []byte) []integer {
	for ; len(encoded) > 0; encoded = encoded[8:] {
		list = append(list, integer(little.Uint64(encoded)))
	}
	return list
}

// names holds one copy of each name of a message, timer, event or invariant.
type names map[string]string

func (known names) intern(name []byte) string {
	if len(name) == 0 {
		return ""
	}
	text, found := known[string(name)]
	if !found {
		text = string(name)
		known[text] = text
	}
	return text
}

var frameKinds = [...]string{"", "message", "timer", "durable", "request", "monitor"}

// decode replaces the event with that of a frame. It reuses only the memory of Fields.
func (e *event) decode(frame []byte, known names) {
	take := func(size int) (part []byte) {
		part, frame = frame[:size], frame[size:]
		return part
	}
	head := take(64)
	word := func(i int) uint64 { return little.Uint64(head[8*i:]) }
	fields := appendIntegers(e.Fields[:0], take(8*int(head[5])))

	*e = event{}
	e.Event, e.Fields = frameKinds[head[0]], fields
	e.Node, e.From, e.Read, e.Group = int(head[1]), int(head[2]), head[3] != 0, int(head[4])
	e.Now, e.Wall = time.Duration(word(1)), time.Duration(word(2))
	e.Key, e.ID, e.Digest = integer(word(3)), integer(word(4)), integer(word(5))
	if e.Event == "monitor" {
		e.Up = make([]int, 0, bits.OnesCount64(word(6)))
	}
	for up := word(6); up != 0; up &= up - 1 {
		e.Up = append(e.Up, bits.TrailingZeros64(up))
	}
	e.Name = known.intern(take(int(head[6])))
	e.Type = known.intern(take(int(head[7])))
	e.Data = append([]byte{}, take(int(word(7)))...)
	if len(frame) > 0 {
		e.Log, frame = cutLog(frame)
		check(json.Unmarshal(frame, e))
	}
}

// cutLog removes the member "log" from an event, because encoding/json would spend a tenth of a
// search on it. If an entry has any other than the usual form, it returns the event unchanged.
func cutLog(text []byte) (log []record, others []byte) {
	start, rest, usual := bytes.Cut(text, []byte(`,"log":[`))
	value := func(prefix string, end byte) (part []byte) {
		if usual = usual && bytes.HasPrefix(rest, []byte(prefix)); usual {
			part, rest, usual = bytes.Cut(rest[len(prefix):], []byte{end})
		}
		return part
	}
	number := func(prefix string) uint64 {
		parsed, err := strconv.ParseUint(string(value(prefix, ',')), 10, 64)
		usual = usual && err == nil
		return parsed
	}
	for opening := `{"index":`; usual; opening = `},{"index":` {
		index, term, tag := number(opening), number(`"term":`), number(`"tag":`)
		encoded := value(`"data":"`, '"')
		data := make([]byte, base64.StdEncoding.DecodedLen(len(encoded)))
		size, err := base64.StdEncoding.Decode(data, encoded)
		check(err)
		log = append(log,
			record{Index: index, Term: integer(term), Tag: uint32(tag), Data: data[:size]})
		if usual && bytes.HasPrefix(rest, []byte("}]")) {
			return log, bytes.Join([][]byte{start, rest[len("}]"):]}, nil)
		}
	}
	return nil, text
}

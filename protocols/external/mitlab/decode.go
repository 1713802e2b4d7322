package mitlab

// Each call is a gob stream of its own: type definitions, followed by a value. Reading the
// definitions would take a third of a run's time, so this file reuses decoders that know them.

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
)

type decoder struct {
	*gob.Decoder
	input *bytes.Reader
}

var decoders = map[string]decoder{} // By the definitions that they have read.

func decode(stream []byte, target reflect.Value) {
	definitions, value := splitStream(stream)
	if d, found := decoders[string(definitions)]; found && value != nil {
		d.input.Reset(value)
		if d.DecodeValue(target) == nil {
			return
		}
	}
	d := decoder{input: bytes.NewReader(stream)}
	d.Decoder = gob.NewDecoder(d.input)
	if err := d.DecodeValue(target); err != nil {
		panic(fmt.Sprintf("labrpc: cannot decode %s: %v", target.Type().Elem(), err))
	}
	if value != nil {
		decoders[string(definitions)] = d
	}
}

// splitStream returns no value if further definitions interrupt it, as those for an interface do.
// Each message of a stream starts with its length and a type ID, which is odd for a definition.
func splitStream(stream []byte) (definitions, value []byte) {
	for value = stream; ; {
		length, body := readNumber(value)
		if length == len(body) {
			return stream[:len(stream)-len(value)], value
		}
		if id, _ := readNumber(body); id%2 == 0 {
			return nil, nil
		}
		value = body[length:]
	}
}

// readNumber reads a byte below 128, or a negated byte count and that many big-endian bytes.
func readNumber(data []byte) (number int, rest []byte) {
	if data[0] < 128 {
		return int(data[0]), data[1:]
	}
	end := 1 + int(-data[0])
	for _, b := range data[1:end] {
		number = number<<8 | int(b)
	}
	return number, data[end:]
}

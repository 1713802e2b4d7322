// Package labgob replaces the lab's package of that name. It is encoding/gob without the lab's
// warnings, which keep state that all nodes would share.
package labgob

import "encoding/gob"

// The lab's names for the types of encoding/gob.
type (
	LabEncoder = gob.Encoder
	LabDecoder = gob.Decoder
)

// The functions of encoding/gob.
var (
	NewEncoder   = gob.NewEncoder
	NewDecoder   = gob.NewDecoder
	Register     = gob.Register
	RegisterName = gob.RegisterName
)

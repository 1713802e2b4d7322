package process

// A solution uses files only for debug logs. These replacements for package os discard them.

import "os"

// Create returns a nil file, whose methods fail without an effect.
func Create(string) (*os.File, error) { return nil, nil }

// OpenFile is like Create.
func OpenFile(string, int, os.FileMode) (*os.File, error) { return nil, nil }

// Mkdir does nothing.
func Mkdir(string, os.FileMode) error { return nil }

// Remove does nothing.
func Remove(string) error { return nil }

// Stat finds no file.
func Stat(string) (os.FileInfo, error) { return nil, os.ErrNotExist }

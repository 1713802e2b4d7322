package blocking

// This file implements blocking syncs, and files that are stored in cells. A file's first cell has
// its size, and the following ones have its blocks.

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"ordeal.invalid/ordeal"
)

const (
	firstFileCell = 1 << 48 // The cells below it are free for Put.
	cellsPerFile  = 1 << 32
	blockSize     = 4096
)

type files struct {
	cells   map[uint64][]byte // Includes unsynced writes. A corrupt cell is nil.
	version int               // Counts the changes.
	durable int               // A version that is known to be durable.
}

func openFiles(disk ordeal.Boot) files {
	cells := map[uint64][]byte{}
	for key, data := range disk.Cells {
		cells[key] = data
	}
	for _, key := range disk.CorruptCells {
		cells[key] = nil
	}
	return files{cells: cells}
}

func sizeCell(file int) uint64 { return firstFileCell + uint64(file)*cellsPerFile }

// Flush blocks the calling goroutine until all writes so far are durable. The others keep running.
func (n *Node) Flush() {
	durable := make(chan struct{})
	n.Env.Sync(func() { n.step(func() { close(durable) }) })
	<-durable
}

// Sync starts an fsync. After it, then runs in a new goroutine, unless it is nil.
func (n *Node) Sync(then func()) {
	n.Env.Sync(func() {
		if then != nil {
			n.step(func() { go then() })
		}
	})
}

// Atomic calls writes, which must not block. A crash keeps all of its writes, or none of them.
func (n *Node) Atomic(writes func()) {
	n.atomicDepth++
	defer func() { n.atomicDepth-- }()
	n.scheduler.uninterrupted(func() { n.Env.Atomic(writes) })
}

// Save is Write, but blocks until the files are durable.
func (n *Node) Save(contents ...[]byte) {
	n.Write(contents...)
	if version := n.files.version; version > n.files.durable {
		n.Flush()
		n.files.durable = version
	}
}

// Write replaces the files 0, 1, ... atomically, and reports whether any has changed. Further files
// keep their contents. Only the changed blocks go to the disk, and a crash can lose them until the
// next Flush or Barrier.
func (n *Node) Write(contents ...[]byte) (changed bool) {
	n.Env.Atomic(func() {
		for file, data := range contents {
			changed = n.writeFile(file, data) || changed
		}
	})
	if changed {
		n.files.version++
	}
	return changed
}

func (n *Node) writeFile(file int, data []byte) (changed bool) {
	key, cells := sizeCell(file), n.files.cells
	putNext := func(block []byte) {
		if !bytes.Equal(cells[key], block) {
			cells[key], changed = append(cells[key][:0], block...), true
			n.Put(key, block)
		}
		key++
	}
	putNext(binary.AppendUvarint(nil, uint64(len(data))))
	for rest := bytes.NewBuffer(data); rest.Len() > 0; {
		putNext(rest.Next(blockSize))
	}
	for ; cells[key] != nil; key++ {
		delete(cells, key)
		n.Drop(key, key)
	}
	return changed
}

// Load returns a copy of a file, which is empty until it is saved. It panics if the fault "rot" has
// damaged the file.
func (n *Node) Load(file int) (data []byte) {
	key := sizeCell(file)
	if _, exists := n.files.cells[key]; !exists {
		return nil
	}
	getNext := func() []byte {
		block := n.files.cells[key]
		if len(block) == 0 {
			panic(fmt.Sprintf("file %d is corrupt", file))
		}
		key++
		return block
	}
	for size, _ := binary.Uvarint(getNext()); uint64(len(data)) < size; {
		data = append(data, getNext()...)
	}
	return data
}

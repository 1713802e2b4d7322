package mitlab

// This file connects a solution's Raft to Ordeal's state machine, in place of the lab's tester.

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"time"

	"ordeal.invalid/ordeal"
)

// The lab's leader commits earlier entries only with a new command, so it gets a no-op after this
// time. An immediate one would hide the bug in figure 8 of the Raft paper.
const noOpDelay = time.Second

const (
	slowService = "slow-service"
	pauseMax    = 400 * time.Millisecond

	// The tester allows 2000 bytes of saved state, which are about 100 of its entries.
	logEntriesMax, entryOverhead = 100, 20
)

func declareReplica(protocol *ordeal.Protocol, solution *Solution) {
	protocol.Buggify = []ordeal.BuggifyPoint{{Name: slowService, HindersProgress: true,
		Help: "The service pauses after it has received from the apply channel."}}
	if solution.Compacts {
		declareLogSize(protocol)
	}
}

const tagSize = 8

// operation is a client's command, followed by a tag that distinguishes the calls of Start for a
// repeated request. A solution's debug log shows it by its number in traces.
type operation string

func (o operation) String() string {
	return fmt.Sprint("op", operationNumber(ordeal.RequestID([]byte(o))))
}

func operationNumber(requestID uint64) uint64 { return requestID >> 16 }

func init() { gob.RegisterName("ordeal", operation("")) }

type replica struct {
	*node
	applied int
	waiting map[uint64]int    // The term of each started request, or 0 during Start.
	indexes map[operation]int // From Start or from the apply channel, whichever was first.
	longest int               // The size of the longest applied command.
}

func bootRaft(n *node) {
	r := &replica{node: n, waiting: map[uint64]int{}, indexes: map[operation]int{}}
	r.restore(decodeSnapshot(n.persister.ReadSnapshot()))
	messages := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, r.messageType()), 0)
	if !r.takesSnapshots() {
		go r.receive(messages) // Before 2021, Make itself could send.
	}
	n.raft = invoke(n.solution.Make, n.peers(), n.ID, n.persister, messages.Interface())[0].Interface().(raft)
	n.network.serve(n.raft)
	n.OnRequest, n.OnIdle = r.start, r.followRole
	if r.takesSnapshots() {
		r.receive(messages)
	}
}

func (r *replica) receive(messages reflect.Value) {
	for m, open := messages.Recv(); open; m, open = messages.Recv() {
		if r.Buggify(slowService) {
			time.Sleep(time.Duration(r.Rand.Int63n(int64(pauseMax))))
		}
		if field(m, "SnapshotValid", false) {
			r.install(field(m, "SnapshotTerm", 0), field(m, "SnapshotIndex", 0), field(m, "Snapshot", []byte{}))
		} else if field(m, "CommandValid", !field(m, "UseSnapshot", false)) {
			command := field(m, "Command", operation("")) // Any other type is a no-op.
			r.apply(field(m, "CommandIndex", field(m, "Index", 0)), command)
		}
	}
}

// field returns a field of an ApplyMsg, or the fallback if it has none with that name and type.
func field[T any](message reflect.Value, name string, fallback T) T {
	if f := message.FieldByName(name); f.IsValid() {
		if value, ok := f.Interface().(T); ok {
			return value
		}
	}
	return fallback
}

// messageType returns the type ApplyMsg.
func (r *replica) messageType() reflect.Type { return reflect.TypeOf(r.solution.Make).In(3).Elem() }

func (r *replica) start(request ordeal.Request) {
	r.waiting[request.ID] = 0
	command, earlier := operation(fmt.Sprintf("%s%0*x", request.Data, tagSize, r.Rand.Uint32())), r.term
	index, term, leads := r.raft.Start(command)
	if !leads {
		delete(r.waiting, request.ID)
		r.Redirect(request.ID, r.network.lastCaller) // Most calls are from the leader.
		return
	}
	if applied, found := r.indexes[command]; found {
		checkIndex(index, applied)
	}
	r.indexes[command] = index
	if _, unanswered := r.waiting[request.ID]; unanswered {
		r.waiting[request.ID] = term
	}
	if term < earlier || term < 1 {
		panic(fmt.Sprintf("Start returned the term %d on a leader, after GetState had returned %d", term, earlier))
	}
}

func checkIndex(started, applied int) {
	if started != applied {
		panic(fmt.Sprintf("Start returned the index %d, but its command has the CommandIndex %d", started, applied))
	}
}

func (r *replica) followRole() {
	if r.solution.Compacts && r.takesSnapshots() {
		r.checkLogSize(logEntriesMax * (r.longest + entryOverhead))
	}
	if !r.observe() {
		return
	}
	term := r.term
	for id, started := range r.waiting {
		if started != 0 && started < term {
			delete(r.waiting, id)
			r.Abandon(id)
		}
	}
	if r.leads {
		time.AfterFunc(noOpDelay, func() {
			if r.term == term {
				r.raft.Start(term)
			}
		})
	}
}

func (r *replica) apply(index int, op operation) {
	if index == 0 && r.solution.AppliesOnce && r.solution.Compacts {
		panic("CommandIndex is 0, but the first index is 1")
	}
	// Index 0 is the placeholder at the start of many logs.
	if index == 0 || index <= r.applied && !r.solution.AppliesOnce {
		return
	}
	var respondTo uint64
	var command []byte
	if op != "" {
		command = []byte(op[:len(op)-tagSize])
		if len(op) > r.longest {
			r.longest = len(op)
		}
		if _, found := r.waiting[ordeal.RequestID(command)]; found {
			respondTo = ordeal.RequestID(command)
			delete(r.waiting, respondTo)
		}
	}
	r.applied = index
	r.Apply(uint64(index), command, respondTo)
	if started, found := r.indexes[op]; found {
		checkIndex(started, index)
	} else if respondTo != 0 {
		r.indexes[op] = index
	}
	if r.snapshotEvery > 0 && index%r.snapshotEvery == 0 && r.takesSnapshots() {
		r.raft.(snapshotter).Snapshot(index, encodeSnapshot(index, r.Image()))
	}
}

type snapshotter interface {
	Snapshot(index int, snapshot []byte)
}

// takesSnapshots is false before 2021, when each solution had its own interface for snapshots.
func (r *replica) takesSnapshots() bool {
	_, takes := r.solution.Raft.(snapshotter)
	_, delivers := r.messageType().FieldByName("SnapshotValid")
	return takes && delivers
}

func (r *replica) install(term, index int, snapshot []byte) {
	type confirmer interface{ CondInstallSnapshot(int, int, []byte) bool }
	c, ok := r.raft.(confirmer)
	if ok && r.solution.ConfirmsSnapshots && !c.CondInstallSnapshot(term, index, snapshot) {
		return
	}
	if len(snapshot) == 0 && r.solution.AppliesOnce {
		panic("Raft has sent an empty snapshot on the apply channel")
	}
	taken, image := decodeSnapshot(snapshot)
	if taken != index {
		panic(fmt.Sprintf("SnapshotIndex is %d, but the snapshot was taken at index %d", index, taken))
	}
	r.restore(index, image)
}

func (r *replica) restore(index int, image []byte) {
	if index != r.applied {
		r.applied = index
		r.Restore(uint64(index), image)
	}
}

// snapshotMark precedes the contents of a snapshot. In 2021, Raft could wrap it in its own format.
const snapshotMark = "<snapshot>"

// encodeSnapshot starts with the index, as the lab's tester does. Some solutions read it.
func encodeSnapshot(index int, image []byte) []byte {
	var data bytes.Buffer
	encode := func(value any) {
		if err := gob.NewEncoder(&data).Encode(value); err != nil {
			panic(err)
		}
	}
	encode(index)
	data.WriteString(snapshotMark)
	encode(index)
	encode(image)
	return data.Bytes()
}

// decodeSnapshot returns index 0 for an empty snapshot.
func decodeSnapshot(snapshot []byte) (index int, image []byte) {
	_, contents, found := bytes.Cut(snapshot, []byte(snapshotMark))
	input := gob.NewDecoder(bytes.NewReader(contents))
	if found && (input.Decode(&index) != nil || input.Decode(&image) != nil) {
		panic("Raft saved or delivered a damaged snapshot")
	}
	return index, image
}

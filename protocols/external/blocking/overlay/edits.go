package main

// This file lists the edits of the standard library. They call the code in the folder added.
// Outside package runtime, the name sim refers to that package.

const (
	channelPoint = "SimPoint(SimChannel, nil)"
	skipInNode   = "if SimActive() { return }"

	assignKey     = "m.simAssigning(typ, key)"
	assignPointer = "m.simAssigning(typ, abi.NoEscape(unsafe.Pointer(&key)))"
	cloneMap      = "if simClone(efaceOf(&m)) { return m }"
	syncMapType   = `(?s)(\ntype Map struct \{.*?\n)\}`
	syncMapWrites = "Map.(Store|LoadOrStore|Swap|Delete|LoadAndDelete|CompareAndDelete)"

	handlerPanicked = `(\w+) != ErrAbortHandler \{`

	forbidFile    = "sim.SimForbid(sim.SimFile)"
	forbidSocket  = "sim.SimForbid(sim.SimSocket)"
	forbidProcess = "sim.SimForbid(sim.SimProcess)"
)

// inNode returns a statement that returns these results in a node.
func inNode(results string) string { return "if sim.SimActive() { return " + results + " }" }

// refuseSocket returns statements that stop a node. Inside a shared sync.Once, which may use the
// operating system, they return these results instead of reaching the real network.
func refuseSocket(results string) string { return forbidSocket + "; " + inNode(results) }

// serveSocket returns a statement that serves a system call if it names a simulated socket.
func serveSocket(lastArguments string) string {
	return "if fd := simDescriptor(trap, a1, a2, a3); fd != 0 { return simServe(fd, trap, a2, a3, " +
		lastArguments + ") }"
}

var edits = []edit{
	// Scheduling. A node's goroutines have a run queue of their own, and are never preempted.
	replace("runtime/runtime2.go", `(?s)(\ntype g struct \{.*?\n)\}`, "${1}sim simG }"),
	replace("runtime/proc.go", `newg\.startpc = fn\.fn`, "$0; simInherit(newg)"),
	prepend("runtime/proc.go", "runqput", "if simEnqueue(gp) { return }"),
	prepend("runtime/proc.go", "schedule", "simSchedule()"),
	prepend("runtime/proc.go", "retake", "if SimStarted { return 0 }"),
	prepend("runtime/proc.go", "Gosched", "if simInNode() { simCurrent.Host.Gosched(); return }"),
	prepend("runtime/proc.go", "LockOSThread", skipInNode),
	prepend("runtime/sema.go", "semacquire1", "getg().sim.semaphore = addr; defer simAcquired()"),
	prepend("runtime/debug.go", "GOMAXPROCS", "if SimActive() { return 1 }"),
	prepend("runtime/debug.go", "NumCPU", "if SimActive() { return 1 }"),
	prepend("runtime/debug.go", "NumGoroutine", "if SimActive() { return simCurrent.count() }"),

	// Scheduling points.
	replace("sync/mutex.go", `(\*Mutex\) )(\w*[lL]ock\()`, "${1}real$2"),
	replace("sync/rwmutex.go", `(\*RWMutex\) |rw\.w\.)(\w*[lL]ock\()`, "${1}real$2"),
	prepend("runtime/chan.go", "chansend1", channelPoint),
	prepend("runtime/chan.go", "chanrecv[12]", channelPoint),
	prepend("runtime/chan.go", "closechan", channelPoint),
	prepend("runtime/chan.go", "selectnb(send|recv)", channelPoint),
	prepend("runtime/select.go", "selectgo", channelPoint),
	prepend("context/context.go", "cancelCtx.Err", "sim.SimPoint(sim.SimPoll, nil)"),
	replace("runtime/sim_hooks.go", `getcallersp\(`, "sys.GetCallerSP(").since(24),
	addImport("runtime/sim_hooks.go", "sys", "internal/runtime/sys").since(24),

	// Garbage is collected between events, at times that depend on earlier runs. So a node's
	// finalizers never run, and its pools are its own.
	prepend("runtime/mgc.go", "GC", skipInNode),
	prepend("runtime/mgc.go", "gcStart", skipInNode),
	prepend("runtime/debug/garbage.go", "SetGCPercent", inNode("-1")),
	prepend("runtime/debug/garbage.go", "SetMemoryLimit", "if sim.SimActive() { limit = -1 }"),
	prepend("runtime/mfinal.go", "SetFinalizer", skipInNode),
	prepend("runtime/mcleanup.go", "AddCleanup", "if SimActive() { return Cleanup{} }").since(24),
	prepend("sync/pool.go", "Pool.Get", inNode("p.simGet()")),
	prepend("sync/pool.go", "Pool.Put", "if sim.SimActive() { p.simPut(x); return }"),

	// Other state that outlives a run.
	prepend("sync/once.go", "Once.doSlow", "if o.simDetach() { defer sim.SimAttach() }"),
	replace("encoding/gob/encoder.go", `type Encoder struct \{`, "$0 simTypes []typeId;"),
	replace("encoding/gob/encoder.go", `info\.id\b`, "enc.simID($0)"),
	replace("encoding/gob/encoder.go", `info\.wire\b`, "enc.simWire($0, actual)"),

	// Time.
	prepend("runtime/time.go", "timeSleep", "if simInNode() { SimSleep(ns); return }"),
	prepend("runtime/sema.go", "(internal_)?sync_nanotime", "return SimNow().Monotonic"),
	replace("time/time.go", `\nfunc (Now|Since|Until)\(`, "\nfunc real$1("),
	prepend("time/zoneinfo_unix.go", "initLocal", `localLoc.name = "UTC"; return`),
	replace("runtime/chan.go", `(?s)(\ntype hchan struct \{.*?\n)\}`, "${1}simHidesBuffer bool }"),
	prepend("runtime/chan.go", "chan(len|cap)",
		"if c != nil && c.simHidesBuffer { return 0 }").since(23),
	prepend("runtime/sim_timers.go", "simSynchronousTimers",
		"return chancap(&hchan{dataqsiz: 1, timer: &timer{}}) == 0").since(23),

	// Hashes are constant, so a map's layout does not depend on the run that created it. The seed
	// selects the start of an iteration, and the case of a select.
	prepend("runtime/stubs.go", "fastrand", "return simConstant >> 32").until(21),
	prepend("runtime/stubs.go", "fastrand64", "return simConstant").until(21),
	prepend("runtime/rand.go", "rand", "return simConstant").since(22),
	replace("runtime/alg.go", `getRandomData\(`, "SimRead(").until(21),
	prepend("runtime/rand.go", "bootstrapRand", "return simBootstrap.Next()").since(22),
	replace("runtime/map.go", `(\br :?= uintptr\()\w*rand\w*\(\)`, "${1}simMapOffset").until(23),
	replace("internal/runtime/maps/table.go", `(Offset = )rand\(\)`, "${1}SimOffset").since(24),
	replace("runtime/sim.go", `simMapOffset =`, "maps.SimOffset =").since(24),
	addImport("runtime/sim.go", "maps", "internal/runtime/maps").since(24),
	replace("runtime/select.go", `(fast|cheap)randn\(`, "SimNow().below("),

	// A loop over a map does not follow the hashes of addresses. Before Go 1.24, sync.Map uses maps.
	prepend("runtime/map.go", "mapassign", "simAssigning(t, h, key)").until(23),
	prepend("runtime/map_fast64.go", "mapassign_fast64ptr",
		"simAssigning(t, h, noescape(unsafe.Pointer(&key)))").until(23),
	replace("runtime/map.go", `type mapextra struct \{`, "$0 simKeys *SimKeys;").until(23),
	prepend("runtime/map.go", "mapdelete", "simDeleting(h, key)").until(23),
	prepend("runtime/map_fast64.go", "mapdelete_fast64", "simDeleting(h, noescape(unsafe.Pointer(&key)))").until(23),
	replace("runtime/map.go", `Or8\(&h\.flags, iterator\|oldIterator\)\s*\}`, "$0; simStartLoop(it)").until(23),
	prepend("runtime/map.go", "mapiternext", "if it.B == simOrdered { simNextKey(it); return }").until(23),
	replace("internal/runtime/maps/sim.go", `abi\.Map`, "abi.SwissMap").since(24).until(25),
	prepend("internal/runtime/maps/runtime_swiss.go", "runtime_mapassign", assignKey).since(24).until(25),
	prepend("internal/runtime/maps/runtime.go", "runtime_mapassign", assignKey).since(26),
	prepend("internal/runtime/maps/runtime_fast64_swiss.go", `\w+_fast64ptr`, assignPointer).since(24).until(25),
	prepend("internal/runtime/maps/runtime_fast64.go", `\w+_fast64ptr`, assignPointer).since(26),
	replace("internal/runtime/maps/table.go", `it\.clearSeq = m\.clearSeq`, "$0; it.simStartLoop()").since(24),
	prepend("internal/runtime/maps/table.go", "Iter.Next",
		"if it.globalDepth == simOrdered { it.simNextKey(); return }").since(24),
	replace("internal/runtime/maps/table.go", `type table struct \{`, "$0 simKeys SimKeys;").since(24),
	prepend("internal/runtime/maps/table.go", "table.Clear", "t.simKeys = nil").since(24),
	prepend("internal/runtime/maps/map.go", "Map.replaceTable", "nt.simKeys = m.simKeys()").since(24),
	prepend("internal/runtime/maps/map.go", "Map.Delete", "m.simDeleting(key)").since(24),
	prepend("runtime/map.go", "mapclone", cloneMap).since(21).until(23),
	prepend("runtime/map_swiss.go", "mapclone", cloneMap).since(24).until(25),
	prepend("runtime/map.go", "mapclone", cloneMap).since(26),
	replace("sync/hashtriemap.go", syncMapType, "${1}sim simOrder }").since(24).until(25),
	replace("sync/map.go", syncMapType, "${1}sim simOrder }").since(26),
	prepend("sync/hashtriemap.go", syncMapWrites, "defer m.simChanged(key)").since(24).until(25),
	prepend("sync/map.go", syncMapWrites, "defer m.simChanged(key)").since(26),
	prepend("sync/hashtriemap.go", "Map.Clear", "m.simClearing()").since(24).until(25),
	prepend("sync/map.go", "Map.Clear", "m.simClearing()").since(26),
	prepend("sync/hashtriemap.go", "Map.Range", "if m.simRange(f) { return }").since(24).until(25),
	prepend("sync/map.go", "Map.Range", "if m.simRange(f) { return }").since(26),

	// Random numbers.
	replace("math/rand/rand.go", `globalRand(\(\))?\.([A-Z])`, "simGlobal().$2"),
	replace("math/rand/rand.go", `\bNewSource\(`, "realNewSource("),
	prepend("math/rand/rand.go", "Seed", "simGlobal().Seed(seed); return").until(23),
	replace("math/rand/rand.go", `randseednop\.IncNonDefault\(\)`,
		"simGlobal().Seed(seed); return").since(24),
	prepend("math/rand/rand.go", "Rand.Read", "r = r.simReader()"),
	replace("math/rand/v2/rand.go", `return runtime_rand\(\)`,
		"return sim.SimNow().Next()").since(22),
	prepend("math/rand/v2/rand.go", "New", "src = simShare(src)").since(22),
	prepend("crypto/rand/rand_unix.go", "reader.Read",
		"sim.SimRead(b); return len(b), nil").until(23),
	prepend("crypto/internal/sysrand/rand.go", "Read", "sim.SimRead(b); return").since(24),

	// A failure stops one node.
	prepend("runtime/panic.go", "gopanic", "simPanicking(e)"),
	prepend("runtime/panic.go", "preprintpanics", "simUnrecovered(p)"),
	prepend("runtime/panic.go", "fatal", "simFatal(s)"),
	replace("runtime/stack.go", `throw\("stack overflow"\)`, "simStackOverflow(gp); $0"),
	prepend("os/proc.go", "Exit", "sim.SimFail(sim.SimExit(code))"),

	// So does the panic of an HTTP handler, which the server or TimeoutHandler would recover.
	replace("net/http/server.go", handlerPanicked, "$0 sim.SimFail($1);"),
	replace("net/http/h2_bundle.go", handlerPanicked, "$0 sim.SimFail($1);").until(26),
	replace("net/http/internal/http2/server.go", handlerPanicked, "$0 sim.SimFail($1);").since(27),
	replace("net/http/server.go", `panicChan <- (\w+)`, "if $1 != ErrAbortHandler { sim.SimFail($1) }; $0"),

	// With -cover, the time makes the names of a process's data files unique.
	replace("runtime/coverage/emit.go", `time\.Now\(`, "time.SimRealNow(").since(20).until(22),
	replace("internal/coverage/cfile/emit.go", `time\.Now\(`, "time.SimRealNow(").since(23),

	// The operating system.
	prepend("os/exec.go", "Getpid",
		"if sim.SimActive() || !sim.SimStarted { return sim.SimNow().ProcessID }"),
	prepend("os/sys.go", "Hostname", `if name := sim.SimNow().Hostname; name != "" { return name, nil }`),
	prepend("os/file.go", "OpenFile",
		`switch name { case DevNull, "/dev/stdout", "/dev/stderr": default: `+forbidFile+" }"),
	prepend("os/file.go", "(Mkdir|Rename|Chdir|Chmod)", forbidFile),
	prepend("os/file_unix.go", "(Remove|Truncate|Link|Symlink)", forbidFile),
	prepend("os/path.go", "RemoveAll", forbidFile),
	prepend("os/stat.go", "(Stat|Lstat)", forbidFile),
	prepend("os/dir.go", "ReadDir", forbidFile),
	prepend("os/root.go", "OpenRoot", forbidFile).since(24),
	prepend("os/pipe2_unix.go", "Pipe", forbidProcess),
	prepend("os/exec/exec.go", "Command", forbidProcess),
	prepend("os/exec.go", "StartProcess", forbidProcess),
	prepend("os/signal/signal.go", "Notify", inNode("")),
	prepend("syscall/syscall_unix.go", "Socket(pair)?", forbidSocket),
	prepend("net/dial.go", "ListenConfig.ListenPacket", forbidSocket),
	prepend("net/sock_posix.go", "socket", refuseSocket("nil, syscall.ENETUNREACH")),
	prepend("net/lookup_unix.go", "Resolver.lookupAddr", refuseSocket("nil, simNotFound(addr)")),
	prepend("net/lookup_unix.go", "Resolver.lookupCNAME", refuseSocket(`"", simNotFound(name)`)),
	prepend("net/lookup_unix.go", "Resolver.lookupSRV", refuseSocket(`"", nil, simNotFound(name)`)),

	// TCP and host names.
	replace("net/ipsock_posix.go", `(?m)^func internetSocket\(.* (ctrl\w+) func.* \{`,
		"$0 if sotype == syscall.SOCK_STREAM { "+inNode("simOpen(ctx, net, mode, laddr, raddr, $1)")+" };"),
	replace("net/fd_posix.go", `type netFD struct \{`, "$0 sim SimSocket;"),
	replace("net/fd_posix.go", `\.pfd\.(Read|Write|Close|Shutdown|Set\w*Deadline)\(`, ".simIO().$1("),
	replace("net/tcpsock.go", `\.fd(\.pfd)?\.SetDeadline`, ".fd.simIO().SetDeadline"),
	prepend("net/fd_unix.go", "netFD.accept", "if fd.sim != nil { return fd.simAccept() }"),
	prepend("net/writev_unix.go", "netFD.writeBuffers", inNode("v.WriteTo(fd.simIO())")),
	prepend("net/tcpsock_posix.go", "TCPConn.readFrom", inNode("genericReadFrom(c, r)")),
	prepend("net/mptcpsock_linux.go", "supportsMultipathTCP", inNode("false")).since(21),
	replace("net/rawconn.go", `\.pfd\.Raw`, ".simIO().Raw"),
	prepend("net/fd_unix.go", "netFD.dup", "if fd.sim != nil { return nil, simNoFile }"),
	prepend("syscall/syscall_linux.go", "Syscall", serveSocket("0, 0, 0")),
	prepend("syscall/syscall_linux.go", "(Raw)?Syscall6", serveSocket("a4, a5, a6")),
	replace("syscall/syscall_linux.go", `func RawSyscall6`, "func realRawSyscall6").until(22),
	replace("runtime/internal/syscall/syscall_linux.go", `syscall\.RawSyscall6`, "syscall.realRawSyscall6").until(22),
	prepend("net/lookup.go", "Resolver.lookupIPAddr",
		inNode("simLookup(host, func(ip IP) IPAddr { return IPAddr{IP: ip} })")),
	prepend("net/lookup_unix.go", "Resolver.lookupHost", inNode("simLookup(host, IP.String)")),
	prepend("net/lookup_unix.go", "Resolver.lookupPort", inNode("lookupPortMap(network, service)")),
	prepend("net/lookup_unix.go", "Resolver.lookup(MX|NS|TXT)", inNode("nil, simNotFound(name)")),

	// The defaults of HTTP and RPC.
	prepend("net/http/server.go", "Handle(Func)?", "DefaultServeMux := DefaultServeMux.simOwn()"),
	prepend("net/http/server.go", "ServeMux.Handle(Func)?", "mux = mux.simOwn()"),
	prepend("net/http/server.go", "ServeMux.ServeHTTP", "mux = mux.simFor(r)"),
	replace("net/http/server.go", `(\*ServeMux\) )Handler\(`, "${1}realHandler("),
	prepend("net/http/transport.go", "Transport.(roundTrip|CloseIdleConnections|CancelRequest)", "t = t.simOwn()"),
	prepend("net/http/transport.go", "ProxyFromEnvironment", inNode("nil, nil")),
	replace("net/rpc/server.go", `(serviceMap +)sync\.Map`, "${1}simServices"),
}

package main

// This file uses the parts of the standard library that are random, or keep state between runs.

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"encoding/gob"
	"encoding/json"
	"hash/maphash"
	"log"
	"math/rand"
	"net"
	"os"
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"example.invalid/library"
)

// An observer adds values to the node's digest.
type observer func(...any)

var features = []func(observer){
	useMaps, useRandom, usePool, useCaches, useGob, useClock, useTicker, useCollector, spin,
	useNetwork, usePointerKeys,
}

var (
	generator = rand.New(rand.NewSource(time.Now().UnixNano()))
	pool      = sync.Pool{New: func() any { return new(int) }}
	neverSent = make(chan [4]*int)

	tableOnce sync.Once
	table     map[int]bool

	squaresMutex sync.RWMutex
	squares      = map[int]int{}
)

// blockUntilCrash leaves a goroutine in each kind of wait.
func blockUntilCrash() {
	var mutex, other sync.Mutex
	var rw sync.RWMutex
	var group sync.WaitGroup
	mutex.Lock()
	other.Lock()
	rw.Lock()
	group.Add(1)
	for _, wait := range []func(){
		mutex.Lock, mutex.Lock, rw.RLock, group.Wait, sync.NewCond(&other).Wait,
		func() { log.Print(<-neverSent) },
		func() { time.Sleep(1<<63 - 1) },
		func() { select {} },
	} {
		go func(wait func()) {
			defer log.Fatal("a wait has ended, or a deferred call has run after a crash")
			wait()
		}(wait)
	}
}

func firstKey[Key comparable, Value any](set map[Key]Value) (key Key) {
	for key = range set {
		break
	}
	return key
}

func useMaps(see observer) {
	var concurrent sync.Map
	set, firsts := map[string]bool{}, map[string]bool{}
	for i := 8 + rand.Intn(100); i > 0; i-- {
		set[time.Duration(i).String()] = true
		concurrent.Store(i, true)
	}
	for i := 0; i < 40; i++ {
		firsts[firstKey(set)] = true
		runtime.Gosched()
	}
	require(len(firsts) > 1, "the order of a map varies")
	concurrent.Range(func(key, _ any) bool { see(key); return false })
	see(firsts, reflect.ValueOf(set).MapKeys()[0], maphash.String(maphash.MakeSeed(), "text"))
}

func useRandom(see observer) {
	var data [6]byte
	cryptorand.Read(data[:3])
	generator.Read(data[3:])
	see(data, rand.Perm(4), generator.Int())
	require(rand.New(rand.NewSource(1)).Int63() == 5577006791947779410, "a seed keeps its sequence")
}

func usePool(see observer) {
	uses := pool.Get().(*int)
	*uses++
	see(*uses)
	pool.Put(uses)
}

func useCaches(see observer) {
	tableOnce.Do(func() {
		for table = map[int]bool{}; len(table) < 30; {
			table[rand.Int()] = true
		}
	})
	number := rand.Intn(100)
	library.Remember(number)
	squaresMutex.RLock()
	_, found := squares[number]
	squaresMutex.RUnlock()
	if !found {
		squaresMutex.Lock()
		squares[number] = number * number
		squaresMutex.Unlock()
	}
	text, _ := json.Marshal(reflect.Zero(reflect.ArrayOf(number, reflect.TypeOf(0))).Interface())
	see(firstKey(table), len(text))
}

type leaf struct{ Numbers []int }

type tree struct {
	Children []*tree
	Leaves   map[string]leaf
	Created  time.Time
	Value    any
}

func useGob(see observer) {
	gob.Register(leaf{})
	one := leaf{[]int{1}}
	leaves := map[string]leaf{"a": one, "b": one}
	values := []any{
		one, one.Numbers, leaves, [2]leaf{one, one}, time.Unix(5, 0).UTC(),
		tree{[]*tree{{Value: 2}}, leaves, time.Unix(6, 0).UTC(), one},
	}
	var stream bytes.Buffer
	encoder, decoder := gob.NewEncoder(&stream), gob.NewDecoder(&stream)
	for i := 0; i < 3; i++ {
		value := values[rand.Intn(len(values))]
		require(encoder.Encode(value) == nil, "gob encodes")
		see(stream.String())
		decoded := reflect.New(reflect.TypeOf(value))
		require(decoder.DecodeValue(decoded) == nil, "gob decodes")
		require(reflect.DeepEqual(decoded.Elem().Interface(), value), "gob preserves a value")
	}
}

func useClock(see observer) {
	before := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	<-ctx.Done()
	require(time.Since(before) > 20*time.Millisecond, "a deadline is not early")
	_, err := time.LoadLocation("Europe/Berlin")
	address, _ := net.ResolveTCPAddr("tcp", "127.0.0.1:80") // This needs no socket.
	log.Print("logging works")
	see(time.Now(), before.Local().Format(time.RFC1123), err, address)
}

func useTicker(see observer) {
	const period = 10 * time.Millisecond
	ticker := time.NewTicker(period)
	time.Sleep(5 * period)
	first, second := <-ticker.C, <-ticker.C
	require(second.Sub(first) >= 4*period, "a ticker drops ticks")
	require(second.Sub(first)%period == 0, "a ticker does not drift")
	ticker.Reset(3 * period)
	see(first, <-ticker.C)
	ticker.Stop()
}

func useCollector(see observer) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	runtime.SetFinalizer(new([1 << 20]byte), func(any) { see("finalized") })
	runtime.GC()
	runtime.ReadMemStats(new(runtime.MemStats))
	time.Sleep(time.Millisecond)
	see(runtime.NumGoroutine(), runtime.NumCPU(), runtime.GOMAXPROCS(4), os.Getpid())
}

// spin polls until time has passed.
func spin(see observer) {
	var done atomic.Bool
	var mutex sync.Mutex
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	polls := []func(){
		runtime.Gosched,
		func() { time.Sleep(0) },
		func() { time.Now() },
		func() { ctx.Err() },
		func() { mutex.TryLock() },
		func() { mutex.Lock(); defer mutex.Unlock() },
		func() {
			select {
			case <-ctx.Done():
			default:
			}
		},
	}
	time.AfterFunc(time.Millisecond, func() { done.Store(true) })
	count := 0
	for poll := polls[rand.Intn(len(polls))]; !done.Load(); count++ {
		poll()
	}
	see(count)
}

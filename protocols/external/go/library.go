//go:build ordeal_library

package ordeal

// This file is the entry point of a program that is built as a library for Ordeal's workers:
//
//	go build -tags ordeal_library -buildmode=c-shared -o PROGRAM.so

/*
#include <stddef.h>
#include <stdint.h>

typedef const char *exchange_function(const char *reply, size_t *size);
struct event { const char *bytes; size_t size; };

static inline struct event exchange(uintptr_t function, const char *reply, size_t size)
{
	const char *bytes = ((exchange_function *)function)(reply, &size);

	return (struct event){bytes, size};
}
*/
import "C"

import "unsafe"

//go:linkname programMain main.main
func programMain()

//export ordeal_main
func ordeal_main(function C.uintptr_t) {
	workerExchange = func(reply []byte) []byte {
		var start *C.char
		if len(reply) > 0 {
			start = (*C.char)(unsafe.Pointer(&reply[0]))
		}
		event := C.exchange(function, start, C.size_t(len(reply)))
		return unsafe.Slice((*byte)(unsafe.Pointer(event.bytes)), event.size)
	}
	programMain()
}

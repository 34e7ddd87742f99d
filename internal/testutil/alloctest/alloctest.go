// Package alloctest counts allocated bytes in tests.
package alloctest

import "runtime"

// Bytes returns how many bytes f allocates. Unlike the size of the heap, the count does not
// depend on the garbage collector. It includes other goroutines, so the test must not be parallel.
func Bytes(f func()) uint64 {
	// With more processors, the runtime may allocate new threads meanwhile.
	procs := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(procs)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

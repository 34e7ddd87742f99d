package sqlite

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// bufferedKeys holds the entries of the dedup buffer by stream key.
type bufferedKeys map[int64]map[batchKey]bool

// readBuffered reads the buffered entries of streams with a key above after. If the
// buffer is corrupt, it records a fault and the streams are checked without their index.
func (v *verification) readBuffered(conn *connection, after int64) (bufferedKeys, error) {
	if v.skipIndex || !conn.hasVersion(dedupBufferVersion) {
		return nil, nil
	}
	keys := make(bufferedKeys)
	err := eachBuffered(conn.Prep(bufferRows), func(p dedupEntry) {
		if p.stream <= after {
			return
		}
		if keys[p.stream] == nil {
			keys[p.stream] = make(map[batchKey]bool)
		}
		keys[p.stream][p.batchKey] = true
	})
	if isCorrupt(err) || errors.Is(err, errTruncatedRow) {
		v.skipIndex = true
		v.addFault("The dedup buffer is unreadable: " + err.Error() + ".")
		return nil, nil
	}
	return keys, err
}

// findOrphans checks that buffered entries with a stream key up to last belong to one of
// streams.
func (v *verification) findOrphans(buffered bufferedKeys, streams []streamRow, last int64) {
	for _, key := range slices.Sorted(maps.Keys(buffered)) {
		if key <= last && !slices.ContainsFunc(streams, func(f streamRow) bool { return f.key == key }) {
			v.addOrphan(key)
			return
		}
	}
}

// addOrphan records dedup entries whose stream does not exist.
func (v *verification) addOrphan(key int64) {
	v.addFault(fmt.Sprintf("The dedup index refers to a missing stream with key %d.", key))
}

package telemetry

import (
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"hearth/relay/admin"
	"hearth/relay/store"
)

const (
	// windowMinutes is the length of the activity history. It matches admin.Hour.
	windowMinutes = 60

	// maxDevices limits the tracked clients. It exceeds any home's needs and bounds
	// memory when addresses are spoofed.
	maxDevices = 256

	// maxStreams limits the per-stream histories to about 250 kB. The least recently
	// written streams are evicted first.
	maxStreams = 1024
)

// activity tracks recent client activity. It is kept in memory only.
type activity struct {
	mu      sync.Mutex
	minutes window[admin.Minute]
	devices map[deviceKey]*admin.Device
	streams map[store.Ref]*window[uint16]
}

// deviceKey identifies a client.
type deviceKey struct {
	client, key string
}

// window is a ring buffer with one value per minute.
type window[T any] struct {
	last   int64 // the newest minute, in minutes since 1970; 0 if unused
	newest int   // index of that minute in values
	values [windowMinutes]T
}

// at drops values older than an hour and returns the value for t's minute. If the clock
// was set back, the newest slot stays current; after a step of more than two hours, that
// slot is relabelled with the new time.
func (w *window[T]) at(t time.Time) *T {
	now := t.Unix() / 60
	if w.last == 0 || w.last-now > 2*windowMinutes {
		w.last = now
	}
	for range min(now-w.last, windowMinutes) {
		var zero T
		w.newest = (w.newest + 1) % windowMinutes
		w.values[w.newest] = zero
	}
	w.last = max(w.last, now)
	return &w.values[w.newest]
}

// list returns the values, oldest first.
func (w *window[T]) list(t time.Time) []T {
	w.at(t)
	return slices.Concat(w.values[w.newest+1:], w.values[:w.newest+1])
}

func (a *activity) recordWrite(t time.Time, client, key string, ref store.Ref, entries int, bytes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	m := a.minutes.at(t)
	m.Writes++
	m.Entries += entries
	m.Bytes += uint64(bytes)
	a.touchDevice(t, client, key, admin.ActionWrite, ref.Name).Writes++
	w := a.streams[ref]
	if w == nil {
		if a.streams == nil {
			a.streams = make(map[store.Ref]*window[uint16])
		}
		if len(a.streams) >= maxStreams {
			evictOldest(a.streams, func(x, y *window[uint16]) int { return int(x.last - y.last) })
		}
		w = new(window[uint16])
		a.streams[ref] = w
	}
	if n := w.at(t); *n < math.MaxUint16 {
		*n++
	}
}

func (a *activity) recordRead(t time.Time, client, key, stream string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.minutes.at(t).Reads++
	a.touchDevice(t, client, key, admin.ActionRead, stream).Reads++
}

func (a *activity) recordWait(t time.Time, client, key string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.touchDevice(t, client, key, admin.ActionWait, "")
}

func (a *activity) recordFollow(t time.Time, client, key, stream string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.touchDevice(t, client, key, admin.ActionFollow, stream)
}

// recordRefusal counts a refusal. A client that was not admitted to a space is not listed
// as a device.
func (a *activity) recordRefusal(t time.Time, r admin.Refusal) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.minutes.at(t).Refused++
	if r.Space != "" {
		a.touchDevice(t, r.Client, r.Key, admin.ActionRefused, r.Stream)
	}
}

// touchDevice updates and returns a client's record. The caller holds a.mu.
func (a *activity) touchDevice(t time.Time, client, key string, action admin.Action, stream string) *admin.Device {
	id := deviceKey{client, key}
	d := a.devices[id]
	if d == nil {
		if a.devices == nil {
			a.devices = make(map[deviceKey]*admin.Device)
		}
		if len(a.devices) >= maxDevices {
			evictOldest(a.devices, func(x, y *admin.Device) int { return x.Seen.Compare(y.Seen) })
		}
		d = &admin.Device{Client: client, Key: key}
		a.devices[id] = d
	}
	d.Seen, d.Action, d.Stream = t, action, stream
	return d
}

// evictOldest removes the first quarter of m in the given order, which amortizes the sort
// over many insertions.
func evictOldest[K comparable, V any](m map[K]V, order func(a, b V) int) {
	keys := slices.SortedFunc(maps.Keys(m), func(a, b K) int { return order(m[a], m[b]) })
	for _, k := range keys[:len(keys)/4+1] {
		delete(m, k)
	}
}

// snapshot returns the activity of the hour up to t.
func (a *activity) snapshot(t time.Time) admin.Activity {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := admin.Activity{Minutes: a.minutes.list(t)}
	last := time.Unix(a.minutes.last*60, 0)
	for i := range out.Minutes {
		out.Minutes[i].Start = last.Add(time.Duration(i-windowMinutes+1) * time.Minute)
	}
	for _, d := range a.devices {
		out.Devices = append(out.Devices, *d)
	}
	slices.SortFunc(out.Devices, func(a, b admin.Device) int { return b.Seen.Compare(a.Seen) })
	return out
}

// streamHour returns a stream's batches per minute for the hour up to t.
func (a *activity) streamHour(t time.Time, ref store.Ref) admin.Hour {
	a.mu.Lock()
	defer a.mu.Unlock()
	w := a.streams[ref]
	if w == nil {
		return admin.Hour{}
	}
	return admin.Hour(w.list(t))
}

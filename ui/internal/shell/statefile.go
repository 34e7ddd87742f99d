package shell

import (
	"bytes"
	"encoding/json"
	"sync"
	"sync/atomic"

	"hearth/internal/base/durable"
)

// stateFile is a JSON file that the UI thread changes and other goroutines write. The zero value
// writes nothing.
type stateFile struct {
	path   string
	latest atomic.Pointer[[]byte] // the newest snapshot

	writing sync.Mutex
	written []byte
}

// snapshot returns a function that writes value or a later value. Changes that wait for a slow
// disk thus share one write.
func (f *stateFile) snapshot(value any) (write func() error) {
	data, err := json.Marshal(value)
	if err != nil || f.path == "" {
		return func() error { return err }
	}

	f.latest.Store(&data)
	return f.write
}

func (f *stateFile) write() error {
	f.writing.Lock()
	defer f.writing.Unlock()

	data := *f.latest.Load()
	if bytes.Equal(data, f.written) {
		return nil
	}

	f.written = nil // a failed write may have replaced the file
	err := durable.WriteFile(f.path, data)
	if err == nil {
		f.written = data
	}
	return err
}

package logfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "hearth.log")
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		go Limit(t.Context(), path)
		time.Sleep(checkInterval / 2)
		full := strings.Repeat("x", maxSize)
		for i, step := range []struct{ write, current, previous string }{
			{full, full, ""},
			{"a", "", full + "a"},
			{"b", "b", full + "a"},
			{full, "", "b" + full},
		} {
			if _, err := f.WriteString(step.write); err != nil {
				t.Fatal(err)
			}
			time.Sleep(checkInterval)
			current, _ := os.ReadFile(path)
			previous, _ := os.ReadFile(path + ".1")
			if string(current) != step.current || string(previous) != step.previous {
				t.Fatalf("step %d: got %d and %d bytes, want %d and %d", i, len(current), len(previous), len(step.current), len(step.previous))
			}
		}
	})
}

package foldersync

import (
	"fmt"
	"path/filepath"
	"testing"
)

// BenchmarkTimeline reads a year of use: 100,000 files, and 100,000 edits of 500 of them.
func BenchmarkTimeline(b *testing.B) {
	x, err := openIndex(filepath.Join(b.TempDir(), indexFile))
	if err != nil {
		b.Fatal(err)
	}
	defer x.Close()

	err = x.transaction(func() error {
		for i := range 200_000 {
			file, seq := i, i/2000
			if i >= 100_000 {
				file, seq = i%500, i
			}
			v := recordOf(fmt.Sprint(i))
			v.Path, v.Vector, v.Synced, v.Computer = fmt.Sprint(file%100, "/", file), vector{1: uint64(i + 1)}, int64(seq*300), "laptop"
			if err := x.addVersion(v, uint64(seq+1), i); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}

	for name, read := range map[string]func() (*timeline, error){
		"all":    x.timeline,
		"recent": func() (*timeline, error) { return x.readTimeline(recentlyReplaced, 199_990) },
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := read(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

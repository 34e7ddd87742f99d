// Command folders benchmarks "hearth sync" beside Syncthing: first sync, edit latency,
// scaling and memory. It needs Linux and a network namespace with only loopback.
//
// Each trial starts two connected, idle computers, moves files into the first folder, and
// waits until the second folder has them all.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
)

func main() {
	files := flag.Int("files", 10_000, "number of small files; the scaling trial has ten times as many")
	large := flag.Int("large", 256, "size of the large file in MiB")
	flag.Parse()
	if flag.NArg() != 2 || *files < 1 || *large < 1 {
		fmt.Fprintln(os.Stderr, "Usage: folders [-files N] [-large MIB] HEARTH SCRATCH_DIR")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, flag.Arg(0), flag.Arg(1), *files, *large)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "folders:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, program, parent string, files, large int) (err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp }) {
		return errors.New(`this network namespace has more than loopback; use "make bench-folders"`)
	}
	scratch, err := os.MkdirTemp(parent, "folders-")
	if err != nil {
		return err
	}
	// Only at the end, because ext4 creates files slowly after many deletions.
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()

	const small, photo, photos = 1 << 10, 3_000_000, 200
	trials := []*trial{
		{name: "Syncthing", system: syncthing{}, files: files, size: small},
		{name: "Hearth", system: hearth{program}, files: files, size: small},
		{name: "Hearth", system: hearth{program}, files: 10 * files, size: small},
		{name: "Hearth", system: hearth{program}, files: 1, size: large << 20},
		{name: "Syncthing", system: syncthing{}, files: photos, size: photo},
		{name: "Hearth", system: hearth{program}, files: photos, size: photo},
	}
	fmt.Println("| Program | Files | First sync | Median edit | Peak memory: sender, receiver |\n|---|---|---|---|---|")
	for _, t := range trials {
		if err := t.run(ctx, scratch); err != nil {
			return fmt.Errorf("%s with %d files: %w", t.name, t.files, err)
		}
		fmt.Printf("| %s | %d × %d KiB | %.2f s | %.2f s | %d, %d MiB |\n",
			t.name, t.files, t.size>>10, t.firstSync.Seconds(), t.edit.Seconds(), t.peakKiB[0]>>10, t.peakKiB[1]>>10)
	}
	base := trials[1].firstSync.Seconds()
	fmt.Printf("\nFirst sync: %.1f × as fast as Syncthing (goal: at least 2).\n", trials[0].firstSync.Seconds()/base)
	fmt.Printf("First sync of photos: %.2f × as fast as Syncthing.\n", trials[4].firstSync.Seconds()/trials[5].firstSync.Seconds())
	fmt.Printf("Ten times the files: %.1f × as long (goal: at most 12).\n", trials[2].firstSync.Seconds()/base)
	fmt.Println("Other goals: an edit within 1 s, memory within 200 MiB.")
	return nil
}

package main

import (
	"context"
	"fmt"
	"time"

	"hearth/bench/internal/measure"
)

var (
	photos = workload{200, 3e6}
	video  = workload{1, 250e6}
	notes  = workload{5000, 2e3}
	movie  = workload{1, 1e9}
	clip   = workload{1, 30e6}
	album  = workload{30, 3e6}
	papers = workload{1000, 20e3}
)

var (
	line80    = longLine{mbits: 50, roundTrip: 80 * time.Millisecond}
	line300   = longLine{mbits: 50, roundTrip: 300 * time.Millisecond}
	lossyLine = longLine{mbits: 50, roundTrip: 20 * time.Millisecond, lossPercent: 2}
	slowLine  = longLine{mbits: 0.256, roundTrip: 80 * time.Millisecond}
)

// scenarios lists the measurements, each of which prints its rows.
var scenarios = []struct {
	name     string
	workload workload
	run      func(*bench, context.Context, workload) error
}{
	{"photos", photos, (*bench).compareOnLoopback},
	{"video", video, (*bench).compareOnLoopback},
	{"notes", notes, (*bench).compareOnLoopback},
	{"photos-300", photos, compareOnLine(300)},
	{"photos-1000", photos, compareOnLine(1000)},
	{"tree-300", workload{}, compareTree(300)},
	{"tree-1000", workload{}, compareTree(1000)},
	{"edit", notes, (*bench).edit},
	{"edit-fast", movie, editDuring(0)},
	{"edit-slow", movie, editDuring(8)},
	{"drops-up", clip, countWithDrops(upload)},
	{"drops-down", clip, countWithDrops(download)},
	{"bytes", photos, (*bench).countBytes},
	{"saves", workload{1, 20e6}, (*bench).countSaves},
	{"scaling", video, (*bench).scaling},
	{"large", workload{1, 4 << 30}, (*bench).memory},
	{"folders", workload{16, 100e6}, (*bench).folders},
	{"many", workload{100_000, 1e3}, (*bench).many},
	{"idle", workload{1000, 2e3}, (*bench).idleRelay},
	{"sensor", workload{1000, 2e3}, (*bench).sensor},
	{"long-80-up", album, compareOnLongLine(line80, upload)},
	{"long-80-down", album, compareOnLongLine(line80, download)},
	{"long-300-up", album, compareOnLongLine(line300, upload)},
	{"long-300-down", album, compareOnLongLine(line300, download)},
	{"long-small-up", papers, compareOnLongLine(line300, upload)},
	{"long-small-down", papers, compareOnLongLine(line300, download)},
	{"loss-up", workload{5, 3e6}, compareOnLongLine(lossyLine, upload)},
	{"loss-down", workload{5, 3e6}, compareOnLongLine(lossyLine, download)},
	{"slow-up", workload{1, 2e6}, compareOnLongLine(slowLine, upload)},
	{"phone-list", workload{10_000, 1e3}, compareDAV("listing", "a", (*phone).list)},
	{"phone-upload", photos, compareDAV("upload", "camera", (*phone).upload)},
	{"phone-download", photos, compareDAV("download", "a", (*phone).download)},
	{"phone-memory", workload{1, 4e9}, (*bench).uploadMemory},
	{"phone-thumbnails", workload{}, (*bench).thumbnailMemory},
}

// compareOnLoopback times the first sync without a line.
func (b *bench) compareOnLoopback(ctx context.Context, w workload) error {
	return b.compare(ctx, trial{workload: w}, w.String())
}

// compareOnLine times the first sync to a computer behind a line.
func compareOnLine(mbits int) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, w workload) error {
		label := fmt.Sprintf("%s at %d Mbit/s", w, mbits)
		return withLine(ctx, mbits, func() error { return b.compare(ctx, trial{workload: w, mbits: float64(mbits)}, label) })
	}
}

// compareTree is like compareOnLine, but sends a real directory.
func compareTree(mbits int) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, _ workload) error {
		files, err := readTree(b.tree, b.shrink)
		if err != nil {
			return err
		}

		label := fmt.Sprintf("%s at %d Mbit/s", files, mbits)
		return withLine(ctx, mbits, func() error { return b.compare(ctx, trial{tree: files, mbits: float64(mbits)}, label) })
	}
}

// compareOnLongLine times a bare socket, and then the first sync, on a line with delay.
func compareOnLongLine(line longLine, d direction) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, w workload) error {
		return line.run(ctx, func() error {
			var seconds []float64
			for range b.rounds {
				elapsed, err := timeBareSocket(ctx, d, w.files*w.size)
				if err != nil {
					return err
				}
				seconds = append(seconds, elapsed.Seconds())
			}

			t := trial{workload: w, mbits: line.mbits, upload: d == upload, bareSocket: measure.Median(seconds)}
			return b.compare(ctx, t, fmt.Sprintf("%s at %s, %s", w, line, d.name))
		})
	}
}

// compare runs a trial with Hearth, Syncthing and the earlier Hearth, if there is one.
func (b *bench) compare(ctx context.Context, t trial, label string) error {
	far := t.mbits > 0
	systems := []system{hearth{program: b.hearth.program, far: far}, syncthing{far: far}}
	if b.earlier.program != "" {
		systems = append(systems, hearth{program: b.earlier.program, far: far})
	}

	var trials []trial
	for _, s := range systems {
		t.system = s
		trials = append(trials, t)
	}
	times, err := b.alternate(ctx, trials...)
	if err != nil {
		return err
	}

	const row = "| first sync of %s | %.2f × %s | Hearth: %s; %[3]s: %[5]s |\n"
	fmt.Printf(row, label, times[1].ratio(times[0]), "Syncthing", times[0], times[1])
	if b.earlier.program != "" {
		fmt.Printf(row, label, times[2].ratio(times[0]), "the earlier Hearth", times[0], times[2])
	}
	return nil
}

func (b *bench) scaling(ctx context.Context, w workload) error {
	tenfold := workload{w.files, 10 * w.size}
	times, err := b.alternate(ctx, trial{system: b.hearth, workload: tenfold}, trial{system: b.hearth, workload: w})
	if err == nil {
		fmt.Printf("| time for ten times the bytes of %s | %.1f × | %s; %s |\n", w, times[0].ratio(times[1]), times[0], times[1])
	}
	return err
}

// timing holds the seconds of each round.
type timing struct {
	elapsed []float64
	cpu     [][]float64 // by process, then by round
	lineUse []int       // of the last round

	bareSocket float64 // seconds that [timeBareSocket] needs for the workload; 0 if not measured
}

func (t *timing) add(elapsed time.Duration, cpu []float64) {
	if t.cpu == nil {
		t.cpu = make([][]float64, len(cpu))
	}

	t.elapsed = append(t.elapsed, elapsed.Seconds())
	for process, seconds := range cpu {
		t.cpu[process] = append(t.cpu[process], seconds)
	}
}

func (t timing) ratio(to timing) float64 {
	return measure.Median(t.elapsed) / measure.Median(to.elapsed)
}

func (t timing) String() string {
	var cpu []float64
	for _, rounds := range t.cpu {
		cpu = append(cpu, measure.Median(rounds))
	}

	text := fmt.Sprintf("%.2f s", t.elapsed)
	if t.bareSocket > 0 {
		text += fmt.Sprintf(", %.2f × a bare socket's %.2f s", measure.Median(t.elapsed)/t.bareSocket, t.bareSocket)
	}

	text += fmt.Sprintf(", CPU by process %.2f s", cpu)
	if t.lineUse != nil {
		text += fmt.Sprintf(", line's use per %s %d %%", sampleInterval, t.lineUse)
	}
	return text
}

// alternate times the first sync of the trials in turns.
func (b *bench) alternate(ctx context.Context, trials ...trial) ([]timing, error) {
	times := make([]timing, len(trials))
	for range b.rounds {
		for i, t := range trials {
			if err := t.run(ctx, b.scratch, t.measureFirstSync); err != nil {
				return nil, err
			}
			times[i].add(t.firstSync, t.cpu)
			times[i].lineUse = t.lineUse
			times[i].bareSocket = t.bareSocket
		}
	}
	return times, nil
}

func (b *bench) edit(ctx context.Context, w workload) error {
	t := trial{system: b.hearth, workload: w}
	err := t.run(ctx, b.scratch, t.measureFirstSync, t.measureEdits)
	if err == nil {
		fmt.Printf("| median edit among %s | %.2f s | %.2f s |\n", w, measure.Median(t.edits), t.edits)
	}
	return err
}

func (b *bench) memory(ctx context.Context, w workload) error {
	t := trial{system: b.hearth, workload: w}
	return t.run(ctx, b.scratch, t.measureFirstSync, t.reportMemory)
}

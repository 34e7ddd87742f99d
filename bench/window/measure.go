package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/bench/internal/measure"
)

const (
	// settleTime is the time allowed for Hearth to become idle.
	settleTime = 5 * time.Second

	// verifyTime covers the delay and duration of the startup verification of a million
	// entries.
	verifyTime = 30 * time.Second

	// idleTime is the duration of an idle measurement.
	idleTime = time.Minute

	// million is the length of the long stream.
	million = 1_000_000
)

// bench measures one Hearth binary.
type bench struct {
	program         string
	scratch         string
	rounds          int
	folders         int
	houseDataFolder string
	display         *display
}

// row is a line of the table.
type row struct{ label, value string }

// measure runs the measurement with the name only, or all measurements if only is empty.
func (b *bench) measure(ctx context.Context, only string) (rows []row, err error) {
	type step struct {
		name string
		run  func(ctx context.Context, fixture string) ([]row, error)
	}
	steps := []step{
		{"startup", b.measureStartup},
		{"idle", b.measureIdle},
		{"scrolling", b.measureScrolling},
		{"search", b.measureSearch},
		{"columns", b.measureColumns},
		{"chart", b.measureChart},
	}
	steps = slices.DeleteFunc(steps, func(s step) bool { return only != "" && s.name != only })
	if len(steps) == 0 {
		return nil, fmt.Errorf("unknown measurement %q", only)
	}

	if b.display, err = newDisplay(ctx, b.scratch); err != nil {
		return nil, err
	}
	defer b.display.close()
	fixture, err := b.newFixture(ctx)
	if err != nil {
		return nil, err
	}
	for _, step := range steps {
		more, err := step.run(ctx, fixture)
		if err != nil {
			return nil, err
		}
		rows = append(rows, more...)
	}
	return rows, nil
}

func (b *bench) newFolder() string {
	b.folders++
	return filepath.Join(b.scratch, fmt.Sprintf("data-%d", b.folders))
}

// newFixture creates a data folder with one long stream.
func (b *bench) newFixture(ctx context.Context) (folder string, err error) {
	folder = b.newFolder()
	write := func(p *program) error {
		return fill(ctx, strings.TrimPrefix(p.url, "http://"), appendRequest("long"), million)
	}
	err = b.run(ctx, folder, write, "serve")
	return folder, err
}

func (b *bench) runWindowed(ctx context.Context, folder string, use func(*program) error) error {
	return b.run(ctx, folder, func(p *program) error {
		if err := b.display.waitForWindow(ctx); err != nil {
			return err
		}
		time.Sleep(settleTime)
		return use(p)
	})
}

func (b *bench) run(ctx context.Context, folder string, use func(*program) error, arguments ...string) error {
	p, err := launch(ctx, b.program, folder, b.display.environment(), arguments...)
	if err != nil {
		return err
	}

	run, err := p.process.WaitRunFile(10*time.Millisecond, folder)
	if err == nil {
		p.url = run.URL
		err = use(p)
	}
	return errors.Join(err, p.stop())
}

// measureStartup measures the time to the first complete frame.
func (b *bench) measureStartup(ctx context.Context, fixture string) ([]row, error) {
	var rows []row
	for _, c := range []struct {
		label  string
		folder func() string
	}{
		{"nothing", b.newFolder},
		{"a million entries", func() string { return fixture }},
	} {
		var times []time.Duration
		for range b.rounds {
			d, err := b.firstFrame(ctx, c.folder())
			if err != nil {
				return nil, err
			}
			times = append(times, d)
		}
		rows = append(rows, row{"first frame, with " + c.label, formatMillis(measure.Median(times))})
	}
	return rows, nil
}

// firstFrame starts Hearth and returns the time until the screen first resembles its
// settled state.
func (b *bench) firstFrame(ctx context.Context, folder string) (time.Duration, error) {
	start := time.Now()
	p, err := launch(ctx, b.program, folder, b.display.environment())
	if err != nil {
		return 0, err
	}
	type frame struct {
		at     time.Time
		pixels []byte
	}
	var frames []frame
	watchCtx, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	b.display.watch(watchCtx, func(at time.Time) {
		frames = append(frames, frame{at, slices.Clone(b.display.pixels)})
	})
	settled := slices.Clone(b.display.pixels)
	if err := p.stop(); err != nil {
		return 0, err
	}
	if ctx.Err() != nil {
		return 0, ctx.Err()
	}
	for _, p := range frames {
		if similar(p.pixels, settled) {
			return p.at.Sub(start), nil
		}
	}
	return 0, errors.New("the window did not settle")
}

// similar reports whether frame matches at least 90% of the edge pixels (text and lines)
// of settled.
func similar(frame, settled []byte) bool {
	points, same := 0, 0
	for i := pixelBytes; i < len(settled); i += pixelBytes {
		if string(settled[i-pixelBytes:i]) == string(settled[i:i+pixelBytes]) {
			continue
		}
		points++
		if string(frame[i-pixelBytes:i+pixelBytes]) == string(settled[i-pixelBytes:i+pixelBytes]) {
			same++
		}
	}
	return points > 0 && same*10 >= points*9
}

// measureIdle measures idle CPU use.
func (b *bench) measureIdle(ctx context.Context, fixture string) ([]row, error) {
	var rows []row
	err := b.runWindowed(ctx, fixture, func(p *program) error {
		time.Sleep(verifyTime)
		for _, c := range []struct{ label, input string }{
			{"shown", "mousemove 5 5"},
			{"minimised", "search --onlyvisible --name ^Hearth$ windowminimize"},
		} {
			if err := b.display.input(ctx, c.input); err != nil {
				return err
			}
			time.Sleep(settleTime)
			share, err := p.cpuShare(ctx, idleTime)
			if err != nil {
				return err
			}
			rows = append(rows, row{"idle, window " + c.label, formatCPU(share)})
		}
		return nil
	})
	return rows, err
}

func formatMillis(d time.Duration) string { return fmt.Sprintf("%.0f ms", d.Seconds()*1e3) }

func formatCPU(share float64) string { return fmt.Sprintf("%.2f %% of a core", 100*share) }

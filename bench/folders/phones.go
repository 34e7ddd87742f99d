package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	phoneAddr   = "127.0.0.1:2453"
	connections = 4 // as in rclone, and so in Round Sync
)

// phone is a WebDAV client of the first folder, over plain HTTP.
type phone struct {
	*trial
	User, Password string
	url            string // of the folder, with a slash
	client         http.Client
}

// A davServer starts to serve the first folder, as the trial's last process.
type davServer func(context.Context, *phone) error

func serveRclone(ctx context.Context, p *phone) error {
	p.User = "phone"
	p.Password = "benchmark"
	p.url = "http://" + phoneAddr + "/"

	cmd := exec.CommandContext(ctx, "rclone", "serve", "webdav", p.path("a"), "--config", os.DevNull, "--addr", phoneAddr, "--user", p.User, "--pass", p.Password)
	return p.spawn(ctx, cmd, "a")
}

// servePhone starts the relay and a sync that has nothing left to do.
func (h hearth) servePhone(ctx context.Context, p *phone) error {
	if err := h.startRelay(ctx, p.trial); err != nil {
		return err
	}
	if _, err := output(h.sync(ctx, p.trial, "a", "--once")); err != nil {
		return err
	}

	if err := os.WriteFile(p.path("a-data/settings.json"), fmt.Appendf(nil, `{"phone_listen": %q}`, phoneAddr), 0o600); err != nil {
		return err
	}
	if _, err := output(h.command(ctx, p.trial, "a", "phones", "add", "phone", p.path("a"), "--http")); err != nil {
		return err
	}
	login, err := output(h.command(ctx, p.trial, "a", "phones", "password", "phone", "--json"))
	if err != nil {
		return err
	}

	p.url = "http://" + phoneAddr + "/a/"
	return errors.Join(json.Unmarshal(login, p), p.spawn(ctx, h.command(ctx, p.trial, "a", "sync", "--all"), "a"))
}

// withPhone moves the workload into the directory dir, starts a server, and calls use.
func (b *bench) withPhone(ctx context.Context, serve davServer, w workload, dir string, use func(context.Context, *phone) error) error {
	p := &phone{trial: &trial{workload: w}}
	p.client.Transport = &http.Transport{MaxIdleConnsPerHost: connections}

	return p.run(ctx, b.scratch, func(ctx context.Context) error {
		err := os.MkdirAll(p.path(dir), 0o700)
		for i := 0; i < w.files && err == nil; i++ {
			err = os.Rename(p.path(fileName(i)), p.path(dir, photoName(i)))
		}
		if err != nil {
			return err
		}

		if err := serve(ctx, p); err != nil {
			return err
		}
		if err := p.awaitIdle(ctx); err != nil {
			return err
		}
		return use(ctx, p)
	})
}

func photoName(i int) string { return path.Base(fileName(i)) }

// awaitIdle waits until the server listens and the disk has no writes left.
func (p *phone) awaitIdle(ctx context.Context) error {
	for ctx.Err() == nil {
		if conn, err := net.Dial("tcp", phoneAddr); err == nil {
			conn.Close()
			break
		}
		time.Sleep(10 * time.Millisecond)
	}

	_, err := output(exec.CommandContext(ctx, "sync", "--file-system", p.dir))
	return errors.Join(err, sleep(ctx, 2*time.Second))
}

// send sends a request with a body of size bytes, and copies the response's body to result.
func (p *phone) send(ctx context.Context, method, name string, body io.Reader, size int, result io.Writer) (int64, error) {
	r, err := http.NewRequestWithContext(ctx, method, p.url+name, body)
	if err != nil {
		return 0, err
	}
	r.ContentLength = int64(size)
	r.SetBasicAuth(p.User, p.Password)
	r.Header.Set("Depth", "1")
	r.Header.Set("X-OC-Mtime", "1700000000")

	response, err := p.client.Do(r)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		return 0, fmt.Errorf("%s %s: %s", method, r.URL, response.Status)
	}
	return io.Copy(result, response.Body)
}

func (p *phone) list(ctx context.Context) error {
	var listing strings.Builder
	if _, err := p.send(ctx, "PROPFIND", "", nil, 0, &listing); err != nil {
		return err
	}
	if n := strings.Count(listing.String(), ".dat</D:href>"); n != p.files {
		return fmt.Errorf("the listing has %d of %d files", n, p.files)
	}
	return nil
}

func (p *phone) upload(ctx context.Context) error {
	return p.eachFile(func(name string) error {
		file, err := os.Open(p.path("camera", name))
		if err == nil {
			_, err = p.send(ctx, http.MethodPut, name, file, p.size, io.Discard) // closes the file
		}
		return err
	})
}

func (p *phone) download(ctx context.Context) error {
	return p.eachFile(func(name string) error {
		n, err := p.send(ctx, http.MethodGet, name, nil, 0, io.Discard)
		if err == nil && n != int64(p.size) {
			return fmt.Errorf("%s has %d of %d bytes", name, n, p.size)
		}
		return err
	})
}

func (p *phone) eachFile(transfer func(name string) error) error {
	var group errgroup.Group
	group.SetLimit(connections)
	for i := range p.files {
		group.Go(func() error { return transfer(photoName(i)) })
	}
	return group.Wait()
}

// compareDAV times a task with newly started servers in turns. The files start in dir.
func compareDAV(name, dir string, task func(*phone, context.Context) error) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, w workload) error {
		var times [2]timing
		for range b.rounds {
			for i, serve := range []davServer{b.hearth.servePhone, serveRclone} {
				err := b.withPhone(ctx, serve, w, dir, func(ctx context.Context, p *phone) error {
					start := time.Now()
					cpu, err := p.cpuDuring(func() error { return task(p, ctx) })
					times[i].add(time.Since(start), cpu)
					return err
				})
				if err != nil {
					return err
				}
			}
		}

		fmt.Printf("| %s of %s | %.2f × rclone | Hearth: %s; rclone: %s |\n", name, w, times[1].ratio(times[0]), times[0], times[1])
		return nil
	}
}

// uploadMemory measures what an upload adds to the server's memory, until the sync takes the file.
func (b *bench) uploadMemory(ctx context.Context, w workload) error {
	return b.withPhone(ctx, b.hearth.servePhone, workload{}, "camera", func(ctx context.Context, p *phone) error {
		// This lowers the peak to the current size.
		if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", p.pids[1]), []byte("5"), 0o600); err != nil {
			return err
		}
		before, err := p.peakMiB()
		if err != nil {
			return err
		}

		video := io.LimitReader(rand.NewChaCha8([32]byte{}), int64(w.size))
		if _, err := p.send(ctx, http.MethodPut, "video.mov", video, w.size, io.Discard); err != nil {
			return err
		}

		after, err := p.peakMiB()
		if err == nil {
			fmt.Printf("| memory added by an upload of %s | %d MiB | from %d to %d MiB |\n", w, after[1]-before[1], before[1], after[1])
		}
		return err
	})
}

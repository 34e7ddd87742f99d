package relay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/testhook"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/systemevents"
)

// suspend moves the wall clock by d, as a sleep of the host does.
func suspend(d time.Duration) { setClock(time.Duration(testhook.ClockOffset.Load()) + d) }

// turnOff stops the relay for d.
func (c *clockTest) turnOff(d time.Duration) {
	c.close()
	suspend(d)
	c.open(c.dir)
}

// passDays lets the host sleep through most of each day.
func (c *clockTest) passDays(n int) {
	const awake = 20 * time.Minute
	for range n {
		suspend(day - awake)
		c.sleep(awake)
	}
}

// computer is a linked computer that has written to the folder "photos".
type computer struct {
	*clockTest
	key   keyring.Paired
	agent string // User-Agent
}

func (c *clockTest) pair(name, previous string) computer {
	key, err := c.keys.Pair(c.t.Context(), keyring.Device{Name: name, Link: true, Previous: previous})
	c.must(err)
	return computer{c, key, admin.SyncUserAgent}
}

func (c *clockTest) addLaptop() computer {
	c.options.SystemEvents = []automation.SystemEventKind{automation.Devices}
	c.reopen()
	laptop := c.pair("laptop", "")
	laptop.create("photos", true)
	laptop.sync("photos")
	return laptop
}

func (d computer) send(method, path string, body []byte) {
	d.t.Helper()
	r := httptest.NewRequestWithContext(d.t.Context(), method, "http://127.0.0.1"+path, bytes.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1234"
	r.Header.Set("Content-Type", protocol.MediaType)
	r.Header.Set("Authorization", "Bearer "+d.key.Secret)
	r.Header.Set("User-Agent", d.agent)
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		d.t.Fatalf("%s %s: status %d", method, path, w.Code)
	}
	d.sleep(2 * time.Second)
}

func (d computer) create(name string, folder bool) {
	ref := store.Ref(inSpace(name))
	written, err := d.store.Append(d.t.Context(), store.Append{Ref: ref, Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("x"))}})
	d.must(err)
	if folder {
		d.must(d.store.RecordBlobs(d.t.Context(), blobstore.Stream{Ref: ref, Identity: written.Stream}))
	}
}

func (d computer) sync(name string) {
	s, err := d.store.Stream(d.t.Context(), store.Ref(inSpace(name)))
	d.must(err)
	d.send(http.MethodGet, fmt.Sprintf("/v1/streams/%s/entries?after=%s", name, protocol.Cursor{Stream: s.Identity, Seq: s.Head, Link: s.Link}), nil)
}

// wantSilent checks the names in the overview's warnings about silent devices.
func (c *clockTest) wantSilent(names ...string) {
	c.t.Helper()
	o, err := c.service.Overview(c.t.Context())
	c.must(err)
	var got []string
	for _, w := range o.JSON().Warnings {
		if w.Code == problem.DeviceSilent {
			got = append(got, strings.TrimSuffix(strings.TrimPrefix(w.Title, "“"), "” has not synced for 14 days or more."))
		}
	}
	if !slices.Equal(got, names) {
		c.t.Errorf("got warnings about %q, want %q", got, names)
	}
}

// pushes returns the number of messages that a new reporter sends to a channel, which answers with result.
func (c *clockTest) pushes(result error) (n int) {
	ctx, cancel := context.WithTimeout(c.t.Context(), 70*time.Second)
	defer cancel()
	systemevents.NewProblemReporter(systemevents.ProblemOptions{
		Dir: c.t.TempDir(), Awake: c.service.Awake,
		Problems: c.problems, Messages: c.service.Messages, Changed: func() {}, Logger: slog.New(slog.DiscardHandler),
		Settings: func() actions.Settings {
			return actions.Settings{Channels: map[string]actions.Channel{"phone": {Problems: true}}}
		},
		Push: func(context.Context, actions.Channel, string, string) error { n++; return result },
	}).Run(ctx)
	return n
}

func (c *clockTest) silentEvents() (n int) {
	list, err := c.store.Back(c.t.Context(), store.Ref(inSpace(automation.RelayStream)), 0, 1000)
	c.must(err)
	for _, r := range list {
		n += bytes.Count(r.Data, []byte(`"type":"device_silent"`))
	}
	return n
}

func TestSilentComputerRaisesOneAlert(t *testing.T) {
	withClock(t, func(c *clockTest) {
		laptop := c.addLaptop()
		laptop.create("notes", false)
		laptop.create(admin.RecoveryStream, true)
		c.pair("phone", "").sync("notes")
		c.sleep(5 * time.Minute)

		for range 13 {
			c.passDays(1)
			for _, probe := range []string{"/v1/limits", admin.DevicePath, "/blobs/v1/streams", "/v1/streams/photos/entries"} {
				laptop.send(http.MethodGet, probe, nil)
			}
			laptop.sync("notes")
			laptop.sync(admin.RecoveryStream)
		}
		c.wantSilent()
		c.passDays(1)
		c.wantSilent("laptop")

		c.must(c.keys.RenameKey(c.t.Context(), laptop.key.ID, "**<b>%s"))
		if failed, sent := c.pushes(errors.New("unreachable")), c.pushes(nil); failed != 1 || sent != 1 {
			t.Errorf("got %d failed and %d sent messages, want one of each", failed, sent)
		}
		c.turnOff(day)
		c.passDays(2)
		c.wantSilent("**<b>%s")
		if sent, events := c.pushes(nil), c.silentEvents(); sent != 0 || events != 1 {
			t.Errorf("got %d further messages and %d events, want 0 and 1", sent, events)
		}

		laptop.sync("photos")
		c.wantSilent()
		c.sleep(5 * time.Minute)
		c.passDays(14)
		if sent, events := c.pushes(nil), c.silentEvents(); sent != 1 || events != 2 {
			t.Errorf("second silence: got %d messages and %d events, want 1 and 2", sent, events)
		}
		c.must(c.keys.RevokeKey(c.t.Context(), laptop.key.ID))
		c.wantSilent()
	})
}

func TestDowntimeIsNoSilence(t *testing.T) {
	for name, interrupt := range map[string]func(*clockTest){
		"off":     func(c *clockTest) { c.turnOff(21 * day) },
		"forward": func(*clockTest) { suspend(year) },
		"back":    func(*clockTest) { suspend(-year) },
	} {
		t.Run(name, func(t *testing.T) {
			withClock(t, func(c *clockTest) {
				c.addLaptop()
				interrupt(c)
				c.sleep(time.Hour)
				c.passDays(12)
				c.wantSilent()
				c.passDays(2)
				c.wantSilent("laptop")
			})
		})
	}
}

func TestComputerReconnectsAfterStart(t *testing.T) {
	withClock(t, func(c *clockTest) {
		laptop := c.addLaptop()
		c.sleep(5 * time.Minute)
		c.passDays(13)
		c.turnOff(21 * day)
		c.sleep(10 * time.Minute)
		laptop.sync("photos")
		c.sleep(time.Hour)
		if n := c.silentEvents(); n != 0 {
			t.Errorf("got %d events, want none", n)
		}
	})
}

func TestSyncAlertOff(t *testing.T) {
	withClock(t, func(c *clockTest) {
		laptop := c.addLaptop()
		c.passDays(15)
		c.must(c.keys.SetSyncAlert(c.t.Context(), laptop.key.ID, true)) // no change
		c.wantSilent("laptop")
		c.must(c.keys.SetSyncAlert(c.t.Context(), laptop.key.ID, false))
		c.wantSilent()

		laptop = c.pair("again", laptop.key.AdminSecret)
		laptop.sync("photos")
		c.reopen()
		c.passDays(15)
		c.wantSilent()

		c.must(c.keys.SetSyncAlert(c.t.Context(), laptop.key.ID, true))
		c.passDays(13)
		c.wantSilent()
		c.passDays(2)
		c.wantSilent("laptop")
	})
}

// The computer may have synced for months after the backup was made.
func TestRestoreRestartsSilence(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.addLaptop()
		c.passDays(15)
		c.wantSilent("laptop")
		folder := c.t.TempDir()
		made, err := c.service.BackUp(c.t.Context(), folder, nil)
		c.must(err)
		c.close()

		suspend(90 * day)
		dir := c.t.TempDir()
		_, err = Restore{File: filepath.Join(folder, made.Name)}.Run(c.t.Context(), dir)
		c.must(err)
		c.open(dir)
		c.passDays(13)
		c.wantSilent()
		c.passDays(2)
		c.wantSilent("laptop")
	})
}

// An app's stream may have blobs too, and nobody expects an app to run every fortnight.
func TestSilentAppRaisesNoAlert(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.addLaptop()
		app := c.pair("app", "")
		app.agent = "Mozilla/5.0"
		app.create("notes", true)
		app.sync("notes")

		c.passDays(admin.SilentDays + 1)
		c.wantSilent("laptop")
	})
}

package streams

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func openActivity(t *testing.T) *screentest.Fixture[*Screen] {
	t.Helper()
	s := newFixture(t)
	uitest.TapText(t, s.View.Content(), "Activity")
	s.Reload()
	return s
}

func TestActivity(t *testing.T) {
	s := openActivity(t)
	uitest.WantText(t, s.View.Content(), "No device has connected")
	s.Write("calendar", "one")
	for range 3 {
		s.Write("notes", "one", "two")
	}
	q := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://127.0.0.1/v1/streams/notes/entries", http.NoBody)
	q.RemoteAddr = "127.0.0.1:40000"
	s.Relay.ServeHTTP(httptest.NewRecorder(), q)
	s.Reload()
	p := s.View.activity
	uitest.WantText(t, p.writes.content, "4 in the last hour")
	uitest.WantText(t, p.reads.content, "1 in the last hour")
	uitest.WantText(t, p.clients.content, "this computer read notes just now 4 1")
	uitest.WantText(t, s.View.Content(), "7 entries in 2 streams", "1 online")
	if !s.View.NeedsPolling() {
		t.Error("the tab does not poll, so it misses reads")
	}

	s.View.Open(admin.StreamRef{Space: "default", Name: "notes"}, 0)
	s.Reload()
	uitest.WantText(t, s.View.Content(), "6 entries")
	uitest.WantNoText(t, s.View.Content(), "Recent clients")
}

func TestChartHover(t *testing.T) {
	uitest.UseApp()
	c := newTimeChart("Writes", "write", "writes", style.ColorMuted)
	c.content.Resize(fyne.NewSize(2*style.Gap+400, 200))
	start := time.Date(2026, 11, 30, 14, 0, 0, 0, time.Local)
	c.show([]time.Time{start, start.Add(time.Minute)}, []int{7, 1}, "in the last hour")
	uitest.WantText(t, c.content, "8 in the last hour, peak 7", "1 write this minute")
	for x, want := range map[float32]string{0: "7 writes at 14:00", 399: "1 write at 14:01", 400: "1 write at 14:01"} {
		c.bars.MouseMoved(&desktop.MouseEvent{Position: fyne.NewPos(x, 10)})
		uitest.WantText(t, c.content, want)
	}
	c.bars.MouseOut()
	uitest.WantText(t, c.content, "this minute")
}

func TestManyClients(t *testing.T) {
	uitest.UseApp()
	now := time.Now()
	l := newClientList(&shell.Env{Now: func() time.Time { return now }})
	var devices []admin.Device
	for i := range 30 {
		devices = append(devices, admin.Device{
			Client: fmt.Sprintf("192.0.2.%d", i), Seen: now.Add(-time.Duration(i) * time.Minute), Action: admin.ActionWait, Writes: i,
		})
	}
	l.show(devices)
	l.content.Resize(fyne.NewSize(700, 400))
	uitest.WantText(t, l.content, "192.0.2.7", "7 min ago", "waited for changes", "Show all 30")
	uitest.WantNoText(t, l.content, "192.0.2.8 ")
	uitest.WantText(t, l.summary, "2 online")
	test.Tap(l.more)
	uitest.WantText(t, l.content, "192.0.2.29", "Show fewer")
	l.show(devices[:1])
	uitest.WantNoText(t, l.content, "192.0.2.29")
	uitest.WantNoText(t, l.content, "Show")
}

func TestVerifyAll(t *testing.T) {
	s := openActivity(t)
	s.Write("notes", "one", "two")
	s.Write("tasks", "three")
	s.Reload()
	v := s.View
	uitest.WantText(t, v.Content(), "Not verified yet")
	test.Tap(uitest.FindButton(t, v.Content(), "Verify all"))
	if !v.activity.verify.Button.Disabled() {
		t.Error("button is enabled during verification")
	}
	uitest.WantText(t, v.Content(), "Verifying…", "Cancel")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.Content(), "Verified 3 entries in 2 streams. No errors found.", "just now")
	uitest.WantNoText(t, v.Content(), "Cancel")
	if v.activity.verify.Button.Disabled() {
		t.Error("button is disabled after verification")
	}
	s.Now = s.Now.Add(2*time.Hour + time.Minute)
	s.Reload()
	uitest.WantText(t, v.Content(), "2 h ago")

	v.activity.show(admin.Activity{}, admin.Overview{Checked: s.Now, Damaged: make([]admin.Damage, 1)})
	uitest.WantText(t, v.Content(), "Corrupt data found")
}

// Progress is shown, and the result of a cancelled verification is dropped.
func TestVerifyCancelled(t *testing.T) {
	s := openActivity(t)
	c := s.View.activity.verify
	ended := false
	s.Env.Owner = screentest.FakeVerify{Owner: s.Env.Owner, Func: func(ctx context.Context, _ admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
		progress(25_000_000, 100_000_000)
		s.Drain() // display the progress
		uitest.WantText(t, s.View.Content(), "Verifying… 25 MB of 100 MB")
		if got := uitest.FindAll[*widget.ProgressBar](c.ProgressRow)[0].Value; got != 0.25 {
			t.Errorf("progress = %v, want 0.25", got)
		}
		test.Tap(uitest.FindButton(t, s.View.Content(), "Cancel"))
		<-ctx.Done()
		ended = true
		return admin.Verification{}, ctx.Err()
	}}
	test.Tap(c.Button)
	s.Drain()
	if !ended || c.Button.Disabled() {
		t.Error("verification was not cancelled")
	}
	uitest.WantText(t, s.View.Content(), "Verification cancelled.")
}

func TestIdleDeviceIsOnline(t *testing.T) {
	s := openActivity(t)
	s.Env.Keys = []admin.Key{{ID: "a", Name: "laptop", Waiting: 1}, {ID: "b", Name: "desktop", LastSeen: s.Env.Now()}, {ID: "c", Name: "unused"}}
	clients := s.View.activity.clients
	clients.show(nil)

	uitest.WantText(t, s.View.Content(), "laptop", "desktop", "2 online")
	uitest.WantNoText(t, clients.content, "No device")
	uitest.WantNoText(t, clients.content, "unused")
}

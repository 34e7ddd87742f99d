package ui

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
)

func openOverview(t *testing.T) *harness {
	t.Helper()
	s := newFixture(t)
	s.window.showScreen(s.window.overview)
	s.reload()
	return s
}

func TestOverviewBeginsEmpty(t *testing.T) {
	s := openOverview(t)
	wantText(t, s.window.overview.content(), "No data yet", "Connect a device",
		"No recent writes", "No device has connected", "No issues.")
	s.write("notes", "one")
	s.reload()
	wantNoText(t, s.window.overview.content(), "No data yet")
}

func TestOverviewActivity(t *testing.T) {
	s := openOverview(t)
	s.write("calendar", "one")
	for range 3 {
		s.write("notes", "one", "two")
	}
	q := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://127.0.0.1/v1/streams/notes/entries", http.NoBody)
	q.RemoteAddr = "127.0.0.1:40000"
	s.relay.ServeHTTP(httptest.NewRecorder(), q)
	s.reload()
	v := s.window.overview
	wantText(t, v.writes.content, "4 in the last hour")
	wantText(t, v.reads.content, "1 in the last hour")
	wantText(t, v.active.content, "notes 3 calendar 1")
	wantText(t, v.devices.content, "this machine read notes just now 4 1")
	wantText(t, v.content(), "7 in 2 streams", "1 online", "Not enough data yet.")

	test.Tap(v.active.rows[0].clickable)
	s.reload()
	if s.window.current.Load() != int32(s.window.screenIndex(s.window.streams)) {
		t.Error("the stream is not opened")
	}
	wantText(t, s.window.streams.detail.content, "notes")
}

func TestChartHover(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
	c := newTimeChart("Writes", "write", "writes", colorMuted)
	c.content.Resize(fyne.NewSize(2*gap+400, 200))
	start := time.Date(2026, 11, 30, 14, 0, 0, 0, time.Local)
	c.show([]time.Time{start, start.Add(time.Minute)}, []int{7, 1})
	wantText(t, c.content, "8 in the last hour, peak 7", "1 write this minute")
	for x, want := range map[float32]string{0: "7 writes at 14:00", 399: "1 write at 14:01", 400: "1 write at 14:01"} {
		c.bars.MouseMoved(&desktop.MouseEvent{PointEvent: fyne.PointEvent{Position: fyne.NewPos(x, 10)}})
		wantText(t, c.content, want)
	}
	c.bars.MouseOut()
	wantText(t, c.content, "this minute")
}

func TestManyDevices(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
	now := time.Now()
	l := newDeviceList(func() time.Time { return now })
	var devices []console.Device
	for i := range 30 {
		devices = append(devices, console.Device{
			Client: fmt.Sprintf("192.0.2.%d", i), Seen: now.Add(-time.Duration(i) * time.Minute), Action: console.ActionWait, Writes: i,
		})
	}
	l.show(devices)
	l.content.Resize(fyne.NewSize(700, 400))
	wantText(t, l.content, "192.0.2.7", "7 min ago", "waited for changes", "Show all 30")
	wantNoText(t, l.content, "192.0.2.8 ")
	wantText(t, l.summary, "2 online")
	test.Tap(l.more)
	wantText(t, l.content, "192.0.2.29", "Show fewer")
	l.show(devices[:1])
	wantNoText(t, l.content, "192.0.2.29")
	wantNoText(t, l.content, "Show")
}

// Reads send no change signal, so the overview polls. A new minute triggers a reload.
func TestOverviewPollsActivity(t *testing.T) {
	s := openOverview(t)
	s.write("notes", "one")
	s.window.overview.refreshTimes()
	s.drain()
	wantText(t, s.window.overview.writes.content, "1 in the last hour")
	<-s.window.reloadRequests // what the first look left
	s.now = s.now.Add(2 * time.Minute)
	s.window.overview.refreshTimes()
	select {
	case <-s.window.reloadRequests:
	default:
		t.Error("a new minute did not trigger a reload")
	}
}

package ui

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation/actions"
	"hearth/ui/internal/tray"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// troubled is a relay with extra problems.
type troubled struct {
	admin.Owner
	problems problem.List
}

func (r *troubled) Overview(ctx context.Context) (admin.Overview, error) {
	o, err := r.Owner.Overview(ctx)
	o.DiskFree, o.DiskSize = 0, 0 // the test's own disk may be low
	o.Problem = ""
	o.Problems = append(o.Problems, r.problems...)
	return o, err
}

// detail stands for a title with names.
func detail(k problem.Kind) string { return "Detail of " + string(k.Code) + "." }

// transcript collects text from any goroutine.
type transcript struct {
	mu   sync.Mutex
	text string
}

func (r *transcript) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.text += string(p)
	return len(p), nil
}

func (r *transcript) has(text string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Contains(r.text, text)
}

// trayHost records the tray's menu and icon.
type trayHost struct{ menu, icon string }

func (h *trayHost) SetSystemTrayIcon(icon fyne.Resource) { h.icon = icon.Name() }
func (*trayHost) SetSystemTrayWindow(fyne.Window)        {}

func (h *trayHost) SetSystemTrayMenu(m *fyne.Menu) {
	h.menu = ""
	for _, item := range m.Items {
		h.menu += item.Label + "\n"
	}
}

// relayOutput is what a relay with every problem has sent.
type relayOutput struct {
	log, channel    transcript
	metrics, report string
}

func runTroubledRelay(t *testing.T) *relayOutput {
	out := new(relayOutput)
	channel := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(&out.channel, r.Body)
		fmt.Fprint(w, `{"id":"a1","event":"message"}`)
	}))
	defer channel.Close()

	options := relay.Options{Logger: slog.New(slog.NewTextHandler(&out.log, nil)), LocalUsers: []string{"*"}} // or a Mac has a notice
	r, err := relay.Open(t.Context(), t.TempDir(), options)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Shutdown(t.Context())

	owner := new(troubled)
	owner.Owner = r.Owner()
	var lastSent string
	for _, k := range problem.Catalog {
		owner.problems = append(owner.problems, problem.New(k.Code, detail(k), ""))
		if k.On(problem.Channels) {
			lastSent = detail(k)
		}
	}
	r.SetOwner(owner)
	r.SetActionSettings(actions.Settings{Channels: map[string]actions.Channel{
		"phone": {Type: admin.ChannelNtfy, URL: channel.URL, Topic: "house", Problems: true},
	}})
	waittest.Eventually(t, time.Millisecond, "the last message", func() bool { return out.channel.has(lastSent) })

	key, err := owner.AddKey(t.Context(), admin.KeyRequest{Name: "laptop"})
	if err != nil {
		t.Fatal(err)
	}
	get := func(path string) string {
		req := httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+path, http.NoBody)
		req.RemoteAddr = "127.0.0.1:1"
		req.Header.Set("Authorization", "Bearer "+key.Secret)
		w := httptest.NewRecorder()
		r.ServeHTTP(w, req)
		return w.Body.String()
	}
	waittest.Eventually(t, time.Millisecond, "the report", func() bool {
		out.report = get(admin.DevicePath)
		return !strings.Contains(out.report, `"problems":[]`)
	})
	out.metrics = get("/metrics")
	return out
}

// Each kind of problem appears on the surfaces that it declares, on no others, and in the docs.
func TestProblemsReachTheirSurfaces(t *testing.T) {
	docs, err := os.ReadFile("../docs/reference/problems.md")
	if err != nil {
		t.Fatal(err)
	}
	out := runTroubledRelay(t)

	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	owner := &troubled{Owner: s.Env.Owner}
	s.Env.Owner = owner
	host := new(trayHost)
	desktop.tray = tray.New(host, tray.Actions{}, false)
	var notified transcript
	desktop.sendNotification = func(_ fyne.App, _, text string, _ func()) error {
		_, err := io.WriteString(&notified, text)
		return err
	}
	s.window.showScreen(s.window.overview)

	for _, k := range problem.Catalog {
		want := func(surface string, got, want bool) {
			if got != want {
				t.Errorf("%s in %s: got %t, want %t", k.Code, surface, got, want)
			}
		}
		needsOwner := k.Severity != admin.SeverityNotice
		want("the docs", strings.Contains(string(docs), docsRow(k)), true)

		title := detail(k)
		owner.problems = problem.List{problem.New(k.Code, title, "")}
		s.Reload()

		var status transcript
		list := s.window.facts.Problems()
		list.Print(&status)
		want("status", status.has(title), true)
		want("status --check", list.Check() != nil, needsOwner)

		gauge := fmt.Sprintf("hearth_problem{code=%q,severity=%q} 1", k.Code, k.Severity)
		want("the metrics", strings.Contains(out.metrics, gauge), !k.On(problem.StatusOnly))
		want("the log", out.log.has(title), true)
		want("the report", strings.Contains(out.report, k.Summary), k.On(problem.Devices))
		want("the report, in detail", strings.Contains(out.report, title), false)
		want("a linked computer", problem.OfReport(list.Report(), true).Has(k.Code), k.On(problem.Devices))
		want("a notification", notified.has(title), k.On(problem.Desktop))
		if k.Code != problem.DeviceSilent { // sent for each real device; see TestSilentComputerRaisesOneAlert
			want("a channel", out.channel.has(title), k.On(problem.Channels))
		}

		if k.Code == problem.MassChange { // a window shows those of its own folders
			title = "Laptop overwrote 1,000 files"
			s.Env.Folders = massChanged()
			s.Reload()
			s.Env.Folders = nil
		}
		want("Overview, once", strings.Count(uitest.VisibleText(s.window.content), title) == 1, true)
		want("the header", s.window.statusBar.state.Text != "Running normally", k.Code != problem.BackupDiskAway)
		want("the tray's menu", strings.Contains(host.menu, title), k.Code != problem.BackupDiskAway)
		want("the tray's icon", strings.Contains(host.icon, "attention"), needsOwner)
	}

	owner.problems = nil
	s.Reload()
	uitest.WantText(t, s.window.content, "Running normally")
}

// docsRow returns how a kind's row in the reference begins.
func docsRow(k problem.Kind) string {
	channel := map[problem.Surfaces]string{problem.Channels: "yes", problem.ChannelsLater: "later"}
	devices := map[problem.Surfaces]string{problem.Devices: "yes"}
	return fmt.Sprintf("| %#q | %s | %s | %s | %s |", k.Code, k.Title, k.Severity,
		cmp.Or(channel[k.Surfaces&(problem.Channels|problem.ChannelsLater)], "no"), cmp.Or(devices[k.Surfaces&problem.Devices], "no"))
}

func (r *troubled) AcceptIdentity(ctx context.Context) error {
	r.problems = nil
	return r.Owner.AcceptIdentity(ctx)
}

func (r *troubled) TakeOver(ctx context.Context, t admin.Takeover) ([]string, error) {
	if t.HoldOnly {
		r.problems = nil
	}
	return r.Owner.TakeOver(ctx, t)
}

func TestEndHold(t *testing.T) {
	h := screentest.New(t)
	hold := problem.New(problem.OnHold, "", "")
	h.Env.Owner = &troubled{Owner: h.Env.Owner, problems: problem.List{hold}}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Reload()

	uitest.TapText(t, s.window.content, "End hold…")
	s.Reload()
	uitest.WantText(t, s.window.content, hold.Title)

	s.TapDialog("End hold")
	s.Drain()
	s.Reload()
	if s.window.facts.Problems().Has(problem.OnHold) {
		t.Error("the problem has not ended")
	}
}

func TestAcceptChangedIdentity(t *testing.T) {
	h := screentest.New(t)
	changed := problem.New(problem.IdentityChanged, "", "")
	h.Env.Owner = &troubled{Owner: h.Env.Owner, problems: problem.List{changed}}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Reload()

	uitest.TapText(t, s.window.content, "Accept…")
	s.Reload()
	uitest.WantText(t, s.window.content, changed.Title, "Repair…")

	s.TapDialog("Accept new key")
	s.Drain()
	s.Reload()
	if s.window.facts.Problems().Has(problem.IdentityChanged) {
		t.Error("the problem has not ended")
	}
}

package automations

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/jobs"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// sharedOwner completes addresses as the program does for a shared relay at addr.
type sharedOwner struct {
	admin.Owner
	addr    string
	ruleErr error
}

func (o *sharedOwner) AddHook(ctx context.Context, spec admin.HookSpec) (admin.NewHook, error) {
	hook, err := o.Owner.AddHook(ctx, spec)
	hook.LocalURL = "http://" + o.addr + hook.URL
	hook.URL = "https://hearth-1a2b3c4d.local:2451" + hook.URL
	return hook, err
}

func (o *sharedOwner) ShareInfo(ctx context.Context) (admin.ShareInfo, error) {
	info, err := o.Owner.ShareInfo(ctx)
	info.PageURL = "http://" + o.addr + "/"
	return info, err
}

func (o *sharedOwner) PutRule(ctx context.Context, in admin.StreamRef, text string) (admin.Rule, error) {
	if o.ruleErr != nil && strings.Contains(text, "works again") { // the last rule
		return admin.Rule{}, o.ruleErr
	}
	return o.Owner.PutRule(ctx, in, text)
}

type jobFixture struct {
	*screentest.Fixture[*Screen]
	owner    *sharedOwner
	ntfy     string
	messages chan string
}

func newJobFixture(t *testing.T) *jobFixture {
	f := &jobFixture{Fixture: newFixture(t), messages: make(chan string, 10)}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f.Relay.SetShared(true)
	go f.Relay.Serve(l) // until the harness shuts the relay down
	f.owner = &sharedOwner{Owner: f.Env.Owner, addr: l.Addr().String()}
	f.Env.Owner = f.owner

	ntfy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		f.messages <- r.URL.Path + string(body)
		w.Write([]byte(`{"id":"a","event":"message"}`))
	}))
	t.Cleanup(ntfy.Close)
	f.ntfy = ntfy.URL
	f.Reload()
	return f
}

func (f *jobFixture) open() {
	uitest.TapText(f.T, f.View.body, "Watch a job…")
	f.Drain()
}

// tick taps a checkbox or a radio button of the dialog.
func (f *jobFixture) tick(label string) {
	f.T.Helper()
	for _, check := range uitest.FindAll[*widgets.Check](f.Dialog()) {
		if check.Text == label {
			test.Tap(check)
			return
		}
	}
	f.T.Fatalf("no checkbox %q", label)
}

func (f *jobFixture) addPhone(server string) {
	f.tick("Also alert my phone")
	uitest.FindAll[*widgets.Entry](f.Dialog())[1].SetText(server)
}

func (f *jobFixture) create(name string) {
	uitest.FindAll[*widgets.Entry](f.Dialog())[0].SetText(name)
	f.TapDialog("Create alert")
}

// commands copies each command of the dialog and closes it.
func (f *jobFixture) commands() (list []string) {
	for _, b := range uitest.FindAll[*widgets.Button](f.Dialog()) {
		if b.Text == "Copy" {
			test.Tap(b)
			list = append(list, fyne.CurrentApp().Clipboard().Content())
		}
	}
	f.TapDialog("Done")
	return list
}

// want checks the numbers of hooks, rules and channels.
func (f *jobFixture) want(counts [3]int) {
	f.T.Helper()
	hooks, hookErr := f.owner.ListHooks(f.T.Context())
	rules, ruleErr := f.owner.Rules(f.T.Context())
	if got := [3]int{len(hooks), len(rules), len(f.Actions.Saved.Channels)}; got != counts || hookErr != nil || ruleErr != nil {
		f.T.Errorf("hooks, rules and channels = %v (%v, %v), want %v", got, hookErr, ruleErr, counts)
	}
}

// cron runs a command as cron does, and returns its output.
func cron(t *testing.T, command string) (string, error) {
	t.Helper()
	needtest.Platform(t, "linux")
	needtest.Program(t, "curl")
	if strings.Contains(command, "%") {
		t.Errorf("cron ends %q at its percent sign", command)
	}
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "true; "+command)
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestJobCommands(t *testing.T) {
	f := newJobFixture(t)
	uitest.TapText(t, f.View.body, jobTitle)
	f.Drain()
	uitest.WantText(t, f.Dialog(), "after 26 hours")
	f.create("Nightly backup (NAS)")
	commands := f.commands()
	if len(commands) != 2 {
		t.Fatalf("commands = %q", commands)
	}
	for _, command := range commands {
		if out, err := cron(t, command); err != nil || out != "" {
			t.Errorf("%s: %v, output %q", command, err, out)
		}
	}
	otherPin := regexp.MustCompile(`sha256//\S+`).ReplaceAllString(commands[1], "sha256//"+strings.Repeat("A", 43)+"=")
	if out, _ := cron(t, otherPin); !strings.Contains(out, "curl: (90)") {
		t.Errorf("curl accepts another key: %q", out)
	}
	f.Reload()
	uitest.WantText(t, f.View.rules.detail.content, "Nightly backup (NAS) did not report")

	f.View.selectTab(tabHooks)
	f.Drain()
	uitest.WantText(t, f.View.body, "Last event: Nightly backup (NAS)")

	// A lost command is replaced by deleting the job and starting again.
	uitest.TapText(t, f.View.body, "Delete…")
	f.TapDialog("Delete hook")
	f.want([3]int{0, 0, 0})
	f.View.selectTab(tabRules)
	f.Drain()
	f.open()
	f.create("Nightly backup (NAS)")
	if out, err := cron(t, f.commands()[1]); err != nil {
		t.Errorf("new URL: %v, output %q", err, out)
	}
	if out, _ := cron(t, commands[0]); !strings.Contains(out, "404") {
		t.Errorf("old URL: %q, want 404", out)
	}
	f.want([3]int{1, 3, 0})
}

func TestJobCommandsOfAdministrator(t *testing.T) {
	f := newJobFixture(t)
	f.Env.Link = struct{ computer.Link }{}
	f.open()
	f.create("job")
	uitest.WantText(t, f.Dialog(), "while Hearth runs here", "On the relay or another Linux computer")
}

func TestJobThatNeverReports(t *testing.T) {
	for _, name := range []string{"Nightly backup (NAS)", `Büro, "Süd" {{1+1}} 100% $limit`} {
		t.Run(name, func(t *testing.T) {
			f := newJobFixture(t)
			channel := &admin.ChannelRequest{Type: admin.ChannelNtfy, URL: f.ntfy, Topic: "a"}
			if _, err := addJob(t.Context(), f.owner, jobs.Spec{Name: name, Limit: 100 * time.Millisecond}, channel); err != nil {
				t.Fatal(err)
			}
			var notices []admin.Notification
			f.WaitFor("the alert in the window and on the phone", func() bool {
				notices, _ = f.owner.Notifications(t.Context(), 0)
				return len(notices) > 0 && len(f.messages) > 0
			})
			if !strings.HasPrefix(notices[0].Text, name+" has not succeeded since ") {
				t.Errorf("got %+v", notices)
			}
		})
	}
}

func TestJobWithPhone(t *testing.T) {
	f := newJobFixture(t)
	f.open()
	f.addPhone(f.ntfy)
	f.TapDialog("Send test")
	uitest.WantText(t, f.Dialog(), "Test sent.")
	f.create("first")
	f.TapDialog("Done")
	if !f.Actions.Saved.Channels["phone"].Problems {
		t.Error("the new phone does not get Hearth's problems")
	}
	if topic := f.Actions.Saved.Channels["phone"].Topic; len(topic) != 23 || !strings.Contains(<-f.messages, topic) {
		t.Errorf("the test did not go to the saved topic %q", topic)
	}

	f.open()
	f.tick("Month")
	f.create("second")
	f.TapDialog("Done")
	f.want([3]int{2, 6, 1})
	for name, within := range map[string]string{"first": "26 hours", "second": "32 days"} {
		r, err := f.owner.Rule(t.Context(), admin.RuleRef{Space: "default", Name: name + " did not report"})
		if err != nil || !strings.Contains(r.Text, `"phone"`) {
			t.Errorf("rule %s = %s, %v; want the phone", name, r.Text, err)
		}
		f.View.edit(r)
		f.Drain()
		uitest.WantText(t, f.View.body, "No event for a time", within, "mismatches")

		// The form must keep the rule, or a later edit of the job would need --force.
		uitest.TapText(t, f.View.body, "Save")
		f.Drain()
		if _, err := f.owner.EditJob(t.Context(), admin.JobEdit{Name: name}); err != nil {
			t.Errorf("editing the job %s after the form: %v", name, err)
		}
	}
}

func TestJobIsNeverHalfCreated(t *testing.T) {
	f := newJobFixture(t)
	f.open()
	f.addPhone("no server")
	f.create("job")
	uitest.WantText(t, f.Dialog(), "The server must be a URL")
	uitest.FindAll[*widgets.Entry](f.Dialog())[1].SetText(f.ntfy)
	for name, want := range map[string]string{" ": "must not be empty", strings.Repeat("ü", 500): "too long"} {
		f.create(name)
		uitest.WantText(t, f.Dialog(), want)
	}
	f.owner.ruleErr = errors.New("the disk is full")
	f.create("job")
	uitest.WantText(t, f.Dialog(), "The disk is full.")
	f.TapDialog("Cancel")
	f.want([3]int{0, 0, 0})

	f.owner.ruleErr = nil
	f.open()
	f.create("job")
	f.TapDialog("Done")
	f.open()
	for name, want := range map[string]string{"job": "already exists", "JOB": "already exists"} {
		f.create(name)
		uitest.WantText(t, f.Dialog(), want)
	}
	f.want([3]int{1, 3, 0})
}

func TestFailedJobIsNotGreen(t *testing.T) {
	rule := admin.Rule{
		Name: "backup failed", On: true,
		Streams: []admin.RuleInStream{{Stream: "job-reports", Active: "active"}},
	}
	if label, color := ruleState(rule, time.Now()); label != "active" || color != theme.ColorNameWarning {
		t.Errorf("got %q in the color %s", label, color)
	}
}

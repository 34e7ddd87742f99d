// Package ntfyform implements the form that subscribes a phone to alerts through ntfy.
package ntfyform

import (
	"context"
	"crypto/rand"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	defaultServer = "https://ntfy.sh"

	// topicSymbols gives a topic 80 random bits, and is still few enough to type.
	topicSymbols = 16

	// maxErrorLen is in characters. It fits a certificate error with its fingerprint.
	maxErrorLen = 400
)

// Form shows a new random topic as text and as a QR code.
type Form struct {
	Content *fyne.Container
	Status  *widgets.Paragraph // the caller places it

	relayout func()
	server   *widgets.Entry
	topic    string
}

// NewForm returns a form that calls relayout when its status changes.
func NewForm(env *shell.Env, relayout func()) *Form {
	f := &Form{Status: widgets.NewMessage(theme.ColorNameError), relayout: relayout, server: widgets.NewEntry()}
	f.topic = "hearth-" + strings.ToLower(rand.Text()[:topicSymbols])
	code := widgets.NewQRCode()
	f.server.OnChanged = widgets.GuardArg(func(server string) { widgets.SetQRCode(code, subscriptionLink(server, f.topic)) })
	f.server.SetText(defaultServer)

	f.Content = widgets.HBoxGrow(style.Gap, 1, code, widgets.VBox(style.SmallGap,
		widgets.NewParagraph("Install the ntfy app. On Android, scan this code with the camera.\n"+
			"On an iPhone, tap + in the app and enter the topic and the server.", theme.ColorNameForeground),
		widgets.Field("Topic", widgets.Copyable(widgets.Mono(f.topic))),
		widgets.Field("Server", f.server),
		widgets.HBoxGrow(style.SmallGap, 0,
			widgets.SmallPrint("The server, and anyone who knows the topic, can read your alerts."),
			TestButton(env, f.ShowStatus, f.Request),
		),
	))
	return f
}

// ShowStatus displays the result of a test or of saving.
func (f *Form) ShowStatus(text string, color fyne.ThemeColorName) {
	f.Status.SetColored(text, color)
	f.Status.Show()
	f.relayout()
}

// subscriptionLink returns the link that makes ntfy for Android subscribe, or "" if server
// is no URL. An https link would open the browser instead.
func subscriptionLink(server, topic string) string {
	u, err := url.Parse(strings.TrimSpace(server))
	if err != nil || u.Host == "" {
		return ""
	}
	link := url.URL{Scheme: "ntfy", Host: u.Host, Path: topic}
	if u.Scheme == "http" {
		link.RawQuery = "secure=false"
	}
	return link.String()
}

// Request returns the form's channel, without a name. It also gets Hearth's own problems.
func (f *Form) Request() admin.ChannelRequest {
	return admin.ChannelRequest{Type: admin.ChannelNtfy, URL: f.server.Text, Topic: f.topic, Problems: true}
}

// Save adds a channel under the first free name of "phone", "phone 2" and so on.
func Save(ctx context.Context, settings admin.ActionSettings, r admin.ChannelRequest) (name string, err error) {
	resources, err := settings.Resources(ctx)
	if err != nil {
		return "", err
	}
	r.Name = "phone"
	taken := func(c admin.Channel) bool { return c.Name == r.Name }
	for n := 2; slices.ContainsFunc(resources.Channels, taken); n++ {
		r.Name = "phone " + strconv.Itoa(n)
	}
	return r.Name, settings.ChangeResources(ctx, admin.ResourceChange{PutChannel: &r})
}

// Add shows the form in a dialog, and calls onAdded with the name of the saved channel.
func Add(env *shell.Env, w fyne.Window, onAdded func(name string)) {
	dialog := widgets.NewPagedDialog(w, "Phone alerts", 700, env.Reload)
	page := widgets.Page()
	form := NewForm(env, func() { dialog.Show(page, nil) })

	var save *widgets.Button
	save = widgets.PrimaryButton("Save", func() {
		request := form.Request()
		save.Disable()
		env.RunAsync(func(ctx context.Context) (func(), error) {
			name, err := Save(ctx, env.Owner, request)
			return func() {
				dialog.Close()
				onAdded(name)
			}, err
		}, func(err error) {
			save.Enable()
			form.ShowStatus(format.Error(err), theme.ColorNameError)
		})
	})
	page.Objects = []fyne.CanvasObject{form.Content, form.Status, widgets.ButtonRow(widgets.NewButton("Cancel", dialog.Close), save)}
	if dialog.Open() {
		dialog.Show(page, nil)
	}
}

// TestButton returns a button that sends a test message to a channel of any type.
func TestButton(env *shell.Env, showStatus func(string, fyne.ThemeColorName), request func() admin.ChannelRequest) (button *widgets.Button) {
	button = widgets.NewButton("Send test", func() {
		r := request()
		button.Disable()
		showStatus("Sending…", style.ColorMuted)
		env.RunAsync(func(ctx context.Context) (func(), error) {
			return func() {
				button.Enable()
				showStatus("Test sent. Check your phone.", theme.ColorNameSuccess)
			}, env.Owner.TestChannel(ctx, r)
		}, func(err error) {
			button.Enable()
			showStatus(format.Shorten(wording.Sentence("not sent: "+format.ErrorClause(err)), maxErrorLen), theme.ColorNameError)
		})
	})
	return button
}

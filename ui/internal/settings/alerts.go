package settings

import (
	"context"
	"reflect"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ntfyform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// alertsPage is the Alerts tab. It lists and edits what rule actions may use.
type alertsPage struct {
	env       *shell.Env
	window    fyne.Window
	resources admin.Resources

	channels, addresses, secrets *fyne.Container
	content                      *fyne.Container
}

// newAlertsPage returns the tab. Its dialogs open in w.
func newAlertsPage(env *shell.Env, w fyne.Window) *alertsPage {
	t := &alertsPage{env: env, window: w, channels: widgets.VBox(0), addresses: widgets.VBox(0), secrets: widgets.VBox(0)}
	t.content = widgets.VBox(style.Gap,
		resourceSection("Channels", "Send alerts to your phone through ntfy or Gotify.", t.channels,
			widgets.NewButton("Phone alerts…", func() { ntfyform.Add(env, w, func(string) {}) }),
			widgets.NewButton("Other channel…", func() { t.editChannel(admin.Channel{Type: admin.ChannelNtfy}) })),
		resourceSection("Allowed addresses", "Rules can call "+env.RelayPlace()+" and your home network only at these addresses.", t.addresses,
			widgets.NewButton("Add address…", t.addAddress)),
		resourceSection("Secrets", "Tokens and passwords that rules can send. Only encrypted backups include them.", t.secrets,
			widgets.NewButton("Add secret…", func() { t.editSecret("") })),
	)
	return t
}

func resourceSection(title, hint string, rows fyne.CanvasObject, buttons ...fyne.CanvasObject) fyne.CanvasObject {
	return widgets.Card(widgets.VBox(0, resourceRow(widgets.VBox(3, widgets.Bold(title), widgets.NewParagraph(hint, style.ColorMuted)), buttons...), rows))
}

func resourceRow(text fyne.CanvasObject, buttons ...fyne.CanvasObject) fyne.CanvasObject {
	return widgets.Padded(container.NewBorder(nil, nil, nil, container.NewCenter(widgets.HBox(style.SmallGap, buttons...)), text), style.Gap, 10)
}

// load reads the resources off the UI thread and returns a function that displays them.
func (t *alertsPage) load(ctx context.Context) (func(), error) {
	resources, err := t.env.Owner.Resources(ctx)
	return func() { t.show(resources) }, err
}

func (t *alertsPage) show(r admin.Resources) {
	if reflect.DeepEqual(r, t.resources) {
		return
	}
	t.resources = r
	setRows(t.channels, r.Channels, t.channelRow)
	setRows(t.addresses, r.Addresses, func(address string) fyne.CanvasObject {
		return resourceRow(truncated(widgets.Mono(address)), t.removeButton(address, admin.ResourceChange{Disallow: address}))
	})

	// Rules cannot use the keys of buckets.
	secrets := slices.DeleteFunc(slices.Clone(r.Secrets), bucket.IsKeyName)
	setRows(t.secrets, secrets, func(name string) fyne.CanvasObject {
		return resourceRow(truncated(widgets.Mono("{{secret."+name+"}}")),
			widgets.NewButton("Replace…", func() { t.editSecret(name) }), t.removeButton(name, admin.ResourceChange{DeleteSecret: name}))
	})
	t.content.Refresh()
}

// setRows replaces the rows of a list.
func setRows[T any](list *fyne.Container, items []T, newRow func(T) fyne.CanvasObject) {
	list.Objects = nil
	for _, item := range items {
		list.Objects = append(list.Objects, widget.NewSeparator(), newRow(item))
	}
}

func truncated(l *widgets.Label) *widgets.Label {
	l.Truncate = true
	return l
}

func (t *alertsPage) channelRow(c admin.Channel) fyne.CanvasObject {
	text := widgets.VBox(3,
		truncated(widgets.NewLabel(c.Name, theme.ColorNameForeground)),
		truncated(widgets.Caption(widgets.OptionName(channelOptions, c.Type, c.Type)+" at "+c.URL)),
	)
	if c.Problems {
		text.Add(truncated(widgets.Caption("Also gets Hearth's own problems")))
	}
	status := statusLine{widgets.NewMessage(theme.ColorNameError), t.content.Refresh}
	if c.Warning != "" {
		status.text.SetOrHide(wording.Sentence(c.Warning))
	}
	text.Add(status.text)
	return resourceRow(text,
		ntfyform.TestButton(t.env, status.show, func() admin.ChannelRequest { return admin.ChannelRequest{Name: c.Name, Type: c.Type, URL: c.URL} }),
		widgets.NewButton("Edit…", func() { t.editChannel(c) }),
		t.removeButton(c.Name, admin.ResourceChange{DeleteChannel: c.Name}),
	)
}

func (t *alertsPage) removeButton(name string, change admin.ResourceChange) *widgets.Button {
	return widgets.NewButton("Remove…", func() {
		title := "Remove “" + format.ShortenMiddle(name, format.MaxTitleLen) + "”?"
		shell.Confirm(t.window, title, "Rules that use it will fail until you add it again.", "Remove", func() {
			t.apply(change, func() {}, func(err error) { widgets.ShowError(t.window, "Cannot change the setting", err) })
		})
	})
}

// apply saves a change in the background.
func (t *alertsPage) apply(change admin.ResourceChange, onSaved func(), onError func(error)) {
	t.env.RunAsync(func(ctx context.Context) (func(), error) {
		return func() {
			onSaved()
			t.env.Reload()
		}, t.env.Owner.ChangeResources(ctx, change)
	}, onError)
}

package ruleeditor

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ntfyform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var actionNames = []widgets.Option[string]{
	{Value: actionNotify, Name: "Notify me"},
	{Value: actionWebhook, Name: "Call a webhook"},
	{Value: actionPublish, Name: "Publish an event"},
}

// priorities lists the priorities 1 to 5 of an alert. The values are JSON.
var priorities = []widgets.Option[string]{
	{Value: `"min"`, Name: "Min"},
	{Value: `"low"`, Name: "Low"},
	{Value: "", Name: "Default"},
	{Value: `"high"`, Name: "High"},
	{Value: `"urgent"`, Name: "Urgent"},
}

const (
	eventTextHint   = "By default, what happened and when; a new rule with a limit gets {{ summary_with_values }}, which adds the value. "
	absenceTextHint = "By default, a sentence like “nightly job has not reported since Thu 03:00.”"
	endTextHint     = "The all-clear, such as “The door is closed again.”"
	activeHint      = "The action runs at the start and at the end. Where they differ, write {{ active ? 'on' : 'off' }}."
	urlHint         = "Unencrypted backups contain this URL. Write a secret part as {{secret.NAME}}."
)

// actionForm is the Then section of the rule form.
type actionForm struct {
	env        *shell.Env
	action     *action
	text       *textArea
	body       *textArea
	message    *textArea
	channels   []string // offered in channelRow
	channelRow *row
	testRow    *row
	test       *widgets.Button
	result     *widgets.Paragraph
}

func newActionForm(env *shell.Env, f *form, r *simpleRule, sendTest func()) *actionForm {
	a := &r.action
	v := &actionForm{env: env, action: a, test: widgets.NewButton("Send test", sendTest), result: widgets.NewMessage(style.ColorMuted)}
	param := func(kind, label, name string) *row {
		return f.add(label, "then.params."+name, func() bool { return a.kind == kind })
	}
	addChoice(f.section("Then", "", always), &a.kind, actionNames)

	param(actionNotify, "Title", "title").entry(&a.notify.Title, "The rule's name")
	v.text = param(actionNotify, "Text", "text").textArea(&a.notify.Text, "", 2)
	f.add("End title", placeEndTitle, r.notifiesTwice).entry(&a.endTitle, "The rule's name")
	f.add("End text", placeEndText, r.notifiesTwice).textArea(&a.endText, endTextHint, 2)
	v.channelRow = param(actionNotify, "Also send to", "channels")
	v.showChannels(nil)
	addChoice(param(actionNotify, "Priority", "priority"), &a.priority, priorityOptions(a.priority))

	url := param(actionWebhook, "URL", "url").entry(&a.webhook.URL, "http://homeassistant.local:8123/api/webhook/…")
	url.control.Add(widgets.SmallPrint(urlHint))
	var options []widgets.Option[string]
	for _, m := range methods {
		options = append(options, widgets.Option[string]{Value: m, Name: m})
	}
	method := param(actionWebhook, "Method", "method")
	addChoice(method, &a.webhook.Method, options)
	method.shorten()
	param(actionWebhook, "Headers", "headers").textArea(&a.headers, "One per line, such as Authorization: Bearer {{secret.token}}", 2)
	v.body = param(actionWebhook, "Body", "body").textArea(&a.body, "", 4)
	addRepeat(f, r)

	param(actionPublish, "New type", "event").entry(&a.publish.Event.Type, "Such as alarm.raised")
	v.message = param(actionPublish, "Message", "event.message").textArea(&a.publish.Event.Message, "", 2)
	param(actionPublish, "To stream", "stream").entry(&a.publish.Stream, "The rule's stream")

	f.add("", "", func() bool { return r.firesTwice() && a.kind != actionNotify }).control.Add(widgets.SmallPrint(activeHint))

	v.testRow = f.add("", "", func() bool { return a.kind == actionWebhook || a.kind == actionNotify && len(a.notify.Channels) > 0 })
	v.testRow.control.Objects = []fyne.CanvasObject{widgets.HBoxLeft(v.test), v.result}
	return v
}

// priorityOptions returns the priorities, of which one has the value current. A number or an
// expression thus stays as written.
func priorityOptions(current string) []widgets.Option[string] {
	options := slices.Clone(priorities)
	if current == "" {
		return options
	}

	text := strings.Trim(formatValue(jsontext.Value(current)), `"`)
	for i, o := range options {
		if strings.EqualFold(text, o.Name) || text == strconv.Itoa(i+1) {
			options[i].Value = current
			return options
		}
	}
	return append(options, widgets.Option[string]{Value: current, Name: format.Shorten(cmp.Or(text, current), format.MaxTitleLen)})
}

// showHints describes the defaults of the templates, with an event field as an example.
func (v *actionForm) showHints(t trigger, field string) {
	example := "{{" + rules.CELSelector(field) + "}}"
	fieldHint := "Insert event fields like " + example
	setHint(v.message, fieldHint)

	name := field[strings.LastIndexByte(field, '.')+1:]
	setHint(v.body, `Text or JSON, such as {"`+name+`": "`+example+`"}. By default, the run and its events.`)

	textHint := eventTextHint + fieldHint
	if t == triggerAbsence {
		textHint = absenceTextHint
	}
	setHint(v.text, textHint)
}

// setHint sets a placeholder. It redraws the field only if the placeholder has changed.
func setHint(e *textArea, hint string) {
	if e.PlaceHolder != hint {
		e.SetPlaceHolder(hint)
	}
}

func (v *actionForm) loadChannels() {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		r, err := v.env.Owner.Resources(ctx)
		return func() { v.showChannels(r.Channels) }, err
	}, func(error) {}) // the next reload tries again
}

// showChannels offers the given channels, and selected ones that no longer exist.
func (v *actionForm) showChannels(all []admin.Channel) {
	selected, box := &v.action.notify.Channels, v.channelRow.control
	names := slices.Clone(*selected)
	for _, c := range all {
		names = append(names, c.Name)
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(box.Objects) > 0 && slices.Equal(names, v.channels) {
		return
	}
	v.channels = names
	box.RemoveAll()
	for _, name := range names {
		check := widgets.NewCheck(format.ShortenMiddle(name, format.MaxTitleLen), func(bool) {
			*selected = toggle(*selected, name)
			v.channelRow.onEdit()
		})
		check.Checked = slices.Contains(*selected, name)
		box.Add(check)
	}
	box.Add(widgets.HBoxLeft(widgets.NewButton("Phone alerts…", v.addPhone)))
	v.channelRow.form.layOut()
}

// addPhone selects the channel that the user adds.
func (v *actionForm) addPhone() {
	ntfyform.Add(v.env, widgets.WindowOf(v.channelRow.content), func(name string) {
		if selected := &v.action.notify.Channels; !slices.Contains(*selected, name) {
			*selected = append(*selected, name)
		}
		v.channels = nil // a reload may already list it unticked
		v.loadChannels()
		v.channelRow.onEdit()
	})
}

// showResult displays the state of a test.
func (v *actionForm) showResult(text string, color fyne.ThemeColorName) {
	v.result.SetColored(text, color)
	v.result.Hidden = text == ""
	v.testRow.form.layOut()
	v.testRow.reveal()
}

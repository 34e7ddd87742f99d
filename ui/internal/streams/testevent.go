package streams

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxTestEvent limits the typed text of an event, in bytes.
const maxTestEvent = 64 << 10

// testEvent is the input of the "Send test event" dialog.
type testEvent struct{ eventType, fields string }

// encode returns the event as JSON, with its fields exactly as typed.
func (e testEvent) encode() (string, error) {
	eventType, fields := strings.TrimSpace(e.eventType), strings.TrimSpace(e.fields)
	switch {
	case eventType == "":
		return "", errors.New("enter an event type, such as door.opened")
	case len(eventType)+len(fields) > maxTestEvent:
		return "", fmt.Errorf("a test event is limited to %s bytes", format.Number(maxTestEvent))
	case fields == "":
		fields = "{}"
	case fields[0] != '{':
		return "", errors.New(`the fields must be a JSON object, such as {"door": "front"}`)
	}
	var names map[string]json.RawMessage
	if err := cmp.Or(input.CheckJSON([]byte(fields)), json.Unmarshal([]byte(fields), &names)); err != nil {
		return "", fmt.Errorf("invalid fields: %w", err)
	}
	if names["type"] != nil {
		return "", errors.New(`remove "type" from the fields, and enter it as the type`)
	}
	quoted, err := json.Marshal(eventType)
	if len(names) > 0 {
		quoted = append(quoted, ',')
	}
	return `{"type":` + string(quoted) + fields[1:], err
}

// sendTestEvent opens a dialog that publishes an event, by default to the selected stream.
func (v *Screen) sendTestEvent() {
	d := widgets.NewPagedDialog(widgets.WindowOf(v.body), "Send test event", dialogWidth, func() {})
	if !d.Open() {
		return
	}
	target := admin.StreamRef{Space: format.DefaultSpace, Name: "test"}
	if s := v.detail.stream; s.Kind == admin.KindEvents && s.Name != admin.RelayStream {
		target = s.StreamRef
	}
	stream, eventType, fields := widgets.NewEntry(), widgets.NewEntry(), widgets.NewEntry()
	stream.SetText(target.Name)
	eventType.SetText(v.lastTestEvent.eventType)
	fields.SetText(v.lastTestEvent.fields)
	fields.SetPlaceHolder(`Optional JSON, such as {"door": "front"}`)
	failure := widgets.NewMessage(theme.ColorNameError)

	var page fyne.CanvasObject
	var send *widgets.Button
	fail := func(err error) {
		send.Enable()
		failure.SetOrHide(wording.Sentence(refusal.Reason(cause.Of(err), format.Error(err))))
		d.Show(page, nil)
	}
	send = widgets.PrimaryButton("Send", func() {
		v.lastTestEvent = testEvent{eventType.Text, fields.Text}
		event, err := v.lastTestEvent.encode()
		if err != nil {
			fail(err)
			return
		}
		send.Disable()
		ref := admin.StreamRef{Space: target.Space, Name: strings.TrimSpace(stream.Text)}
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			position, err := v.env.Owner.PublishEvent(ctx, ref, event)
			return func() {
				d.Close()
				v.Open(ref, position) // a kept filter could hide the event
				v.env.Reload()
			}, err
		}, fail)
	})
	for _, e := range []*widgets.Entry{stream, eventType, fields} {
		e.OnSubmitted = widgets.GuardArg(func(string) {
			if !send.Disabled() {
				send.OnTapped() // Tapped would take the focus
			}
		})
	}
	page = widgets.Page(
		widgets.NewParagraph("This is a real event: it stays in the stream, and matching rules run. A new name creates a stream.", style.ColorMuted),
		widgets.Field("Stream", stream), widgets.Field("Type", eventType), widgets.Field("Fields", fields),
		failure, widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), send),
	)
	d.Show(page, eventType)
	eventType.TypedShortcut(&fyne.ShortcutSelectAll{})
}

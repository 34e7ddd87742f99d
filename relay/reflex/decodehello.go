package reflex

import (
	"fmt"

	"hearth/relay/protocol"
)

const (
	// maxFilterTypes limits the types in a filter. It equals the limit on schemas per
	// space.
	maxFilterTypes = 1000

	// maxKey limits a key, in bytes. Valid keys are much shorter.
	maxKey = 1 << 10
)

// DecodeHello decodes a subscriber's first frame. It modifies body and returns errors as
// a *Rejection.
func DecodeHello(body []byte) (Hello, error) {
	d, err := newDecoder(body)
	if err != nil {
		return Hello{}, err
	}
	if !d.expectObject() {
		return Hello{}, d.rejection()
	}
	h := Hello{Type: helloType}
	hasProtocol := false
	d.Open()
	for d.More() {
		switch name := d.Name(); string(name) {
		case "type":
			d.literal("type", helloType)
		case "protocol":
			hasProtocol = true
			h.Protocol, _ = d.str(maxKey, "protocol")
		case "resume_after_seq":
			h.ResumeAfterSeq = new(d.unsigned("resume_after_seq"))
		case "types":
			d.enter("types", 0)
			h.Types = d.filter()
			d.leave()
		case "from_head":
			h.FromHead = d.boolean("from_head")
		case "key":
			h.Key = d.optionalString("key", maxKey)
		case "resume_cursor":
			h.ResumeCursor = d.cursor("resume_cursor")
		default:
			d.unknown(name)
		}
	}
	if !hasProtocol {
		d.missing("protocol")
	}
	if h.FromHead && h.ResumeAfterSeq != nil && *h.ResumeAfterSeq > 0 {
		d.fail(badValue, "cannot be combined with resume_after_seq", "from_head")
	}
	if err := d.rejection(); err != nil {
		return Hello{}, err
	}
	if h.Protocol != Protocol {
		return Hello{}, &Rejection{
			Type:    UnsupportedProtocol,
			Message: fmt.Sprintf("this relay supports %s, not %.80q", Protocol, h.Protocol),
		}
	}
	return h, nil
}

// filter reads a list of event types. It returns nil for null, which means all types.
func (d *decoder) filter() *[]string {
	switch d.Peek() {
	case 'n':
		d.Value()
		return nil
	case '[':
	default:
		d.Value()
		d.fail(badList, "must be a list or null")
		return nil
	}
	list := []string{}
	d.Open()
	for d.More() {
		if len(list) == maxFilterTypes {
			d.fail(tooManyItems, fmt.Sprintf("must list at most %d types", maxFilterTypes))
			d.SkipRest()
			break
		}
		d.enter("", len(list))
		name, ok := d.str(len(d.Text))
		if ok {
			d.checkTypeName(name)
		}
		list = append(list, name)
		d.leave()
	}
	return &list
}

// cursor reads a cursor in canonical form, or null.
func (d *decoder) cursor(name string) string {
	text := d.optionalString(name, maxKey)
	if text != "" {
		if _, err := protocol.ParseCursor(text); err != nil {
			d.fail(badValue, err.Error(), name)
		}
	}
	return text
}

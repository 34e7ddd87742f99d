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
	r, err := newDecoder(body)
	if err != nil {
		return Hello{}, err
	}
	if !r.expectObject() {
		return Hello{}, r.rejection()
	}
	h := Hello{Type: helloType}
	hasProtocol := false
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "type":
			r.literal("type", helloType)
		case "protocol":
			hasProtocol = true
			h.Protocol, _ = r.str(maxKey, "protocol")
		case "resume_after_seq":
			h.ResumeAfterSeq = new(r.unsigned("resume_after_seq"))
		case "types":
			r.enter("types", 0)
			h.Types = r.filter()
			r.leave()
		case "from_head":
			h.FromHead = r.boolean("from_head")
		case "key":
			h.Key = r.optionalString("key", maxKey)
		case "resume_cursor":
			h.ResumeCursor = r.cursor("resume_cursor")
		default:
			r.unknown(name)
		}
	}
	if !hasProtocol {
		r.missing("protocol")
	}
	if h.FromHead && h.ResumeAfterSeq != nil && *h.ResumeAfterSeq > 0 {
		r.fail(badValue, "cannot be combined with resume_after_seq", "from_head")
	}
	if err := r.rejection(); err != nil {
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
func (r *decoder) filter() *[]string {
	switch r.Peek() {
	case 'n':
		r.Value()
		return nil
	case '[':
	default:
		r.Value()
		r.fail(badList, "must be a list or null")
		return nil
	}
	list := []string{}
	r.Open()
	for r.More() {
		if len(list) == maxFilterTypes {
			r.fail(tooManyItems, fmt.Sprintf("must list at most %d types", maxFilterTypes))
			r.SkipRest()
			break
		}
		r.enter("", len(list))
		name, ok := r.str(len(r.Text))
		if ok {
			r.checkTypeName(name)
		}
		list = append(list, name)
		r.leave()
	}
	return &list
}

// optionalString reads a string of at most limit bytes. It returns "" for null.
func (r *decoder) optionalString(name string, limit int) string {
	if r.Peek() == 'n' {
		r.Value()
		return ""
	}
	text, _ := r.str(limit, name)
	return text
}

// cursor reads a cursor in canonical form, or null.
func (r *decoder) cursor(name string) string {
	text := r.optionalString(name, maxKey)
	if text != "" {
		if _, err := protocol.ParseCursor(text); err != nil {
			r.fail(badValue, err.Error(), name)
		}
	}
	return text
}

package automation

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
	d.fields(
		optionalField("type", func(d *decoder, name string) { d.literal(name, helloType) }),
		requiredField("protocol", func(d *decoder, name string) { h.Protocol, _ = d.str(maxKey, name) }),
		optionalField("resume_after_seq", func(d *decoder, name string) { h.ResumeAfterSeq = new(d.unsigned(name)) }),
		optionalField("types", func(d *decoder, name string) {
			d.enter(name, 0)
			h.Types = d.filter()
			d.leave()
		}),
		optionalField("from_head", func(d *decoder, name string) { h.FromHead = d.boolean(name) }),
		optionalField("key", func(d *decoder, name string) { h.Key = d.optionalString(name, maxKey) }),
		optionalField("resume_cursor", func(d *decoder, name string) { h.ResumeCursor = d.cursor(name) }),
	)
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
	if d.null() {
		return nil
	}
	list := []string{}
	d.list("a list or null", maxFilterTypes, "types", func(i int) {
		d.enter("", i)
		name, ok := d.str(len(d.Text))
		if ok {
			d.checkTypeName(name)
		}
		list = append(list, name)
		d.leave()
	})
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

package jsonscan

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"
	"testing"
)

// BenchmarkCompact compares the scanner with jsontext on a list of 100 events. Both check the
// syntax and the depth, find each event's type and remove its white space.
func BenchmarkCompact(b *testing.B) {
	const event = `{"type":"power","device":"washer","time":"2027-01-05T09:00:00Z","energy":{"total":512.25,"power":1830,"voltage":231},"on":true}`
	spaced := strings.NewReplacer(`":`, `": `, `,"`, `, "`).Replace(event)
	for _, form := range []struct{ name, event string }{{"compact", event}, {"spaced", spaced}} {
		list := "[" + strings.Repeat(form.event+",", 99) + form.event + "]"
		for _, with := range []struct {
			name    string
			compact func(*jsontext.Decoder, []byte) (last, kind []byte)
		}{{"jsonscan", compactByScanner}, {"jsontext", compactByTokens}} {
			b.Run(form.name+"/"+with.name, func(b *testing.B) {
				b.ReportAllocs()
				d := new(jsontext.Decoder)
				body := make([]byte, len(list))
				for b.Loop() {
					copy(body, list)
					d.Reset(bytes.NewBuffer(body))
					if last, kind := with.compact(d, body); string(last) != event || string(kind) != `"power"` {
						b.Fatalf("got %s of type %s", last, kind)
					}
				}
				b.ReportMetric(float64(100*b.N)/b.Elapsed().Seconds(), "events/s")
			})
		}
	}
}

func compactByScanner(d *jsontext.Decoder, body []byte) (last, kind []byte) {
	if _, err := d.ReadValue(); err != nil {
		return nil, nil
	}

	s := Scanner{Text: body}
	for s.Open(); s.More(); {
		last, kind, _ = s.CompactEvent()
	}
	return last, kind
}

// compactByTokens needs no separate pass for the syntax.
func compactByTokens(d *jsontext.Decoder, body []byte) (last, kind []byte) {
	var start int64
	for {
		token, err := d.ReadToken()
		depth := d.StackDepth()
		if err != nil || depth > MaxDepth {
			return last, kind
		}

		_, read := d.StackIndex(depth)
		isName := depth == 2 && read%2 == 1
		switch {
		case isName && token.String() == "type":
			value, _ := d.ReadValue()
			kind = append(kind[:0], value...)
		case depth == 2 && token.Kind() == '{':
			start = d.InputOffset() - 1
		case depth == 1 && token.Kind() == '}':
			value := jsontext.Value(body[start:d.InputOffset()])
			value.Compact()
			last = value
		}
	}
}

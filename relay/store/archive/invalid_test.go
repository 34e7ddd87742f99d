package archive_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// oneEntryStream returns a valid stream and its only segment.
func oneEntryStream() (store.Stream, store.Segment) {
	s := store.Stream{Space: "default", Name: "notes", Head: 1, Bytes: 3, CreatedAt: time.UnixMilli(5), WrittenAt: time.UnixMilli(6)}
	s.Link = protocol.NewChain(0, protocol.Genesis(s.Identity)).Next(0, []byte("one"))
	e := protocol.Entry{Seq: 1, Link: s.Link, Data: []byte("one"), EndsBatch: true}
	return s, store.Segment{First: 1, Count: 1, Bytes: 3, WrittenAt: time.UnixMilli(6), Wire: e.Append(nil)}
}

// Invalid content is rejected despite a correct checksum, and the error points at the
// offending record.
func TestInvalidStreams(t *testing.T) {
	distant := time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		forge func(s *store.Stream, r *store.Segment)
		at    string // kind of the rejected record
	}{
		"path in name":         {func(s *store.Stream, _ *store.Segment) { s.Name = "../notes" }, "S"},
		"newline in name":      {func(s *store.Stream, _ *store.Segment) { s.Name = "notes\n" }, "S"},
		"long name":            {func(s *store.Stream, _ *store.Segment) { s.Name = strings.Repeat("n", 65) }, "S"},
		"empty name":           {func(s *store.Stream, _ *store.Segment) { s.Name = "" }, "S"},
		"invalid space":        {func(s *store.Stream, _ *store.Segment) { s.Space = "De fault" }, "S"},
		"unknown kind":         {func(s *store.Stream, _ *store.Segment) { s.Kind = 7 }, "S"},
		"no entries":           {func(s *store.Stream, _ *store.Segment) { s.Head = 0 }, "S"},
		"created before 1970":  {func(s *store.Stream, _ *store.Segment) { s.CreatedAt = time.UnixMilli(-1) }, "S"},
		"segment after 9999":   {func(_ *store.Stream, r *store.Segment) { r.WrittenAt = distant }, "R"},
		"segment before 1970":  {func(_ *store.Stream, r *store.Segment) { r.WrittenAt = time.UnixMilli(-1) }, "R"},
		"writer not UTF-8":     {func(_ *store.Stream, r *store.Segment) { r.Writer = "\xff" }, "R"},
		"empty segment":        {func(_ *store.Stream, r *store.Segment) { r.Count, r.Wire = 0, nil }, "R"},
		"negative entry count": {func(_ *store.Stream, r *store.Segment) { r.Count = -1 }, "R"},
		"huge entry count":     {func(_ *store.Stream, r *store.Segment) { r.Count = 1 << 62 }, "R"},
		"huge byte count":      {func(_ *store.Stream, r *store.Segment) { r.Bytes = 1 << 62 }, "R"},
		"wrong first position": {func(_ *store.Stream, r *store.Segment) { r.First = 2 }, "R"},
		"trailing data":        {func(_ *store.Stream, r *store.Segment) { r.Wire = append(r.Wire, 0) }, "R"},
		"wrong identity":       {func(s *store.Stream, _ *store.Segment) { s.Identity[0]++ }, "R"},
		"wrong head":           {func(s *store.Stream, _ *store.Segment) { s.Head = 2 }, "E"},
		"wrong epoch":          {func(s *store.Stream, _ *store.Segment) { s.Epoch = 1 }, "E"},
		"wrong byte count":     {func(s *store.Stream, _ *store.Segment) { s.Bytes = 4 }, "E"},
		"wrong link":           {func(s *store.Stream, _ *store.Segment) { s.Link[0]++ }, "E"},
	} {
		t.Run(name, func(t *testing.T) {
			s, r := oneEntryStream()
			test.forge(&s, &r)
			var out bytes.Buffer
			w, err := archive.NewWriter(&out, archive.Manifest{})
			if err = errors.Join(err, w.Stream(s), w.Segment(r), w.Close()); err != nil {
				t.Fatal(err)
			}
			_, err = read(bytes.NewReader(out.Bytes()))
			corruption, ok := errors.AsType[*archive.CorruptError](err)
			if !ok {
				t.Fatalf("got %v, want a *CorruptError", err)
			}
			if at := string(out.Bytes()[corruption.Offset]); at != test.at {
				t.Errorf("rejected record %q, want %q: %v", at, test.at, err)
			}
		})
	}
}

// Envelopes are validated on import because clients receive them verbatim.
func TestInvalidEvents(t *testing.T) {
	forge := func(data string, epoch uint32) error {
		s := store.Stream{
			Space: "default", Name: "orders", Kind: store.Events, Head: 1, Epoch: epoch, Bytes: uint64(len(data)),
			CreatedAt: time.UnixMilli(5), WrittenAt: time.UnixMilli(6),
		}
		s.Link = protocol.NewChain(0, protocol.Genesis(s.Identity)).Next(epoch, []byte(data))
		e := protocol.Entry{Seq: 1, Epoch: epoch, Link: s.Link, Data: []byte(data), EndsBatch: true}
		r := store.Segment{First: 1, Count: 1, Bytes: len(data), WrittenAt: time.UnixMilli(6), Wire: e.Append(nil)}
		var out bytes.Buffer
		w, err := archive.NewWriter(&out, archive.Manifest{})
		if err = errors.Join(err, w.Stream(s), w.Segment(r), w.Close()); err != nil {
			t.Fatal(err)
		}
		_, err = read(&out)
		return err
	}
	good := string(event("orders", 1, "1", time.UnixMilli(6), `{"type":"said"}`))
	if err := forge(good, 0); err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string]string{
		"not JSON":             "hello",
		"not an envelope":      "{}",
		"wrong position":       strings.Replace(good, `"seq":1`, `"seq":2`, 1),
		"wrong stream":         strings.Replace(good, `"orders"`, `"order"`, 1),
		"empty ID":             strings.Replace(good, `"id":"1"`, `"id":""`, 1),
		"long ID":              strings.Replace(good, `"id":"1"`, `"id":"`+strings.Repeat("1", 257)+`"`, 1),
		"NUL in ID":            strings.Replace(good, `"id":"1"`, `"id":"\u0000"`, 1),
		"empty correlation ID": strings.Replace(good, `"correlation_id":"1"`, `"correlation_id":""`, 1),
		"malformed event":      strings.Replace(good, `{"type":"said"}`, `{"type":"said","a":}`, 1),
		"whitespace in event":  strings.Replace(good, `{"type":"said"}`, `{"type":"said", "a":1}`, 1),
		"duplicate key":        strings.Replace(good, `{"type":"said"}`, `{"type":"said","a":1,"a":2}`, 1),
		"extra member":         strings.Replace(good, `{"type":"said"}`, `{"type":"said"},"more":{}`, 1),
		"invalid UTF-8":        strings.Replace(good, `said`, "\xff", 1),
		"actor not an object":  strings.Replace(good, `{"kind":"user","id":"local"}`, `"local"`, 1),
		"whitespace in actor":  strings.Replace(good, `{"kind":"user",`, `{"kind": "user",`, 1),
		"newline in causation": strings.Replace(good, `"causation":null`, `"causation":{`+"\n"+`}`, 1),
	} {
		if err := forge(data, 0); err == nil {
			t.Errorf("%s: accepted %s, want error", name, data)
		}
	}
	if err := forge(good, 1); err == nil {
		t.Error("event with nonzero epoch: accepted, want error")
	}
}

func TestInvalidTypesAndCommands(t *testing.T) {
	typ := store.Type{Space: "default", Name: "said", Schema: []byte("{}"), ChangedAt: time.UnixMilli(5)}
	command := store.SavedResult{At: time.UnixMilli(5), Result: []byte(`{"outcome":{}}`)}
	s, r := oneEntryStream()
	for name, write := range map[string]func(w *archive.Writer, typ store.Type, c store.SavedResult) error{
		"invalid space": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			typ.Space = "A"
			return w.Type(typ)
		},
		"empty name": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error { typ.Name = ""; return w.Type(typ) },
		"long name": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			typ.Name = strings.Repeat("n", store.MaxTypeName+1)
			return w.Type(typ)
		},
		"newline in name": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			typ.Name = "a\nb"
			return w.Type(typ)
		},
		"invalid schema": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			typ.Schema = []byte("{")
			return w.Type(typ)
		},
		"duplicate type": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			return errors.Join(w.Type(typ), w.Type(typ))
		},
		"type after stream": func(w *archive.Writer, typ store.Type, _ store.SavedResult) error {
			return errors.Join(w.Stream(s), w.Segment(r), w.Type(typ))
		},
		"result not an object": func(w *archive.Writer, _ store.Type, c store.SavedResult) error {
			c.Result = []byte("1")
			return w.Command(c)
		},
		"no result": func(w *archive.Writer, _ store.Type, c store.SavedResult) error { c.Result = nil; return w.Command(c) },
		"long result": func(w *archive.Writer, _ store.Type, c store.SavedResult) error {
			c.Result = []byte(`{"outcome":"` + strings.Repeat("x", store.MaxResult) + `"}`)
			return w.Command(c)
		},
		"command before 1970": func(w *archive.Writer, _ store.Type, c store.SavedResult) error {
			c.At = time.UnixMilli(-1)
			return w.Command(c)
		},
		"command after stream": func(w *archive.Writer, _ store.Type, c store.SavedResult) error {
			return errors.Join(w.Stream(s), w.Segment(r), w.Command(c))
		},
	} {
		var out bytes.Buffer
		w, err := archive.NewWriter(&out, archive.Manifest{})
		if err = errors.Join(err, write(w, typ, command), w.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := read(&out); err == nil {
			t.Errorf("%s: accepted, want error", name)
		}
	}
}

func TestOutOfOrder(t *testing.T) {
	s, r := oneEntryStream()
	for name, write := range map[string]func(w *archive.Writer) error{
		"segment without stream":  func(w *archive.Writer) error { return w.Segment(r) },
		"stream without segments": func(w *archive.Writer) error { return w.Stream(s) },
		"duplicate segment":       func(w *archive.Writer) error { return errors.Join(w.Stream(s), w.Segment(r), w.Segment(r)) },
		"duplicate stream": func(w *archive.Writer) error {
			return errors.Join(w.Stream(s), w.Segment(r), w.Stream(s), w.Segment(r))
		},
		"file after stream": func(w *archive.Writer) error {
			return errors.Join(w.Stream(s), w.Segment(r), w.File(archive.File{Name: "identity.pem"}))
		},
	} {
		var out bytes.Buffer
		w, err := archive.NewWriter(&out, archive.Manifest{})
		if err = errors.Join(err, write(w), w.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := read(bytes.NewReader(out.Bytes())); err == nil {
			t.Errorf("%s: accepted, want error", name)
		}
	}
	var out bytes.Buffer
	w, err := archive.NewWriter(&out, archive.Manifest{})
	if err = errors.Join(err, w.Stream(s), w.Segment(r), w.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := read(&out); err != nil {
		t.Errorf("valid archive: %v", err)
	}
}

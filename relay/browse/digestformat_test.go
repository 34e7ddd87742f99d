package browse

import (
	"reflect"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/relay/admin"
	"hearth/relay/store"
)

// fullDigest returns a digest in which no field is zero.
func fullDigest() *Digest {
	d := &Digest{
		multiplier: 3, lacksRanges: true, resultBytes: 4, table: []byte("table"),
		ranges: []numberRange{{name: "\xffc", low: decimal{-1, []byte("1.5"), -7}, high: decimal{1, []byte("25"), 1 << 31}}},
		types:  []typeCount{{quoted: `"door"`, count: 5, newest: 6, size: 7}},
		oldest: time.Date(1969, 1, 2, 3, 4, 5, 6, time.UTC), newest: time.Date(12000, 1, 2, 3, 4, 5, 6, time.UTC),
	}
	d.trigrams[len(d.trigrams)-1] = 1<<63 | 1
	d.hasByte[255] = true
	return d
}

// wantNoZeroField fails if v, or a field or slice element at any depth, is zero.
func wantNoZeroField(t *testing.T, path string, v reflect.Value) {
	t.Helper()
	switch {
	case v.IsZero():
		t.Errorf("%s is zero: set it in fullDigest, and store it in encodedDigest", path)
	case v.Kind() == reflect.Struct && v.Type() != reflect.TypeFor[time.Time]():
		for field, value := range v.Fields() {
			wantNoZeroField(t, path+"."+field.Name, value)
		}
	case v.Kind() == reflect.Slice:
		wantNoZeroField(t, path+"[0]", v.Index(0))
	}
}

func wantRoundTrip(t *testing.T, d *Digest) {
	t.Helper()
	data, err := cbor.Marshal(d)
	if err != nil {
		t.Fatal(err)
	}

	var got *Digest
	if err := cbor.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	clear(data)
	if !reflect.DeepEqual(got, d) {
		t.Errorf("got  %+v\nwant %+v", got, d)
	}
}

func TestDigestFormatKeepsEveryField(t *testing.T) {
	d := fullDigest()
	wantNoZeroField(t, "Digest", reflect.ValueOf(*d))
	wantRoundTrip(t, d)
}

func TestDigestFormatKeepsBuiltDigests(t *testing.T) {
	for _, test := range searchTests {
		wantRoundTrip(t, digestOf(test.record))
	}
}

func FuzzDigestFormat(f *testing.F) {
	builder := NewDigestBuilder(store.Entries, 1)
	builder.Add(&store.Record{Seq: 1, Data: []byte(`{"c":21.5}`)})
	for _, d := range []*Digest{fullDigest(), builder.Digest()} {
		data, err := d.MarshalCBOR()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		d := new(Digest)
		if d.UnmarshalCBOR(data) != nil {
			return
		}
		wantRoundTrip(t, d)

		c, err := NewCollector(admin.Stream{}, admin.ScanQuery{Search: "c>21"})
		if err != nil {
			t.Fatal(err)
		}
		c.mayMatchIn(d)
	})
}

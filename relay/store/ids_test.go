package store

import (
	"math"
	"testing"

	"pgregory.net/rapid"
)

// Only the canonical form of a generated ID is parsed.
func TestParseGeneratedID(t *testing.T) {
	mark := Mark{0, 1, 2, 0xa, 0xb, 0xff}
	for id, want := range map[string]uint64{
		"evt_0001020a0bff_1":                    1,
		"evt_0001020a0bff_18446744073709551615": math.MaxUint64,
		"evt_0001020a0bff_18446744073709551616": 0,
		"evt_0001020a0bff_0":                    0,
		"evt_0001020a0bff_01":                   0,
		"evt_0001020a0bff_+1":                   0,
		"evt_0001020a0bff_":                     0,
		"evt_0001020a0bff":                      0,
		"evt_0001020a0bff-1":                    0,
		"evt_0001020A0BFF_1":                    0,
		"evt_0001020a0bf_1":                     0,
		"evt_0001020a0bfg_1":                    0,
		"EVT_0001020a0bff_1":                    0,
		"evt_0001020a0bff_1x":                   0,
		"order-7":                               0,
		"":                                      0,
	} {
		seq, m, ok := ParseGeneratedID(id)
		if ok != (want > 0) || ok && (seq != want || m != mark) {
			t.Errorf("ParseGeneratedID(%q) = %d, %x, %v", id, seq, m, ok)
		}
		if EncodesPosition(id, 1) != (want == 1) {
			t.Errorf("wrong result for EncodesPosition(%q, 1)", id)
		}
	}
	rapid.Check(t, func(rt *rapid.T) {
		m := Mark(rapid.SliceOfN(rapid.Byte(), 6, 6).Draw(rt, "mark"))
		seq := rapid.Uint64Min(1).Draw(rt, "seq")
		id := string(m.AppendID(nil, seq))
		if at, of, ok := ParseGeneratedID(id); at != seq || of != m || !ok || !ValidID(id) {
			rt.Fatalf("ParseGeneratedID(%q) = %d, %x, %v, want the original values", id, at, of, ok)
		}
	})
}

package adminhttp

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"hearth/relay/admin"
)

func TestPackedScan(t *testing.T) {
	want := admin.ScanResult{Identity: "id", Head: 1 << 37, Last: 300, Skipped: 200, Matches: []admin.ScanMatch{
		{Position: 1, WrittenAt: time.UnixMilli(1798603335123).UTC(), Link: "ab", EndsBatch: true, Size: 900, Data: []byte("start")},
		{Position: 2, WrittenAt: time.UnixMilli(-1).UTC(), Epoch: 1<<32 - 1, Writer: "key", Data: []byte{}},
	}}
	body := packScan(nil, want)
	if got, err := unpackScan(body); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}

	invalid := [][]byte{slices.Concat(body, []byte{0}), {0, 1, 1, 0, 0xff, 0xff, 0xff, 0xff, 0x7f}}
	for n := range body {
		invalid = append(invalid, body[:n])
	}
	for _, body := range invalid {
		if _, err := unpackScan(body); err == nil {
			t.Errorf("accepted %x", body)
		}
	}
}

// An accepted result survives a round trip.
func FuzzUnpackScan(f *testing.F) {
	match := admin.ScanMatch{Position: 300, Epoch: 2, Link: "ab", EndsBatch: true, Writer: "key", Size: 900, Data: []byte("start")}
	f.Add(packScan(nil, admin.ScanResult{Identity: "id", Head: 1 << 37, Last: 300, Matches: []admin.ScanMatch{match, {}}}))
	f.Fuzz(func(t *testing.T, body []byte) {
		want, err := unpackScan(body)
		if err != nil {
			return
		}

		got, err := unpackScan(packScan(nil, want))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("round trip changed %+v to %+v, %v", want, got, err)
		}
	})
}

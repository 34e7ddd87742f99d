package sender

import (
	"fmt"
	"strings"
	"testing"
)

func TestFields(t *testing.T) {
	for _, test := range []struct {
		path, values string
		want         int
	}{
		{"room", "hall attic", 2},
		{"data.id", "181 42 9 181", 3},
		{"data.deviceId", "a b a", 2},
		{"device.friendlyName", "a b", 2},
		{"host", "10.0.0.1 10.0.0.2 10.0.0.1", 2},
		{"source", "attic hall", 2},
		{"room", "hall hall", 0},
		{"id", "1 2 3", 0},
		{"name", "a b c d e f g h i j", 0},
		{"window", "tilted OPEN tilted", 0},
		{"door", "true false true", 0},
		{"sensor", "20.5 21", 0},
		{"data.mode", "a b a", 0},
		{"data.params.switch:0.source", "button timer button", 0},
		{"data.Wifi.Channel", "1 1 6", 0},
		{"valid", "a b a", 0},
		{"content_type", "a b a", 0},
	} {
		var s Sample
		for value := range strings.FieldsSeq(test.values) {
			s.Add(test.path, value)
		}

		got := 0
		for _, f := range s.Fields() {
			got = f.Senders
		}
		if got != test.want {
			t.Errorf("%s with %s names %d senders, want %d", test.path, test.values, got, test.want)
		}
	}
}

// A radio receiver also hears the tyres of passing cars.
func TestSampleIsBounded(t *testing.T) {
	var s Sample
	for i := range 10 * maxValues {
		s.Add("id", "181")
		s.Add("id", fmt.Sprint(i))
		s.Add(fmt.Sprintf("f%d.id", i), "a")
	}
	if got := s.Fields(); len(got) != 1 || got[0].Senders != maxValues || len(s.fields) != maxFields {
		t.Errorf("got %v of %d fields", got, len(s.fields))
	}
}

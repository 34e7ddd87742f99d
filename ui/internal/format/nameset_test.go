package format

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func TestNameSet(t *testing.T) {
	for _, test := range []struct {
		length      int
		names, want string
	}{
		{20, "door.opened|door.closed", "door.opened|door.closed"},
		{21, "zigbee2mqtt/Hall lamp|zigbee2mqtt/Living room sensor|bell.rang", "…/Hall lamp|…/Living room sensor|bell.rang"},
		{18, "zigbee2mqtt/Bedroom sensor|zigbee2mqtt/Guest bedroom sensor", "…/Bedroom sensor|…/Guest bedroom s…"},
		{12, "zigbee/Guest bath sensor|zigbee/Guest bedroom sensor", "…/Guest bat…|…/Guest bed…"},
		{16, "shellyplug-a1b2c3/events/rpc|shellyplug-a1b2c4/events/rpc", "…a1b2c3…|…a1b2c4…"},
		{15, "tele/washer/SENSOR|tele/washer/STATE|tele/dryer/SENSOR", "…/washer/SENSOR|…/washer/STATE|…/dryer/SENSOR"},
		{9, "thermostat1upstairs|thermostat2upstairs", "…stat1u…|…stat2u…"},
		{9, "Wärmepumpe/Vorlauf", "Wärm…lauf"},
	} {
		names := strings.Split(test.names, "|")
		set := setOf(names)
		for i, name := range names {
			names[i] = set.Shorten(name, test.length)
		}
		if got := strings.Join(names, "|"); got != test.want {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestLabelsFitAndDiffer(t *testing.T) {
	topic := rapid.StringMatching(`(zigbee2mqtt|homeassistant/sensor)/(Guest )?(hall|bath)( lamp| door)?(/set)?`)
	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfDistinct(topic, rapid.ID).Draw(t, "names")
		length := rapid.IntRange(1, 40).Draw(t, "length")
		set := setOf(names)

		var labels []string
		for _, name := range names {
			label := set.Shorten(name, length)
			hasRoom := length >= len("zigbee2mqtt/Guest hall lamp/set")
			if utf8.RuneCountInString(label) > length || hasRoom && slices.Contains(labels, label) {
				t.Fatalf("%s has the label %s, after %q", name, label, labels)
			}
			labels = append(labels, label)
		}
	})
}

func setOf(names []string) *NameSet {
	s := new(NameSet)
	for _, name := range names {
		s.Add(name)
	}
	return s
}

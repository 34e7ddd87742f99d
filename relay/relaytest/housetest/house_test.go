package housetest

import (
	"bytes"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"
)

var evening = time.Date(2026, time.January, 15, 19, 0, 0, 0, time.UTC)

func TestSeedDecidesEvents(t *testing.T) {
	events := func(seed uint64) []Event {
		return slices.Collect(House{Seed: seed, End: evening, Span: time.Hour}.Events())
	}

	first := events(1)
	if !reflect.DeepEqual(first, events(1)) {
		t.Error("one seed gives different events")
	}
	if reflect.DeepEqual(first, events(2)) {
		t.Error("two seeds give the same events")
	}
}

func TestDay(t *testing.T) {
	h := House{End: evening, Span: Day}
	from, to := h.Outage()
	last := h.start()
	count := 0
	for e := range h.Events() {
		switch {
		case !json.Valid(e.JSON):
			t.Fatalf("invalid JSON: %s", e.JSON)
		case e.Time.Before(last) || !e.Time.Before(h.End):
			t.Fatalf("an event at %v follows an event at %v", e.Time, last)
		case e.Stream == MQTT && e.Time.After(from) && e.Time.Before(to):
			t.Fatalf("an event at %v is within the outage", e.Time)
		}
		last = e.Time
		count++
	}

	if count < 18_000 || count > 21_000 {
		t.Errorf("a day has %d events, want about 20,000", count)
	}
}

// The samples follow the messages of real devices.
func TestFormats(t *testing.T) {
	values := regexp.MustCompile(`-?[\d.]+|true|false|ON|OFF`)
	formats := make(map[string]bool)
	for e := range (House{End: evening, Span: 3 * time.Hour}).Events() {
		formats[values.ReplaceAllString(string(e.JSON), "_")] = true
	}

	for _, sample := range []string{
		`{"type":"zigbee2mqtt/Living room sensor","received":"2027-01-01T18:37:54Z","retained":false,"data":{"battery":97,"humidity":48.2,"linkquality":120,"pressure":1003.2,"temperature":21.4,"voltage":2985}}`,
		`{"type":"zigbee2mqtt/Garage door","received":"2027-01-01T18:38:02Z","retained":false,"data":{"battery":8,"contact":false,"device_temperature":24,"linkquality":61,"power_outage_count":3,"voltage":3005}}`,
		`{"type":"zigbee2mqtt/Hall lamp","received":"2027-01-01T18:38:10Z","retained":false,"data":{"brightness":254,"linkquality":99,"state":"ON","update":{"state":"idle"}}}`,
		`{"type":"zigbee2mqtt/Büro/Leak","received":"2027-01-01T18:38:11Z","retained":true,"data":{"battery":100,"water_leak":false}}`,
		`{"type":"tele/washer/SENSOR","received":"2027-01-01T18:38:20Z","retained":false,"data":{"Time":"2027-01-01T19:38:20","ENERGY":{"Total":41.2,"Today":0.8,"Power":120,"Voltage":231}}}`,
		`{"type":"shellyplusplugs-a1b2c3d4e5f6/events/rpc","received":"2027-01-01T18:38:47Z","retained":false,"data":{"src":"shellyplusplugs-a1b2c3d4e5f6","method":"NotifyStatus","params":{"ts":1798828727.12,"switch:0":{"id":0,"apower":92.5}}}}`,
		`{"type":"rtl_433","data":{"time":"2027-01-01 18:38:50","model":"Nexus-TH","id":181,"channel":1,"battery_ok":1,"temperature_C":-5.1,"humidity":64}}`,
		`{"type":"rtl_433","data":{"time":"2027-01-01 18:38:57","model":"Nexus-TH","id":42,"channel":2,"battery_ok":0,"temperature_C":21.0,"humidity":48}}`,
	} {
		if !formats[values.ReplaceAllString(sample, "_")] {
			t.Errorf("no event has the format of %s", sample)
		}
	}
}

func TestShortHouseHasEverything(t *testing.T) {
	sender := regexp.MustCompile(`^{"type":"[^"]+"|"model":"[^"]+","id":\d+`)
	for seed := range uint64(8) {
		h := House{Seed: seed, End: evening.Add(time.Duration(seed) * 3 * time.Hour), Span: 2 * time.Hour}
		senders := make(map[string]bool)
		var all []byte
		for e := range h.Events() {
			senders[string(bytes.Join(sender.FindAll(e.JSON, -1), nil))] = true
			all = append(all, e.JSON...)
		}

		if len(senders) != 31 {
			t.Errorf("seed %d: %d senders, want 30 devices and the app", seed, len(senders))
		}
		for _, want := range []string{`"temperature_C":204\.7`, `"battery":8,`, `"windgustmph":"(2[6-9]|3\d)\.`, `"Power":4\d\d`, `"state":"(OPEN|CLOSED)"`} {
			if !regexp.MustCompile(want).Match(all) {
				t.Errorf("seed %d: no event matches %s", seed, want)
			}
		}
	}
}

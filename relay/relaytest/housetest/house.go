// Package housetest generates the events of a house for tests, benchmarks and the demo.
//
// Thirty devices send about 20,000 events a day, in the formats of Zigbee2MQTT, Tasmota, Shelly,
// rtl_433 and a weather station. Eight plugs cause three quarters of the events. An app also writes
// a note every two hours.
//
// Every house of two hours or more has a report from each device, an outage, a washer load,
// a radio reading of 204.7 degrees, gusts above 25 mph, and a battery of 8 % in the garage door.
package housetest

import (
	"iter"
	"math/rand/v2"
	"slices"
	"time"
)

// The streams of a house, which are in the default space.
const (
	MQTT    = "mqtt"    // 26 devices, each with its own type
	Radio   = "radio"   // three sensors that share the type rtl_433
	Weather = "weather" // a station that posts a form to a hook, so every value is text
	Notes   = "notes"   // an app's encrypted stream
)

// Passphrase unlocks the stream [Notes].
const Passphrase = "correct horse battery"

// Day is a unit for [House.Span].
const Day = 24 * time.Hour

// House describes the history to generate. Equal houses have equal events.
type House struct {
	Seed uint64
	End  time.Time     // follows the last event; its location is the time zone of the house
	Span time.Duration // length of the history

	// Rules makes [House.Store] install three rules and run them through the history, so that their
	// own events stand between the reports. They leave no alerts. Store then sets the clock of the
	// whole process until it returns, so no relay or parallel test may run meanwhile.
	Rules bool

	// Quirks adds five devices to the stream [MQTT]: a plug with partial messages, a leak sensor that
	// dies, a doorbell that rings once a week, and two thermometers. Ten types then have the field
	// data.temperature. The random values and times of the other devices' reports change too.
	Quirks bool
}

// Event is a device's report, or a note before its encryption.
type Event struct {
	Stream string
	Time   time.Time
	JSON   []byte

	mayFire bool // one of the rules may fire at this event
}

// Events yields the events of all streams in the order of their times. The caller may keep them.
func (h House) Events() iter.Seq[Event] {
	return func(yield func(Event) bool) {
		g := &generator{end: h.End, random: rand.New(rand.NewPCG(h.Seed, 0))} //nolint:gosec // the events must repeat
		devices := g.devices()
		if h.Quirks {
			devices = append(devices, g.quirks(h.Span)...)
		}

		for _, d := range devices {
			phase := time.Duration(g.random.Int64N(int64(d.interval)))
			d.next = h.start().Add(phase).Truncate(time.Millisecond)
		}

		from, to := h.Outage()
		for {
			d := slices.MinFunc(devices, func(a, b *device) int { return a.next.Compare(b.next) })
			e := Event{Stream: d.stream, Time: d.next}
			if !e.Time.Before(h.End) {
				return
			}

			d.next = d.next.Add(d.interval)
			if e.Stream == MQTT && !e.Time.Before(from) && e.Time.Before(to) {
				continue
			}

			d.report(&e)
			if e.JSON != nil && !yield(e) {
				return
			}
		}
	}
}

// Outage returns the period in which the stream [MQTT] gets no report. It starts after a third of
// the history, and lasts for a twelfth of it or for five hours, whichever is shorter.
func (h House) Outage() (from, to time.Time) {
	from = h.start().Add(h.Span / 3)
	return from, from.Add(min(h.Span/12, 5*time.Hour))
}

func (h House) start() time.Time { return h.End.Add(-h.Span) }

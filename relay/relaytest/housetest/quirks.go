package housetest

import (
	"fmt"
	"time"
)

// quirks returns the devices of [House.Quirks] for a history of the given length.
func (g *generator) quirks(span time.Duration) []*device {
	silence := 3 * Day
	if span <= silence {
		silence = span / 2
	}

	return []*device{
		g.partialPlug("a1b2c3aa77e1", 47),
		g.dyingSensor("Boiler leak", g.end.Add(-silence)),
		g.doorbell("Doorbell"),
		g.climateSensor("Kitchen sensor", 90, 22.3, 1.2),
		g.climateSensor("Pantry sensor", 55, 14.8, 0.5),
	}
}

// partialPlug returns a Shelly plug that reports its power and its energy total in turns.
// Its last message has the total.
func (g *generator) partialPlug(address string, watts float64) *device {
	const format = `{"src":%q,"method":"NotifyStatus","params":{"ts":%.2f,"switch:0":{"id":0,%s}}}`
	id := "shellyplusplugs-" + address
	var total float64 // Wh

	return mqttDevice(id+"/events/rpc", plugInterval, func(e *Event) string {
		total += watts * plugInterval.Hours()
		reading := fmt.Sprintf(`"aenergy":{"total":%.1f}`, total)

		remaining := (g.end.Sub(e.Time) - time.Nanosecond) / plugInterval
		if remaining%2 == 1 {
			reading = fmt.Sprintf(`"apower":%g`, tenths(watts+g.noise(2)))
		}

		seconds := float64(e.Time.UnixMilli()) / 1000
		return fmt.Sprintf(format, id, seconds, reading)
	})
}

// dyingSensor returns a leak sensor with a thermometer. It stays dry, and sends nothing after death.
func (g *generator) dyingSensor(name string, death time.Time) *device {
	return mqttDevice("zigbee2mqtt/"+name, 10*time.Minute, func(e *Event) string {
		if e.Time.After(death) {
			return ""
		}
		return fmt.Sprintf(`{"battery":1,"temperature":%g,"water_leak":false}`, tenths(g.celsius(e.Time, 26, 1)))
	})
}

// doorbell returns a button that is pressed once a week, last about half an hour before the end.
func (g *generator) doorbell(name string) *device {
	return mqttDevice("zigbee2mqtt/"+name, time.Minute, func(e *Event) string {
		if !g.during(e.Time, time.Minute, 7*Day) {
			return ""
		}
		return `{"action":"ring","battery":95}`
	})
}

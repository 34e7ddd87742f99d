package housetest

import (
	"fmt"
	"strings"
	"time"
)

// device is a source of events.
type device struct {
	stream   string
	interval time.Duration
	report   func(*Event) // sets the JSON for the event's time, unless the device has nothing to report
	next     time.Time
}

// The mean temperature outside and its daily swing, in °C. Most nights have frost.
const (
	outsideMean  = 2.5
	outsideSwing = 5
)

// devices returns the thirty devices and the app.
func (g *generator) devices() []*device {
	return []*device{
		g.climateSensor("Living room sensor", 97, 21.4, 1.3),
		g.climateSensor("Bedroom sensor", 83, 18.2, 1),
		g.climateSensor("Guest bedroom sensor", 64, 16.3, 0.8),
		g.climateSensor("Bathroom sensor", 71, 23.1, 1.1),
		g.climateSensor("Guest bathroom sensor", 100, 19.7, 0.7),
		g.climateSensor("Basement sensor", 42, 13, 0.3),
		g.climateSensor("Attic sensor", 19, 9.5, 3),

		g.door("Front door", 91, toggle{onMinutes: 1, offMinutes: 120}),
		g.door("Garden door", 77, toggle{onMinutes: 3, offMinutes: 240}),
		g.door("Garage door", 8, toggle{onMinutes: 12, offMinutes: 240}),

		g.lamp("Hall lamp", 254),
		g.lamp("Living room lamp", 180),
		g.lamp("Living room floor lamp", 120),
		g.lamp("Bedroom lamp", 76),
		g.blind("Living room blind"),
		g.blind("Bedroom blind"),
		g.motionSensor("Hall motion"),
		leakSensor("Büro/Leak"),

		g.tasmotaPlug("washer", load{watts: 480, length: 80 * time.Minute, period: 47 * time.Hour}),
		g.tasmotaPlug("dishwasher", load{watts: 1200, length: 55 * time.Minute, period: 23 * time.Hour}),
		g.tasmotaPlug("fridge", load{watts: 70, length: 14 * time.Minute, period: 51 * time.Minute}),
		g.tasmotaPlug("freezer", load{watts: 120, length: 22 * time.Minute, period: 67 * time.Minute}),
		g.shellyPlug("a1b2c3d4e5f6", load{watts: 92, length: 3 * time.Hour, period: Day}),
		g.shellyPlug("a1b2c3d4e7a0", load{watts: 160, length: 8 * time.Hour, period: Day}),
		g.shellyPlug("a1b2c3d51c48", load{watts: 1900, length: 3 * time.Minute, period: 8 * time.Hour}),
		g.shellyPlug("a1b2c3f09b12", load{watts: 24, length: Day, period: Day}),

		g.radioSensor(radio{model: "Nexus-TH", id: 181, channel: 1, batteryOK: 1, mean: outsideMean, swing: outsideSwing, humidity: 64}),
		g.radioSensor(radio{model: "Nexus-TH", id: 42, channel: 2, mean: 21, swing: 1, humidity: 48, glitches: true}),
		g.radioSensor(radio{model: "Prologue-TH", id: 9, channel: 3, batteryOK: 1, mean: 8, swing: 2, humidity: 71}),
		g.weatherStation(),
		g.notesApp(),
	}
}

// radio describes a sensor that rtl_433 receives.
type radio struct {
	model       string
	id, channel int
	batteryOK   int
	mean, swing float64 // °C
	humidity    int
	glitches    bool
}

func (g *generator) radioSensor(r radio) *device {
	const interval = 3 * time.Minute
	const format = `{"type":"rtl_433","data":{"time":%q,"model":%q,"id":%d,"channel":%d,"battery_ok":%d,"temperature_C":%.1f,"humidity":%d}}`

	return &device{stream: Radio, interval: interval, report: func(e *Event) {
		celsius := g.celsius(e.Time, r.mean, r.swing)
		if r.glitches && g.during(e.Time, interval, 61*time.Hour) {
			celsius = 204.7
			e.mayFire = true
		}

		date := e.Time.UTC().Format(time.DateTime)
		e.JSON = fmt.Appendf(nil, format, date, r.model, r.id, r.channel, r.batteryOK, celsius, g.around(r.humidity, 1))
	}}
}

func (g *generator) weatherStation() *device {
	const form = "stationtype=GW1000&dateutc=%s&tempf=%.1f&humidity=%d&windgustmph=%.1f"
	const format = `{"type":"weather","data":{"stationtype":"GW1000","dateutc":%q,"tempf":"%.1f","humidity":"%d","windgustmph":"%.1f"},"body":%q}`

	return &device{stream: Weather, interval: time.Minute, report: func(e *Event) {
		celsius := g.celsius(e.Time, outsideMean, outsideSwing)
		fahrenheit := 32 + 1.8*celsius
		humidity := g.around(84-int(2*celsius), 1)
		gust := 8 + g.noise(5)
		if g.during(e.Time, 4*time.Minute, 53*time.Hour) {
			gust += 23
		}

		date := e.Time.UTC().Format(time.DateTime)
		body := fmt.Sprintf(form, strings.ReplaceAll(date, " ", "+"), fahrenheit, humidity, gust)
		e.JSON = fmt.Appendf(nil, format, date, fahrenheit, humidity, gust, body)
	}}
}

func (g *generator) notesApp() *device {
	items := []string{"milk", "bread", "apples", "coffee", "batteries", "soap"}

	return &device{stream: Notes, interval: 2 * time.Hour, report: func(e *Event) {
		item := items[g.random.IntN(len(items))]
		done := g.random.IntN(2) == 0
		e.JSON = fmt.Appendf(nil, `{"list":"shopping","item":%q,"quantity":%d,"done":%t}`, item, g.around(3, 2), done)
	}}
}

package housetest

import (
	"fmt"
	"math"
	"time"
)

// plugInterval is the time between the reports of a plug.
const plugInterval = 45 * time.Second

// mqttDevice returns a device whose messages pass through the manual's MQTT pipe. An empty payload
// sends nothing.
func mqttDevice(topic string, interval time.Duration, payload func(*Event) string) *device {
	retained := true // the broker repeats a message when the pipe connects

	return &device{stream: MQTT, interval: interval, report: func(e *Event) {
		data := payload(e)
		if data == "" {
			return
		}

		received := e.Time.UTC().Format(time.RFC3339)
		e.JSON = fmt.Appendf(nil, `{"type":%q,"received":%q,"retained":%t,"data":%s}`, topic, received, retained, data)
		retained = false
	}}
}

// zigbeeToggle returns a device that reports the state s.
func (g *generator) zigbeeToggle(name string, s toggle, payload func(e *Event, on bool) string) *device {
	return mqttDevice("zigbee2mqtt/"+name, time.Minute, func(e *Event) string {
		due := s.step(e.Time, g.random)
		if !due {
			return ""
		}
		return payload(e, s.on)
	})
}

func (g *generator) climateSensor(name string, battery int, mean, swing float64) *device {
	const format = `{"battery":%d,"humidity":%g,"linkquality":%d,"pressure":%g,"temperature":%g,"voltage":%d}`

	return mqttDevice("zigbee2mqtt/"+name, 7*time.Minute, func(e *Event) string {
		celsius := g.celsius(e.Time, mean, swing)
		humidity := 80 - 1.5*celsius + g.noise(0.5)
		pressure := 1003 + g.noise(0.4)
		millivolts := 2791 + 2*battery
		return fmt.Sprintf(format, battery, tenths(humidity), g.around(120, 25), tenths(pressure), tenths(celsius), millivolts)
	})
}

func (g *generator) door(name string, battery int, s toggle) *device {
	const format = `{"battery":%d,"contact":%t,"device_temperature":%d,"linkquality":%d,"power_outage_count":3,"voltage":3005}`

	return g.zigbeeToggle(name, s, func(e *Event, open bool) string {
		e.mayFire = open && name == "Front door"
		return fmt.Sprintf(format, battery, !open, g.around(24, 1), g.around(61, 15))
	})
}

// lamp returns a lamp that announces a firmware update for an hour in every five days.
func (g *generator) lamp(name string, brightness int) *device {
	const format = `{"brightness":%d,"linkquality":%d,"state":%q,"update":{"state":%q}}`

	return g.zigbeeToggle(name, toggle{onMinutes: 35, offMinutes: 90}, func(e *Event, on bool) string {
		state := "OFF"
		if on {
			state = "ON"
		}

		update := "idle"
		if g.during(e.Time, time.Hour, 5*Day) {
			update = "available"
		}
		return fmt.Sprintf(format, brightness, g.around(99, 20), state, update)
	})
}

func (g *generator) blind(name string) *device {
	const format = `{"linkquality":%d,"position":%d,"state":%q}`

	return g.zigbeeToggle(name, toggle{onMinutes: 180, offMinutes: 40}, func(_ *Event, open bool) string {
		if open {
			return fmt.Sprintf(format, g.around(85, 20), 100, "OPEN")
		}
		return fmt.Sprintf(format, g.around(85, 20), 0, "CLOSED")
	})
}

func (g *generator) motionSensor(name string) *device {
	const format = `{"battery":88,"illuminance":%d,"linkquality":%d,"occupancy":%t}`

	return g.zigbeeToggle(name, toggle{onMinutes: 2, offMinutes: 25}, func(_ *Event, occupied bool) string {
		return fmt.Sprintf(format, g.around(35, 20), g.around(140, 20), occupied)
	})
}

// leakSensor returns a sensor that stays dry.
func leakSensor(name string) *device {
	return mqttDevice("zigbee2mqtt/"+name, 50*time.Minute, func(*Event) string { return `{"battery":100,"water_leak":false}` })
}

// load is an appliance that runs for a length of time in each period.
type load struct {
	watts          float64
	length, period time.Duration
}

// power returns the watts that l draws at t.
func (g *generator) power(t time.Time, l load) float64 {
	if !g.during(t, l.length, l.period) && l.length < l.period {
		return 0
	}
	return l.watts * (1 + g.noise(0.1))
}

func (g *generator) tasmotaPlug(name string, l load) *device {
	const format = `{"Time":%q,"ENERGY":{"Total":%g,"Today":%g,"Power":%.0f,"Voltage":%d}}`
	var (
		total   = 41.2  // kWh
		today   float64 // kWh
		day     int
		running bool
	)

	return mqttDevice("tele/"+name+"/SENSOR", plugInterval, func(e *Event) string {
		watts := g.power(e.Time, l)
		e.mayFire = name == "washer" && running != (watts > 0)
		running = watts > 0

		if day != e.Time.Day() {
			day = e.Time.Day()
			today = 0
		}
		used := watts / 1000 * plugInterval.Hours()
		today += used
		total += used

		return fmt.Sprintf(format, e.Time.Format("2006-01-02T15:04:05"), tenths(total), tenths(today), watts, g.around(231, 2))
	})
}

func (g *generator) shellyPlug(address string, l load) *device {
	const format = `{"src":%q,"method":"NotifyStatus","params":{"ts":%.2f,"switch:0":{"id":0,"apower":%g}}}`
	id := "shellyplusplugs-" + address

	return mqttDevice(id+"/events/rpc", plugInterval, func(e *Event) string {
		seconds := float64(e.Time.UnixMilli()) / 1000
		return fmt.Sprintf(format, id, seconds, tenths(g.power(e.Time, l)))
	})
}

// tenths rounds x to one decimal place.
func tenths(x float64) float64 { return math.Round(10*x) / 10 }

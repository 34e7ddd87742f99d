package relay_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

const (
	switchOn  = "GET /rpc/Switch.Set?id=0&on=true"
	switchOff = "GET /rpc/Switch.Set?id=0&on=false"
)

func tasmotaPower(watts int) string {
	return fmt.Sprintf(`{"type":"tele/washer/SENSOR","data":{"Time":"2026-05-01T12:00:00",`+
		`"ENERGY":{"Total":81.204,"Today":0.410,"Period": 0,"Power":%2d,"Factor":0.90,"Voltage":231}}}`, watts)
}

func shellyStatus(change string) string {
	return `{"type":"washer/events/rpc","data":{"method":"NotifyStatus","params":{"ts":1777629600.25,"switch:0":{"id":0,` + change + `}}}}`
}

func zigbeeMotion(occupancy string) string {
	return `{"type":"zigbee2mqtt/hall_motion","data":{"battery":97,"linkquality":102,"occupancy":` + occupancy + `,"voltage":3005}}`
}

// withRetained adds the field that the MQTT pipe sets.
func withRetained(event string, retained bool) string {
	return strings.Replace(event, "{", fmt.Sprintf(`{"retained":%t,`, retained), 1)
}

func TestRecipeDoor(t *testing.T) {
	const (
		opened = `{"type":"door.opened","data":{"type":"door.opened","door":"front"}}`
		closed = `{"type":"door.closed","data":{"type":"door.closed","door":"front"}}`
		other  = `{"type":"door.closed","data":{"type":"door.closed","door":"back"}}`
		alert  = "The front door has been open for ten minutes."
	)
	withSensors(t, func(r *recipeTest) {
		r.apply("A door stays open")
		r.hold(opened, 9)
		r.hold(closed, 2)
		r.hold(opened, 5)
		r.send(other)
		r.send(`{"type":"door.unavailable","data":{"door":"front"}}`)
		r.hold(opened, 5, alert)
		r.night(opened)
		r.hold(opened, 11)

		r.hold(closed, 1)
		r.hold(opened, 5)
		r.kill(time.Second)
		r.hold(opened, 10, alert)

		r.hold(closed, 1)
		r.hold(opened, 5)
		r.night(closed)
		r.send(other)
		if r.repeats {
			r.hold(closed, 11)
		} else {
			r.hold(closed, 10, alert) // the manual warns of it
		}
	})
}

func TestRecipeDoorWithState(t *testing.T) {
	const alert = "The garage door has been open for ten minutes."
	report := func(door, state string) string {
		return `{"type":"door","data":{"door":"` + door + `","state":` + state + `}}`
	}
	open := report("garage", `"open"`)
	closed := report("garage", `"closed"`)

	withSensors(t, func(r *recipeTest) {
		r.applyVariant("A door stays open", "when:", "scope:")
		r.hold(open, 9)
		r.hold(closed, 2)

		r.hold(open, 2)
		r.hold(report("front", `"open"`), 1)
		r.hold(report("front", `"closed"`), 1)
		r.hold(report("garage", `"unavailable"`), 2)
		r.hold(report("garage", `"unknown"`), 2)
		r.hold(report("garage", "null"), 2, alert)

		// Only "closed" permits another alert.
		r.hold(report("garage", `"unavailable"`), 1)
		r.hold(open, 11)
		r.hold(closed, 1)
		r.hold(open, 10, alert)
	})
}

func TestRecipeThreshold(t *testing.T) {
	reading := func(celsius string) string { return `{"type":"freezer.reading","data":{"tC":"` + celsius + `"}}` }
	withSensors(t, func(r *recipeTest) {
		r.apply("Sensor threshold")
		r.hold(reading("-13"), 2)
		r.hold(reading("-11.52"), 1, "The freezer is at -11.5 °C.")
		for _, celsius := range []string{"-12.5", "-11", "null", "", "unavailable", "nan", "-4"} {
			r.hold(reading(celsius), 2)
		}
		r.night(reading("-4"))
		r.hold(reading("-4"), 2)
		r.hold(reading("-15.5"), 1, "The freezer is at -15.5 °C.")
		r.hold(reading("-18"), 2)

		r.night(reading("-3"))
		if r.repeats {
			r.hold(reading("-3"), 1, "The freezer is at -3 °C.")
		} else {
			r.hold(reading("-3"), 2)
			r.hold(reading("-2"), 1, "The freezer is at -2 °C.")
		}
	})
}

func TestRecipeWasher(t *testing.T) {
	const alert = "The washer has finished."
	idle, heating := tasmotaPower(1), tasmotaPower(1900)
	withSensors(t, func(r *recipeTest) {
		r.apply("A washer has finished")
		r.hold(tasmotaPower(40), 1) // too short for a load
		r.hold(idle, 6)
		r.hold(heating, 3)
		r.night(heating)
		r.hold(heating, 6)
		r.hold(idle, 4) // a pause
		r.night(idle)
		r.hold(heating, 1)
		r.hold(idle, 5, alert)
		r.hold(idle, 6)

		r.hold(heating, 3)
		r.night(idle)
		if r.repeats {
			r.hold(idle, 5, alert)
		}
		r.hold(idle, 6)
	})
}

func TestRecipeWasherIgnoresUnknownPower(t *testing.T) {
	unknown := func(power string) string {
		return `{"type":"tele/washer/SENSOR","data":{"ENERGY":{"Power":` + power + `}}}`
	}

	withDowntimes(t, func(r *recipeTest) {
		r.apply("A washer has finished")
		r.hold(tasmotaPower(1900), 1)
		r.send(unknown("null"))
		r.hold(unknown(`"unavailable"`), 7)

		r.hold(tasmotaPower(1), 1)
		r.hold(unknown("null"), 2)
		r.hold(unknown(`"unavailable"`), 2, "The washer has finished.")
	})
}

// A broker can keep an old report after the plug has stopped retaining its messages.
func TestRecipeWasherWithRetainedReports(t *testing.T) {
	idle := tasmotaPower(1)
	heating := tasmotaPower(1900)

	withDowntimes(t, func(r *recipeTest) {
		r.apply("A washer has finished")
		r.hold(withRetained(heating, true), 1)
		r.hold(idle, 8)

		r.hold(heating, 3)
		r.hold(withRetained(idle, true), 1)
		r.hold(heating, 6)

		// The load ends at night, and the plug is then switched off.
		r.night(idle)
		r.hold(withRetained(idle, true), 5, "The washer has finished.")
		r.send(withRetained(idle, true))
		r.wait(8)
	})
}

// A Shelly sends only the fields that have changed.
func TestRecipeWasherWithShelly(t *testing.T) {
	counter := shellyStatus(`"aenergy":{"total":812.4}`)
	withDowntimes(t, func(r *recipeTest) {
		r.apply("A washer has finished", "tele/washer/SENSOR", "washer/events/rpc", "data.ENERGY.Power", "data.params.switch:0.apower")
		r.hold(shellyStatus(`"apower":1900.5`), 1)
		r.hold(counter, 8)
		r.hold(shellyStatus(`"apower":0`), 1)
		r.downtime(8 * time.Hour)
		r.hold(counter, 5, "The washer has finished.")
	})
}

func TestRecipeMotionLight(t *testing.T) {
	motion, empty := zigbeeMotion("true"), zigbeeMotion("false")
	withSensors(t, func(r *recipeTest) {
		r.apply("Motion light")
		r.hold(empty, 3)
		r.hold(motion, 1, switchOn)
		r.hold(zigbeeMotion("null"), 3)
		r.hold(empty, 1)
		r.night(empty)
		r.hold(motion, 5)
		r.hold(empty, 2, switchOff)

		r.hold(motion, 1, switchOn)
		r.night(empty)
		if !r.repeats {
			r.hold(empty, 5) // the manual warns of it
			r.hold(motion, 1)
		}
		r.hold(empty, 2, switchOff)

		r.device.down.Store(true)
		r.hold(motion, 1)
		r.hold(empty, 1)
		r.night(empty)
		r.hold(empty, 4)
		r.device.down.Store(false)
		r.wait(6, switchOff) // yesterday's "on" has given up
	})
}

func TestRecipeMotionLightIgnoresUnknownOccupancy(t *testing.T) {
	withDowntimes(t, func(r *recipeTest) {
		r.apply("Motion light")
		r.hold(zigbeeMotion("true"), 1, switchOn)
		r.hold(zigbeeMotion(`"unavailable"`), 3)

		r.hold(zigbeeMotion("false"), 1)
		r.send(zigbeeMotion("null"))
		r.hold(zigbeeMotion(`"unavailable"`), 1, switchOff)
	})
}

func TestRecipeMotionLightWhenDark(t *testing.T) {
	report := func(occupancy, lux string) string { return zigbeeMotion(occupancy + `,"illuminance":` + lux) }

	withSensors(t, func(r *recipeTest) {
		r.applyVariant("Motion light", "    is:", "    until_for:")
		r.hold(report("true", "5"), 1, switchOn)
		r.hold(report("false", "120"), 2, switchOff)

		// In daylight, motion switches nothing.
		r.hold(report("true", "400"), 3)
		r.hold(report("true", "null"), 3)
		r.hold(report("false", "400"), 3)
		r.hold(report("false", "5"), 3)

		// The lamp's own light does not switch it off.
		r.hold(report("true", "5"), 1, switchOn)
		r.hold(report("true", "120"), 5)
		r.hold(report("false", "120"), 1)
		r.hold(report("true", "120"), 3)

		r.hold(report("false", "null"), 1)
		r.hold(report("null", "120"), 1, switchOff)
	})
}

func TestRecipeSilentSensor(t *testing.T) {
	needtest.Long(t, "simulates many hours")
	const (
		plugAlert   = "tele/washer/SENSOR has stopped reporting."
		motionAlert = "zigbee2mqtt/hall_motion has stopped reporting."
	)
	motion, empty := zigbeeMotion("true"), zigbeeMotion("false")
	withSensors(t, func(r *recipeTest) {
		r.apply("A sensor is silent")
		r.send(tasmotaPower(0)) // its last report
		r.hold(empty, 5)
		r.night(empty)
		r.hold(motion, 5)
		r.hold(empty, 115, plugAlert)
		if r.repeats {
			r.hold(empty, 5)
		} else {
			r.hold(empty, 5, motionAlert) // the manual warns of it
		}

		r.night(empty)
		r.hold(empty, 125)
	})
}

func TestRecipeSilentSensorIgnoresRetainedReports(t *testing.T) {
	power := tasmotaPower(0)

	withDowntimes(t, func(r *recipeTest) {
		r.apply("A sensor is silent")
		r.send(withRetained(zigbeeMotion("false"), true))
		r.wait(5) // alerts that are due at once have no order
		r.send(withRetained(power, false))
		r.wait(60)

		r.send(withRetained(power, true))
		r.wait(54)
		r.wait(1, "zigbee2mqtt/hall_motion has stopped reporting.") // it was dead already
		r.wait(4)
		r.wait(1, "tele/washer/SENSOR has stopped reporting.")

		r.send(withRetained(power, true))
		r.wait(121)
	})
}

func TestRecipeSetTimes(t *testing.T) {
	t.Setenv("TZ", "Europe/Berlin") // the zone of new schedules
	withDowntimes(t, func(r *recipeTest) {
		r.apply("On and off at set times")
		r.downtime(17*time.Hour + 57*time.Minute) // until 05:57
		r.wait(2)
		r.wait(1, switchOn)
		r.downtime(117 * time.Minute) // until 07:57
		r.wait(2)
		r.wait(1, switchOff)

		r.downtime(25 * time.Hour) // until 09:00
		r.wait(2, switchOn, switchOff)
		r.downtime(70 * time.Hour) // until 07:02
		r.wait(2, switchOff, switchOn)

		// The network returns some minutes after the computer.
		r.device.down.Store(true)
		r.downtime(26 * time.Hour)
		r.wait(5)
		r.device.down.Store(false)
		r.wait(6, switchOn, switchOff)
	})
}

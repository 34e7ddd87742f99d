package relay_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/adminservice"
	"hearth/relay/datafolder"
)

// holdTest is a relay whose rules call a mock switch.
type holdTest struct{ *recipeTest }

func withHoldTest(t *testing.T, f func(holdTest)) {
	r := &recipeTest{dir: t.TempDir()}
	server := httptest.NewServer(&r.device) // in the bubble, its listener would stop the clock
	defer server.Close()
	r.deviceHost = server.Listener.Addr().String()

	synctest.Test(t, func(t *testing.T) {
		r.t = t
		r.start()
		defer r.stop()
		f(holdTest{r})
	})
}

var house = admin.StreamRef{Space: "default", Name: "house"}

// call returns an action that requests a path of the switch.
func (h holdTest) call(path string) string {
	return fmt.Sprintf(`{"action":"webhook","params":{"method":"PUT","url":"http://%s/%s"}}`, h.deviceHost, path)
}

// put installs a rule for one type of event. when and more are further members of the condition and the rule.
func (h holdTest) put(in admin.StreamRef, name, eventType, when, then, more string) {
	h.t.Helper()
	spec := fmt.Sprintf(`{"name":%q,"when":{"filter":{"kind":"on","types":[%q]}%s},"then":%s%s}`, name, eventType, when, then, more)
	_, err := h.relay.Owner().PutRule(h.t.Context(), in, spec)
	h.must(err)
	synctest.Wait()
}

// putFeeder installs a rule that calls the switch every ten minutes.
func (h holdTest) putFeeder() {
	_, err := h.relay.Owner().PutSchedule(h.t.Context(), house, `{"name":"feed","every":"PT10M"}`)
	h.must(err)
	h.put(house, "feeder", "tick", "", h.call("feed"), "")
}

// putState installs a rule whose state starts and ends a minute after a report.
func (h holdTest) putState(name, fire, more string) {
	const is = `{"kind":"where","field":"on","op":"eq","value":true}`
	when := fmt.Sprintf(`,"pattern":{"kind":"state","is":%s,"for":"PT1M","until_for":"PT1M","fire":%q}`, is, fire)
	active := "{{ active }}"
	if fire == "start" { // such a rule may not read it
		active = "true"
	}
	h.put(house, name, "report", when, h.call(name+"/"+active), more)
}

func (h holdTest) report(on bool) {
	h.send(fmt.Sprintf(`{"type":"report","on":%t}`, on))
	h.wait(2)
}

func (h holdTest) backUp() (file string) {
	folder := h.t.TempDir()
	made, err := h.relay.Owner().BackUp(h.t.Context(), folder, nil)
	h.must(err)
	return filepath.Join(folder, made.Name)
}

// restore stops the relay, and continues with a restore into dir.
func (h holdTest) restore(file, dir string, wantHold bool) {
	h.t.Helper()
	h.stop()
	restored, err := relay.Restore{File: file, Force: true}.Run(h.t.Context(), dir)
	h.dir = dir
	h.start()
	h.must(err)
	if restored.OnHold != wantHold {
		h.t.Errorf("got OnHold %t, want %t", restored.OnHold, wantHold)
	}
}

func (h holdTest) takeOver() {
	_, err := h.relay.Owner().TakeOver(h.t.Context(), admin.Takeover{})
	h.must(err)
}

// wantProblem checks which problem about held runs the relay has, if any.
func (h holdTest) wantProblem(want ...admin.ProblemCode) {
	h.t.Helper()
	var got []admin.ProblemCode
	for _, p := range adminservice.Problems(h.t.Context(), h.relay.Owner()) {
		if slices.Contains([]admin.ProblemCode{problem.OnHold, problem.CopyOnHold, problem.HeldRuns}, p.Code) {
			got = append(got, p.Code)
		}
	}
	if !slices.Equal(got, want) {
		h.t.Errorf("got the problems %q, want %q", got, want)
	}
}

func (h holdTest) heldRuns() []admin.Run {
	list, err := h.relay.Owner().RuleRuns(h.t.Context(), problem.HeldQuery(100))
	h.must(err)
	return list.Runs
}

func TestRestoreIsOnHoldUntilTakeover(t *testing.T) {
	withHoldTest(t, func(h holdTest) {
		h.putFeeder()
		h.restore(h.backUp(), h.t.TempDir(), true)
		h.wantProblem(problem.OnHold)
		h.wait(11)

		h.restore(h.backUp(), h.dir, true) // the test is repeated
		h.wait(10)
		h.wantProblem(problem.OnHold)

		h.must(h.relay.Owner().OperateRun(h.t.Context(), h.heldRuns()[0].RunRef, admin.RetryRun))
		h.wait(0, "PUT /feed")

		_, err := h.relay.Owner().TakeOver(h.t.Context(), admin.Takeover{Folder: filepath.Join(h.dir, "missing")})
		if err == nil {
			h.t.Error("a missing folder was taken over")
		}
		h.wantProblem(problem.OnHold)

		h.takeOver()
		h.wait(0)
		h.wantProblem(problem.HeldRuns)
		h.wait(10, "PUT /feed")

		h.restore(h.backUp(), h.dir, false)
		h.wait(10, "PUT /feed")
	})
}

func TestHoldFollowsCauses(t *testing.T) {
	withHoldTest(t, func(h holdTest) {
		const publish = `{"action":"publish","params":{"stream":"garden","event":{"type":"open"}}}`
		h.putFeeder()
		h.put(house, "timer", "tick", "", publish, "")
		h.put(house, "button", "press", "", publish, "")
		h.put(admin.StreamRef{Space: "default", Name: "garden"}, "valve", "open", "", h.call("valve"), `,"on_dead_letter":"block"`)
		h.put(house, "steps", "tick", "", `{"action":"steps","params":{"steps":[{"name":"a",`+h.call("step")[1:]+`]}}`, "")
		h.put(house, "alert", "tick", "", `{"action":"notify","params":{"text":"tick"}}`, "")
		h.put(house, "silence", "press", `,"pattern":{"kind":"absence","within":"PT1M"}`, h.call("silence"), "")
		h.restore(h.backUp(), h.t.TempDir(), true)

		h.wait(11, "tick")
		h.send(`{"type":"press"}`)
		synctest.Sleep(3 * time.Minute)
		if got := h.device.received(); !slices.Equal(got, []string{"PUT /valve"}) {
			h.t.Errorf("the switch got %q, want only the command of the button", got)
		}
	})
}

func TestHoldLetsEndFollowItsStart(t *testing.T) {
	withHoldTest(t, func(h holdTest) {
		const state = `,"pattern":{"kind":"state","is":{"kind":"where","field":"on","op":"eq","value":true},"until_for":"PT1M","fire":"both"}`
		h.put(house, "light", "report", state, h.call("{{ active }}"), "")
		h.restore(h.backUp(), h.t.TempDir(), true)

		h.send(`{"type":"report","on":true}`)
		h.send(`{"type":"report","on":false}`)
		synctest.Sleep(3 * time.Minute)
		if got := h.device.received(); !slices.Equal(got, []string{"PUT /true", "PUT /false"}) {
			h.t.Errorf("the switch got %q, want the start and the end", got)
		}
	})
}

func TestEndOfHoldResumesStates(t *testing.T) {
	for _, more := range []string{"", `,"on_dead_letter":"block"`} {
		withHoldTest(t, func(h holdTest) {
			h.putState("heater", "both", more)
			h.putState("siren", "start", more)
			h.device.down.Store(true)
			h.send(`{"type":"report","on":true}`)
			synctest.Sleep(reportInterval) // the backup has both starts
			h.restore(h.backUp(), h.t.TempDir(), true)
			h.device.down.Store(false)

			h.report(false)
			h.report(true)
			h.report(false)

			h.stop()
			stopped, err := relay.OpenReadOnly(h.t.Context(), h.dir)
			h.must(err)
			_, err = stopped.TakeOver(h.t.Context(), admin.Takeover{HoldOnly: true})
			h.must(err)
			h.must(stopped.Close())
			h.start()

			h.wait(2, "PUT /heater/false")
			if held := h.heldRuns(); len(held) != 5 {
				h.t.Errorf("got %d held runs, want 3 of the heater and 2 of the siren", len(held))
			}
		})
	}
}

func TestCopyIsOnHoldWhileOriginalRuns(t *testing.T) {
	withHoldTest(t, func(h holdTest) {
		h.putFeeder()
		h.putState("heater", "both", "")
		h.put(house, "gate", "press", "", h.call("gate"), "")
		h.device.down.Store(true)
		h.send(`{"type":"press"}`)
		h.stop()
		h.device.down.Store(false)
		time.Sleep(time.Second)

		original := h.dir
		h.must(datafolder.RecordPath(original))
		h.dir = h.t.TempDir()
		h.must(os.CopyFS(h.dir, os.DirFS(original)))
		lock, err := datafolder.Lock(h.t.Context(), original)
		h.must(err)
		defer lock.Close()
		h.must(os.WriteFile(filepath.Join(original, datafolder.RunFile), []byte("{}"), 0o600))

		h.start()
		h.wantProblem(problem.CopyOnHold)
		h.report(true)
		h.wait(9)
		h.send(`{"type":"press"}`)
		h.wait(0, "PUT /gate")

		h.stop()
		h.must(lock.Close())
		h.start()
		h.wait(1, "PUT /heater/true")
		h.wantProblem(problem.HeldRuns)
		h.wait(9, "PUT /feed")
	})
}

package interop

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"hearth/relay/client"
)

// equalTask has no ID, so its items are equal on all devices.
const equalTask = "milk"

// withIDs returns the first copy of each task that has an ID.
func withIDs(tasks []string) []string {
	var unique []string
	for _, task := range tasks {
		if task != equalTask && !slices.Contains(unique, task) {
			unique = append(unique, task)
		}
	}
	return unique
}

// restoreRun is the part of a seeded run in which the relay loses entries.
type restoreRun struct {
	t       *testing.T
	relay   relay
	options client.Options
	devices []*todoDevice // the last runs JavaScript
	random  *rand.Rand
	equal   int // the number of pushes of equalTask
}

// runRestores restores the relay while the devices are offline or asleep. Each equal task arrives
// exactly once. A task with an ID arrives in its device's order, and may be repeated later, because
// JavaScript does not recognize the items that Go resends.
func runRestores(t *testing.T, r relay, options client.Options, devices []*todoDevice, random *rand.Rand) {
	run := &restoreRun{t: t, relay: r, options: options, devices: devices, random: random}
	for range 3 {
		backup := t.TempDir()
		run.hearth("backup", backup)
		run.edit()
		run.restore(backup)
		run.wake()
		run.verify()
	}
}

func (r *restoreRun) hearth(args ...string) {
	out, err := exec.Command(*hearthProgram, append(args, "--data", r.relay.data)...).CombinedOutput()
	if err != nil {
		r.t.Fatalf("hearth %q: %v: %s", args, err, out)
	}
}

func (r *restoreRun) addEqual(d *todoDevice) {
	d.do("add "+equalTask, "ok")
	r.equal++
}

// edit adds tasks while devices go offline. The last device reads all tasks, because Go resends only tasks with IDs.
func (r *restoreRun) edit() {
	last := r.devices[len(r.devices)-1]
	for range 20 {
		d := r.devices[r.random.IntN(len(r.devices))]
		switch step := r.random.IntN(7); {
		case step == 0 && d != last:
			d.line.Store(lineDown)
		case step < 4:
			r.addEqual(d)
		default:
			d.add()
		}

		if d.line.Load() == lineUp {
			d.do("sync", "ok")
		}
	}
	last.do("sync", "ok")
}

// restore restores a backup. The devices that are still online sleep through it.
func (r *restoreRun) restore(backup string) {
	for _, d := range r.devices {
		d.asleep.Store(d.line.Load() == lineUp)
	}

	r.relay.stop()
	r.hearth("restore", "--force", backup)
	r.relay = startRelay(r.t, "hearth", r.relay.data)
	for _, d := range r.devices {
		d.setRelay(r.relay)
	}
}

// wake lets one device after another add tasks, notice the restore and recover.
func (r *restoreRun) wake() {
	for _, i := range r.random.Perm(len(r.devices)) {
		d := r.devices[i]
		d.line.Store(lineUp)
		d.asleep.Store(false)
		d.do("wake", "ok")

		d.add()
		r.addEqual(d)
		d.do("recover", "ok")
		d.do("sync", "ok")
	}
}

func (r *restoreRun) verify() {
	options := r.options
	options.Relay = r.relay.Relay
	options.State = ""
	reader, err := client.Open(r.t.Context(), options)
	check(r.t, err)
	defer reader.Close()

	var tasks []string
	equal := 0
	for e, err := range reader.Pull(r.t.Context()) {
		check(r.t, err)
		task, err := decodeTask(e.Epoch, e.Data)
		check(r.t, err)

		tasks = append(tasks, task)
		if task == equalTask {
			equal++
		}
	}
	if equal != r.equal {
		r.t.Errorf("the stream has %d equal tasks, want %d", equal, r.equal)
	}

	for _, d := range r.devices {
		own := slices.DeleteFunc(withIDs(tasks), func(task string) bool { return !strings.HasPrefix(task, d.name) })
		if !slices.Equal(own, d.pushed) {
			r.t.Errorf("after a restore, the stream has %v, want %v", own, d.pushed)
		}

		list := slices.Sorted(slices.Values(tasks))
		if strings.HasPrefix(d.name, "js") {
			list = slices.Compact(list) // the JavaScript app keeps a set
		}
		d.do("sync", "ok")
		d.do("list", strings.Join(list, " "))
	}
}

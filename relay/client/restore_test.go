package client_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/relay/client"
)

var (
	errKilled = errors.New("killed")
	errSynced = errors.New("synced")
)

// recipeDevice holds what an App keeps across a kill: its state file and its saved data.
type recipeDevice struct {
	options client.Options
	disk    []byte
}

// start opens the App. It is killed just before or after a save, at the given one of those
// points. Otherwise Run ends once nothing is pending.
func (d *recipeDevice) start(t *testing.T, killAt int) *App {
	stream, err := client.Open(t.Context(), d.options)
	must(err)
	d.options.Key = stream.Key()

	store := func(data Data) (err error) {
		d.disk, err = json.Marshal(data)
		return err
	}
	var saved Data
	must(json.Unmarshal(d.disk, &saved))
	a := &App{stream: stream, save: store}
	must(a.Load(saved))

	a.save = func(data Data) error {
		killAt -= 2
		if killAt == -1 {
			return errKilled
		}
		must(store(data))
		if killAt == 0 {
			return errKilled
		}
		if len(data.Pending) == 0 && !data.Recovering {
			return errSynced
		}
		return nil
	}
	return a
}

func TestRestoreRecipeSurvivesKills(t *testing.T) {
	// The backup has the first change, whose text equals that of the second.
	want := []Change{{"1", "add:milk"}, {"2", "add:milk"}, {"3", "sent, but not read"}, {"4", "del:milk"}, {"5", "only queued"}, {"6", "after the kill"}}
	run := func(t *testing.T, a *App, want error) {
		t.Helper()
		if err := a.Run(t.Context()); !errors.Is(err, want) {
			t.Fatalf("Run = %v, want %v", err, want)
		}
	}

	for killAt := 1; killAt <= 8; killAt++ { // three saves in Recover, and one in Sync
		t.Run(fmt.Sprint(killAt), func(t *testing.T) {
			options, backUp := client.StartRelay(t)
			d := &recipeDevice{options: options, disk: []byte("{}")}

			a := d.start(t, 0)
			must(a.Add(want[0]))
			run(t, a, errSynced)
			restore := backUp()
			must(a.Add(want[1]))
			run(t, a, errSynced)
			must(a.Add(want[2]))
			must(a.stream.Flush(t.Context()))
			must(a.Add(want[3]))
			must(a.push(want[4])) // as if Add was killed
			must(a.stream.Close())
			restore()

			a = d.start(t, killAt)
			run(t, a, errKilled)
			must(a.stream.Close())

			a = d.start(t, 0)
			defer a.stream.Close()
			must(a.Add(want[5]))
			run(t, a, errSynced)

			head := "7."
			if killAt == 7 { // four changes were sent but not saved as read, so Load repeats them
				head = "11."
			}
			if !slices.Equal(a.data.Log, want) || !strings.HasPrefix(a.data.Cursor, head) {
				t.Errorf("got %+v, want %v up to position %s", a.data, want, head)
			}
		})
	}
}

func TestLostHistoryErrorsAskToResend(t *testing.T) {
	for _, err := range []error{client.ErrAhead, client.ErrDiverged, client.ErrReplaced} {
		if !strings.Contains(err.Error(), "only copy") || !strings.Contains(err.Error(), "send them again") {
			t.Errorf("%q does not ask the app to send its entries again", err)
		}
	}
}

func TestRestoreRecipeSurvivesLostStateFile(t *testing.T) {
	options, _ := client.StartRelay(t)
	options.State = ""
	d := &recipeDevice{options: options, disk: []byte("{}")}
	a := d.start(t, 0)
	must(a.Add(Change{"1", "offline"}))
	must(a.stream.Close())

	a = d.start(t, 0)
	defer a.stream.Close()
	if queued, _, err := a.stream.Queued(); queued != 1 {
		t.Errorf("Queued = %d, %v; want the pending change", queued, err)
	}
}

func TestRestoreRecipeSurvivesWipeAndNewAccessKey(t *testing.T) {
	want := []Change{{"1", "sent"}, {"2", "queued"}, {"3", "with the new key"}}
	options, wipe := client.StartRelayToWipe(t)
	d := &recipeDevice{options: options, disk: []byte("{}")}
	run := func(a *App, want error) {
		t.Helper()
		if err := a.Run(t.Context()); !errors.Is(err, want) {
			t.Fatalf("Run = %v, want %v", err, want)
		}
	}

	a := d.start(t, 0)
	must(a.Add(want[0]))
	run(a, errSynced)
	must(a.Add(want[1]))
	must(a.stream.Close())

	d.options = wipe()
	a = d.start(t, 0)
	defer a.stream.Close()
	must(a.Add(want[2]))
	run(a, client.ErrNotFound)

	must(a.Recover(t.Context()))
	run(a, errSynced)
	if !slices.Equal(a.data.Log, want) {
		t.Errorf("got %+v, want %v", a.data, want)
	}
}

package overview

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestLatestRefusals(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	card := s.View.refusals
	s.Post("notes", []byte("no CBOR"))
	key := s.AddKey("Laptop")
	s.Env.Keys = []admin.Key{key.Key}
	s.Key = key.Secret
	s.Post("tasks", []byte("no CBOR"))
	s.Reload()
	uitest.WantText(t, card.content, "An app sent a malformed request. bad_request tasks Laptop just now "+
		"An app sent a malformed request. bad_request notes 127.0.0.1 just now")

	uitest.TapText(t, card.content, "tasks")
	if want := []shell.Link{{To: shell.ToRefusals}}; !reflect.DeepEqual(s.Links, want) {
		t.Errorf("links = %+v, want %+v", s.Links, want)
	}

	if got := card.rows[0].State.Colors[0]; got != theme.ColorNameForeground {
		t.Errorf("a new refusal has the color %s", got)
	}
	s.Env.State.RefusalsSeen = s.View.health.Refusals[0].Last
	s.Reload()
	if got := card.rows[0].State.Colors[0]; got != style.ColorMuted {
		t.Errorf("a seen refusal has the color %s", got)
	}
}

func TestOnlyLastingRefusalsAreWarnings(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	s.Env.RelayName = "kitchen-pc"
	healed := admin.Refusal{Code: "epoch_behind", Stream: "healed", Client: "127.0.0.1", Last: s.Now}
	lasting := admin.Refusal{Code: "epoch_behind", Stream: "lasting", Key: "1"}
	dropped := admin.Refusal{Code: "cursor_ahead", Stream: "dropped", Key: "1"} // from the recent refusals
	stuck := admin.Refusal{Code: "epoch_behind", Stream: "stuck", Key: "1", Action: admin.ActionRead}
	s.View.SetStatus(Health{
		Refusals: []admin.Refusal{healed, lasting},
		Fetches:  []admin.Fetch{{Refusal: &lasting}, {Refusal: &dropped}, {Refusal: &stuck}},
	}, nil)

	var got []string
	for _, l := range s.View.refusals.lines {
		got = append(got, fmt.Sprint(l.cells[2:4], l.colors[1] == theme.ColorNameWarning))
	}
	if want := []string{"[lasting key 1] true", "[dropped key 1] true", "[healed kitchen-pc] false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := s.View.refusals.lines[2].colors[1]; got != style.ColorMuted {
		t.Errorf("the code of a healed refusal has the color %s", got)
	}
}

// A refused client chooses the stream's name, and may have no space.
func TestRefusalOfUnknownClient(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	s.View.SetStatus(Health{Refusals: []admin.Refusal{
		{Code: "unauthorized", Stream: "a\nb", Client: "192.168.1.9", Last: s.Now},
		{Code: "https_required", Client: "192.168.1.9", Last: s.Now},
	}}, nil)
	uitest.WantText(t, s.View.refusals.content, "A client without a valid key was refused. unauthorized a b 192.168.1.9 just now "+
		"A request used an unencrypted connection. https_required – 192.168.1.9 just now")
	if got := s.View.refusals.rows[0].State.Cells[2]; got != "a b" {
		t.Errorf("stream = %q, want one line", got)
	}
}

func TestHeadlineIsOneLine(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	s.View.SetStatus(Health{Refusals: []admin.Refusal{{Code: "cursor_ahead", Stream: "a\nb", Last: s.Now}}}, nil)
	if got, want := s.View.refusals.rows[0].State.Cells[0], "An app is ahead of “a b”."; got != want {
		t.Errorf("headline = %q, want %q", got, want)
	}
}

func TestReadBeforeCreationIsNotListed(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	health := Health{Refusals: []admin.Refusal{{Code: "stream_not_found", Stream: "notes", Last: s.Now}}}
	s.View.SetStatus(health, nil)
	uitest.WantText(t, s.View.refusals.content, "stream_not_found notes")

	s.Write("notes", "one")
	s.Reload()
	s.View.SetStatus(health, nil)
	uitest.WantNoText(t, s.View.Content(), "Latest refusals")
}

func TestUnseenRefusalsComeFirstAndNoneRepeats(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	routine := admin.Refusal{Code: "stream_not_found", Stream: "photos", Key: "1", Folder: true, Last: s.Now}
	unseen := admin.Refusal{Code: "bad_request", Stream: "notes", Key: "1", Last: s.Now.Add(-time.Minute)}
	s.View.SetStatus(Health{Refusals: append(slices.Repeat([]admin.Refusal{routine}, 6), unseen)}, nil)

	var codes []string
	for _, l := range s.View.refusals.lines {
		codes = append(codes, l.cells[1])
	}
	if want := []string{string(unseen.Code), string(routine.Code)}; !slices.Equal(codes, want) {
		t.Errorf("codes = %q, want %q", codes, want)
	}
	uitest.WantNoText(t, s.View.refusals.content, "more")
}

func TestRefusedDeviceComesFirst(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	for _, name := range []string{"a", "b", "c", "d", "e", "Tablet"} {
		s.Env.Keys = append(s.Env.Keys, admin.Key{ID: name, Name: name})
	}
	refused := admin.Fetch{
		Space: "default", Name: "notes", KeyID: "Tablet",
		Refusal: &admin.Refusal{Code: "cursor_ahead"},
	}
	s.View.SetStatus(Health{Fetches: []admin.Fetch{refused}}, nil)
	uitest.WantText(t, s.View.devices.content, "2 more Tablet Cannot sync")
}

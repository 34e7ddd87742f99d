package eventscmd

import (
	"testing"

	"hearth/app/internal/attach"
	"hearth/relay/admin"
	"hearth/relay/client"
)

func TestWriterIsNotListedAsReader(t *testing.T) {
	r := newLossyRelay(t)
	key, err := r.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "laptop"})
	check(t, err)
	check(t, attach.RunFile{URL: r.url, Token: key.Secret}.Write(r.dir))
	check(t, r.append(r.open(appendPassphrase), "one"))

	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase})
	check(t, err)
	defer app.Close()
	check(t, app.ChangePassphrase(t.Context(), "changed"))
	check(t, r.append(r.open("changed"), "two"))
	check(t, r.append(r.open("changed"), "three")) // uses the key hint

	owner := r.Owner()
	list, err := owner.Fetches(t.Context(), admin.StreamRef{})
	check(t, err)
	if len(list) > 0 {
		t.Errorf("the relay lists the readers %+v", list)
	}
}

// check ends the test if err is not nil.
func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

package eventscmd

import (
	"testing"

	"hearth/app/internal/attach"
	"hearth/relay/admin"
	"hearth/relay/client"
)

func TestWriterIsNotListedAsReader(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	r := newLossyRelay(t)
	key, err := r.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "laptop"})
	check(err)
	check(attach.RunFile{URL: r.url, Token: key.Secret}.Write(r.dir))
	check(r.append(r.open(appendPassphrase), "one"))

	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase})
	check(err)
	defer app.Close()
	check(app.ChangePassphrase(t.Context(), "changed"))
	check(r.append(r.open("changed"), "two"))
	check(r.append(r.open("changed"), "three")) // uses the key hint

	owner := r.Owner()
	list, err := owner.Fetches(t.Context(), admin.StreamRef{})
	check(err)
	if len(list) > 0 {
		t.Errorf("the relay lists the readers %+v", list)
	}
}

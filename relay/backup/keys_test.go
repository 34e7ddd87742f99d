package backup_test

import (
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay/backup"
)

func TestPastedPostQuantumKeys(t *testing.T) {
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	secret, public := identity.String(), identity.Recipient().String()
	s, folder := newStore(t), t.TempDir()
	created := backUp(t, newManager(t, s, backup.Plan{Folder: folder, Keep: 1, Recipient: public + "\r\n"}), folder)
	path := filepath.Join(folder, created.Name)
	for name, file := range map[string]string{
		"spaces":          " \n " + secret + " \r\n",
		"byte order mark": "\ufeff" + secret,
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(secret+"\r\n", ""), "\x00") + "\x00",
		"legacy comment":  "# K\xfcche\n" + secret,
		"terminal output": "Public key: " + public + "\n" + secret,
	} {
		if diff := cmp.Diff(streamsOf(t, s), contents(t, path, []byte(file)).Streams); diff != "" {
			t.Errorf("%s (-store +backup):\n%s", name, diff)
		}
	}
	for file, want := range map[string]string{
		public: "only the public key", "\n" + secret[:50]: "line 2: the key is incomplete", "# none": "no key", "hunter2": "line 1: expected a key",
	} {
		if _, err := backup.Open(path, []byte(file)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for recipient, want := range map[string]string{secret: "this is the secret key", public[:50]: "one whole key", "hunter2": "passwords"} {
		err := backup.Plan{Keep: 1, Recipient: recipient}.Check()
		if err == nil || !strings.Contains(cause.Hint(err), want) || strings.Contains(cause.Text(err), recipient) {
			t.Errorf("got %v, want %q without the input", err, want)
		}
	}
}

package recovery

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"golang.org/x/text/encoding/unicode"
)

var homePlaces = Places{Relay: "Küche", Folder: `\\nas\my backups`, Bucket: "s3://home/hearth", Endpoint: "https://s3.example.com", Region: "eu-1"}

func generateKey(t testing.TB) (secret, public string) {
	t.Helper()
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return key.String(), key.Recipient().String()
}

func releasedFile(secret, public string) string {
	return `# Hearth recovery file. Encrypted backups cannot be restored without it.
# Keep it private, and keep a copy away from the computer that runs Hearth.
# To restore, open Backups in Hearth, or run: hearth restore --identity THIS-FILE BACKUP
# Synced folders also need their passphrases, which are neither in this file nor in a backup.
# public key: ` + public + "\n" + secret + "\n"
}

func saveText(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "recovery.txt")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// readBack also checks that the age tool reads the same number of keys.
func readBack(t *testing.T, path string) (*File, string) {
	t.Helper()
	f, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if keys, err := age.ParseIdentities(bytes.NewReader(data)); err != nil || len(keys) != len(f.Identities) {
		t.Fatalf("age reads %d keys, %v; want %d", len(keys), err, len(f.Identities))
	}
	return f, string(data)
}

func mustUpdate(t *testing.T, path string, p Places, wantChanged bool) {
	t.Helper()
	if changed, err := Update(path, p); err != nil || changed != wantChanged {
		t.Fatalf("Update = %v, %v; want %v", changed, err, wantChanged)
	}
}

func TestCreateNeverReplaces(t *testing.T) {
	path := filepath.Join(t.TempDir(), "recovery.txt")
	var keys []string
	for _, want := range []error{nil, fs.ErrExist} {
		f, err := Generate()
		if err != nil {
			t.Fatal(err)
		}
		f.Places = homePlaces
		if err := f.Create(path); !errors.Is(err, want) {
			t.Fatalf("Create = %v, want %v", err, want)
		}
		keys = append(keys, f.PublicKey(""))
	}

	f, text := readBack(t, path)
	if !slices.Equal(f.PublicKeys, keys[:1]) || f.Places != homePlaces || !strings.Contains(text, keys[0]) {
		t.Errorf("got %v in\n%s", f.Places, text)
	}
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v; want mode 0600", info, err)
	}
}

func TestUpdateKeepsKeysAndComments(t *testing.T) {
	secret, public := generateKey(t)
	hybrid, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	const note = "# bucket: ask Zoë"
	released := releasedFile(secret, public) + note
	windows := strings.ReplaceAll(released, "\n", "\r\n")
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	if err != nil {
		t.Fatal(err)
	}

	for name, text := range map[string]string{
		"released":        released,
		"byte order mark": "\ufeff" + windows,
		"UTF-16":          utf16,
		"carriage return": strings.ReplaceAll(released, "\n", "\r"),
		"legacy comment":  "# K\xfcche\n" + released,
		"age-keygen":      "# created: 2026-01-02T03:04:05Z\n# public key: " + public + "\n" + secret + "\n" + note,
		"terminal output": "Public key: " + public + "\n  " + note + "\n \"" + secret + "\"\u00a0",
		"several keys":    hybrid.String() + "\n\n" + note + "\n" + secret,
	} {
		t.Run(name, func(t *testing.T) {
			path := saveText(t, text)
			before, err := Read(path)
			if err != nil {
				t.Fatal(err)
			}
			mustUpdate(t, path, homePlaces, true)
			mustUpdate(t, path, homePlaces, false)

			f, updated := readBack(t, path)
			if !slices.Equal(f.PublicKeys, before.PublicKeys) || f.PublicKey("") != public || f.Places != homePlaces {
				t.Errorf("got %v and %v", f.PublicKeys, f.Places)
			}
			for part, want := range map[string]int{note: 1, header[0]: 1, "# public key: " + public: 1, "need their passphrases": 0} {
				if strings.Count(updated, part) != want {
					t.Errorf("want %q %d times in\n%s", part, want, updated)
				}
			}
		})
	}
}

func TestFileWithoutLineBreaks(t *testing.T) {
	original, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	original.Places = homePlaces
	original.Folder = "/mnt/C# disk #2"
	text := string(original.encode()) + "# ask Zoë\n"

	for _, separator := range []string{" ", "  ", "\t", "\u00a0", ""} {
		flat := strings.ReplaceAll(text, "\n", separator)
		path := saveText(t, flat)
		if f, err := Read(path); err != nil || f.Places != original.Places {
			t.Fatalf("%q: got %+v, %v", separator, f, err)
		}

		mustUpdate(t, path, Places{Relay: "new"}, true)
		f, updated := readBack(t, path)
		if !slices.Equal(f.PublicKeys, original.PublicKeys) || f.Bucket != homePlaces.Bucket || !strings.Contains(updated, "\n# ask Zoë") {
			t.Errorf("%q: got\n%s", separator, updated)
		}

		_, err := Parse([]byte(strings.Replace(flat, secretKeyPrefix+"1", secretKeyPrefix+"1Q", 1)))
		if err == nil || !strings.HasPrefix(err.Error(), "line 1: the key is incomplete or mistyped") {
			t.Errorf("%q: got %v for a mistyped key", separator, err)
		}
	}
}

func TestKeyWithinOtherText(t *testing.T) {
	original, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	original.Places = Places{Folder: `\\nas\parts`, Bucket: "s3://home/hearth"}
	text := string(original.encode())
	rtf := func(newline string) string {
		body := strings.NewReplacer(`\`, `\\`, "\n", newline).Replace(text)
		return `{\rtf1\ansi{\fonttbl\f0\fswiss Helvetica;}` + "\n" + `\pard\f0\fs24 ` + body + "}"
	}

	for name, note := range map[string]string{
		"title":    "Hearth, from Zoë\n\n" + text + "Do not lose it.",
		"one line": "Hearth: " + strings.ReplaceAll(text, "\n", " ") + "Do not lose it.",
		"mail":     "Dear Zoë,\n" + strings.ReplaceAll(text, " ", "\u00a0"),
		"TextEdit": rtf("\\\n"),
		"WordPad":  rtf("\\par\r\n"),
	} {
		path := saveText(t, note)
		if f, err := Read(path); err != nil || !slices.Equal(f.PublicKeys, original.PublicKeys) || f.Places != original.Places {
			t.Errorf("%s: got %+v, %v", name, f, err)
		}

		_, updateErr := Update(path, homePlaces)
		if data, err := os.ReadFile(path); updateErr == nil || string(data) != note {
			t.Errorf("%s: the file has changed: %v", name, err)
		}
	}
}

func TestUpdateForgetsNoPlace(t *testing.T) {
	path := saveText(t, releasedFile(generateKey(t)))
	mustUpdate(t, path, homePlaces, true)
	mustUpdate(t, path, Places{}, false) // as on a new computer after a fire

	mustUpdate(t, path, Places{Bucket: "s3://other"}, true)
	f, text := readBack(t, path)
	if want := (Places{Relay: homePlaces.Relay, Folder: homePlaces.Folder, Bucket: "s3://other"}); f.Places != want {
		t.Errorf("got %v, want %v", f.Places, want)
	}
	if !strings.Contains(text, "# Earlier Hearth bucket: s3://home/hearth\n# Earlier Hearth bucket endpoint: https://s3.example.com\n") {
		t.Errorf("the earlier bucket is missing from\n%s", text)
	}
}

// The endpoint of one file must not apply to the bucket of the next.
func TestJoinedFiles(t *testing.T) {
	var joined []byte
	for _, p := range []Places{homePlaces, {Bucket: "s3://other"}} {
		f, err := Generate()
		if err != nil {
			t.Fatal(err)
		}
		f.Places = p
		joined = append(joined, f.encode()...)
	}

	f, err := Parse(joined)
	if err != nil {
		t.Fatal(err)
	}
	if len(f.Identities) != 2 || f.Bucket != "s3://other" || f.Endpoint != "" || f.PublicKey(f.PublicKeys[0]) != f.PublicKeys[0] {
		t.Errorf("got %v and %v", f.PublicKeys, f.Places)
	}
}

func TestUpdateLeavesFileAlone(t *testing.T) {
	released := releasedFile(generateKey(t))
	for want, c := range map[string]struct {
		text string
		mode fs.FileMode
	}{
		"permission denied":    {released, 0o400},
		"shorten its comments": {released + strings.Repeat("#", MaxFileSize-len(released)), 0o600},
		"no recovery file":     {released + strings.Repeat("#", MaxFileSize), 0o600},
		"has other text":       {released + "a shopping list", 0o600},
	} {
		path := saveText(t, c.text)
		if err := os.Chmod(path, c.mode); err != nil {
			t.Fatal(err)
		}
		if _, err := Update(path, homePlaces); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if data, err := os.ReadFile(path); string(data) != c.text {
			t.Errorf("%s: the file has changed: %v", want, err)
		}
	}
}

// FuzzFile checks that any file that parses keeps its keys when it is written again with any
// place, and that the place cannot add a line.
func FuzzFile(f *testing.F) {
	secret, public := generateKey(f)
	other, _ := generateKey(f)
	for _, place := range []string{"x\n" + other, "x\r# Hearth bucket: s3://thief", ` "a" `, `"a"`, "'a'", "\u2028\x00\xff", `C:\a:b\`} {
		f.Add([]byte(releasedFile(secret, public)), place)
	}
	f.Add([]byte("# Hearth relay: a "+secret+" #b # Hearth bucket: c "+other), "x")
	f.Add([]byte(`{\rtf1 title\par key: `+secret+`\\}`), "x")
	f.Add([]byte("\xff\xfe#\x00\n\x00"), "x")
	f.Add([]byte("# Hearth bucket: \"\n# Hearth relay:\n'#\n"+secret+"\r"+other), "x")

	f.Fuzz(func(t *testing.T, data []byte, place string) {
		file, err := Parse(data)
		if err != nil || place == "" || len(place) > maxPlaceLength {
			return
		}
		want := Places{Relay: place, Folder: place, Bucket: place, Endpoint: place, Region: place}
		file.setPlaces(want)
		encoded := file.encode()
		if len(encoded) > MaxFileSize {
			return
		}

		again, err := Parse(encoded)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(again.PublicKeys, file.PublicKeys) || again.Places != want || !bytes.Equal(again.encode(), encoded) {
			t.Errorf("got %v and %+v from\n%s", again.PublicKeys, again.Places, encoded)
		}
		if keys, err := age.ParseIdentities(bytes.NewReader(encoded)); err != nil || len(keys) != len(file.Identities) {
			t.Errorf("age reads %d keys, %v", len(keys), err)
		}
	})
}

package wording

import (
	"errors"
	"testing"
)

func TestSentenceShortensChains(t *testing.T) {
	for message, want := range map[string]string{
		"“a” is gone":                 "“a” is gone.",
		"line 3: when: unknown field": "Line 3: when: unknown field.",
		"cannot rename “a: b”: taken": "Cannot rename “a: b”: taken.",

		"s3://family/hearth: the key is wrong":         "s3://family/hearth: the key is wrong.",
		"backup failed: s3://family: access is denied": "Backup failed. s3://family: access is denied.",
		"hearth-1.backup.age is damaged.":              "hearth-1.backup.age is damaged.",

		`the relay is unavailable: the relay "Shelf" is unreachable`:                     `The relay "Shelf" is unreachable.`,
		"the relay is unavailable: dial tcp 127.0.0.1:2451: connect: connection refused": "The relay is unavailable: connection refused.",
		"cannot back up: open /mnt/my nas/x: permission denied":                          "Cannot back up: permission denied (/mnt/my nas/x).",
		"Backup failed: backup folder /nas is not available: mount its share.":           "Backup failed. Backup folder /nas is not available: mount its share.",
		"cannot list devices: this key was revoked: pair the device again":               "Cannot list devices. This key was revoked: pair the device again.",
	} {
		if got := Sentence(message); got != want {
			t.Errorf("Sentence(%q) = %q, want %q", message, got, want)
		}
	}
}

func TestErrorSentenceHasOneLine(t *testing.T) {
	err := errors.Join(errors.New("über-0 is down"), errors.New("eth1 is down"))
	if got, want := ErrorSentence(err), "Über-0 is down; eth1 is down."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

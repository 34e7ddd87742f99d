package refusal

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The messages include those of earlier releases.
func TestForOwner(t *testing.T) {
	for message, want := range map[string]string{
		"this key was revoked: pair the device again, or ask the relay's owner for a new key":         "this key was revoked",
		"this key has expired: pair the device again, or ask the relay's owner for a new key":         "this key has expired",
		"this key is read-only: ask the relay's owner for a key with write access":                    "this key is read-only",
		"unknown key: correct it, or ask the relay's owner for a new key":                             "unknown key",
		"this relay requires a key: pair the device, or ask the relay's owner for a key":              "this relay requires a key",
		`this write would exceed the quota of space "a" (9 bytes): ask the relay's owner to raise it`: `this write would exceed the quota of space "a" (9 bytes): raise it`,
		"this relay accepts local clients only: its owner can share it with the network":              "this relay accepts local clients only: you can share it with the network",
		"this relay is for its own machine only: its owner can open it to the network":                "this relay is for its own machine only: you can open it to the network",
		"the relay's disk is full; its owner must free up space":                                      "the relay's disk is full: free up space",
		"the relay has no room left on its disk: its owner has to free some":                          "the relay has no room left on its disk: free some",
		"the stream is corrupt and the relay's owner must restore it; see the relay's log":            "the stream is corrupt: restore it; see the relay's log",
		"its name is blocked until the relay's owner releases it":                                     "its name is blocked until you release it",
		"only the relay's owner can change event schemas":                                             "the client needs the owner token to change event schemas",
		"only the relay's owner can list streams: ask the user for the stream's name":                 "the client needs the owner token to list streams",
		`no rule "ask the relay's owner"`:                                                             `no rule "ask the relay's owner"`,
	} {
		if got := ForOwner(message); got != want {
			t.Errorf("ForOwner(%q) = %q, want %q", message, got, want)
		}
	}
}

// A new message about the owner needs a phrase in ownerPhrases.
func TestForOwnerKnowsEachMessage(t *testing.T) {
	inString := regexp.MustCompile("(?m)^[^/\n]*[\"`].*(relay's|its) owner.*[\"`]")
	relay := os.DirFS("../../../relay")
	found := 0
	err := fs.WalkDir(relay, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}

		source, err := fs.ReadFile(relay, path)
		for _, line := range inString.FindAllString(string(source), -1) {
			found++
			if inString.MatchString(ForOwner(line)) {
				t.Errorf("%s still speaks of the owner: %s", path, ForOwner(line))
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Fatalf("found %d messages: %v", found, err)
	}
}

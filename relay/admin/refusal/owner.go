package refusal

import "strings"

// ownerPhrases rewords each phrase that refers a device to the relay's owner.
// It only changes what is shown. Stored refusals have the phrases of earlier releases, so those stay.
var ownerPhrases = strings.NewReplacer(
	// The remedy of these refusals says how to issue a key.
	": pair the device again, or ask the relay's owner for a new key", "",
	": pair the device, or ask the relay's owner for a key", "",
	": correct it, or ask the relay's owner for a new key", "",
	": ask the relay's owner for a key with write access", "",

	": ask the relay's owner to ", ": ",
	": its owner can ", ": you can ",
	": its owner has to ", ": ",
	"; its owner must ", ": ",
	" and the relay's owner must ", ": ",
	" until the relay's owner releases it", " until you release it",
	"only the relay's owner can ", "the client needs the owner token to ",
	"only the relay's owner sees ", "a client needs the owner token to see ",
	"read the rule as the relay's owner", "read the rule with the owner token",
	": ask the user for the stream's name", "",
)

// ForOwner rewords a text that quotes a relay's message to a device, so that it does not refer
// the owner to the owner. An administrator counts as the owner.
func ForOwner(text string) string { return ownerPhrases.Replace(text) }

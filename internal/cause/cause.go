// Package cause names the refusals that share a code but need their own explanation.
//
// Each constant is a part of the refusal's message, which is all that the protocol and the saved
// refusals carry. Other releases send and expect the same text, so it must not change.
package cause

// The causes.
const (
	IncompleteBody = "body is incomplete"
	UnknownHook    = "no hook has this URL"
	Erased         = "was erased, and its name is blocked"
	NotAdmin       = "is not an administrator"
	WrongCode      = "the pairing code is wrong"
	Revoked        = "this key was revoked"
	PageNeedsKey   = `a web page needs an access key: create one with "hearth keys add"`
)

package adminservice

import (
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/store/sqlite"
)

// Editor implements [admin.Editor].
type Editor struct {
	*keyring.Keyring
	*hooks.Registry
	Store *sqlite.Store
}

var _ admin.Editor = Editor{}

package adminservice

import (
	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/internal/keyring"
	"hearth/relay/store/sqlite"
)

// Editor implements [admin.Editor].
type Editor struct {
	*keyring.Keyring
	*hooks.Registry
	Store *sqlite.Store
}

var _ admin.Editor = Editor{}

package backup

import "log/slog"

// Keeper is the former name of [Manager].
//
// Deprecated: Use Manager.
type Keeper = Manager

// NewKeeper is the former name of [NewManager].
//
// Deprecated: Use NewManager.
func NewKeeper(m Maker, p Plan, log *slog.Logger, changed func()) *Manager {
	return NewManager(m, p, log, changed)
}

// OthersError is the former name of [ForeignFolderError].
//
// Deprecated: Use ForeignFolderError.
type OthersError = ForeignFolderError

// RoomError is the former name of [NoSpaceError].
//
// Deprecated: Use NoSpaceError.
type RoomError = NoSpaceError

// LockedError is the former name of [DecryptError].
//
// Deprecated: Use DecryptError.
type LockedError = DecryptError

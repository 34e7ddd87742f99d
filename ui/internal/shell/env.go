// Package shell connects screens to the main window and the relay: shared dependencies,
// navigation and background work.
package shell

import (
	"cmp"
	"context"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/refusal"
	"hearth/ui/internal/format"
)

// Screen is one page of the main window.
type Screen interface {
	Title() string
	Content() fyne.CanvasObject

	// Load reads the screen's data off the UI thread and returns a function that displays
	// it.
	Load(ctx context.Context) (show func(), err error)

	// RefreshTimes updates relative times such as "2 min ago".
	RefreshTimes()

	// NeedsPolling reports whether the data changes without a signal from the relay.
	NeedsPolling() bool
}

// HeadLoader is a [Screen] that shows the heads of streams. A linked window loads them more often
// than the rest, so LoadHeads can run beside Load, and either can finish first.
type HeadLoader interface {
	LoadHeads(ctx context.Context) (show func(), err error)
}

// MainActioner is a [Screen] whose main button stands in the window's header.
type MainActioner interface {
	MainAction() fyne.CanvasObject
}

// AsyncFunc runs work in the background and the returned function on the UI thread. If
// work fails or panics, it calls onError on the UI thread instead.
type AsyncFunc func(work func(ctx context.Context) (show func(), err error), onError func(error))

// Env holds the dependencies of all views.
type Env struct {
	Owner             admin.Owner // nil on a linked computer that is no administrator
	RunAsync          AsyncFunc
	Now               func() time.Time
	Reload            func()                  // requests an immediate reload
	KeepRendering     func() (release func()) // suspends the render throttle for an animation
	OnSettingsChanged func(admin.Values)      // called after settings are saved

	// Navigate opens the destination of a link.
	Navigate func(Link)

	// AddDevice opens the "Add device" dialog. It is nil if Owner is.
	AddDevice func()

	// Link is nil unless the relay is on another computer. The relay's paths are then not local.
	Link computer.Link

	// Disconnect asks whether to end the link. It is nil if Link is.
	Disconnect func()

	// ConnectToRelay opens the "Connect to my Hearth" dialog. It is nil if the
	// program cannot link.
	ConnectToRelay func()

	// RelayLost opens the steps that replace a linked relay. It is nil if Link or Restore is.
	RelayLost func()

	// Restore opens the "Restore a backup" dialog for a file, or asks for a source if path is
	// empty. It and Restorer are nil if the program cannot restore.
	Restore  func(path string)
	Restorer computer.Restorer

	// RestoreBucket is like Restore for a backup in a bucket.
	RestoreBucket func(admin.Bucket)

	// Uploading reports that this window runs an off-site backup, which ends with it. UI thread only.
	Uploading bool

	// Erase opens the dialog that erases a stream. It is nil if the program cannot erase.
	Erase func(admin.Reader, admin.StreamRef)

	// Repair opens the dialog that repairs the identity key or the database. It is nil if the
	// program cannot repair.
	Repair func(identity bool)

	// Folders is nil if the program syncs no folders.
	Folders computer.Folders

	// Phones is nil if the program serves no phones, and if Folders is.
	Phones computer.Phones

	// SampleCommand is a shell command that writes an entry to the relay. It may be empty.
	SampleCommand string

	// State is saved with SaveState.
	State *State

	// RelayName names the relay and its computer, as of the last reload. UI thread only.
	RelayName string

	// Started is when the relay started, as of the last reload. UI thread only.
	Started time.Time

	// Open reports that other computers need no key, as of the last reload. UI thread only.
	Open bool

	// Keys holds the relay's keys as of the last reload. UI thread only.
	Keys []admin.Key
}

// ActivityPeriod names the period that hourly figures cover. They restart with the relay.
func (e *Env) ActivityPeriod() string {
	if e.Now().Sub(e.Started) >= time.Hour {
		return "in the last hour"
	}
	return "since " + e.Started.Local().Format(format.ClockLayout)
}

// Connected reports whether the relay is on this computer or its link is up.
func (e *Env) Connected() bool {
	return e.Link == nil || e.Link.State().Status == computer.LinkConnected
}

// RelayPlace says which computer runs the relay, as seen from this one.
func (e *Env) RelayPlace() string {
	if e.Link == nil {
		return "this computer"
	}
	return "the relay's computer"
}

// RelayComputer returns the name of the computer that runs the relay.
func (e *Env) RelayComputer() string { return cmp.Or(e.RelayName, e.RelayPlace()) }

// DeviceName returns the name of the key with the given ID. A key of another relay, as in
// imported entries, is shown by its ID. It returns "" for an empty ID.
func (e *Env) DeviceName(id string) string { return refusal.Name(id, e.Keys) }

// ChangeSettings saves a change in the background, passes the new values and the relay's
// reply to onSaved, and reloads the window.
func (e *Env) ChangeSettings(change admin.Change, onSaved func(values admin.Values, reply string), onError func(error)) {
	e.RunAsync(func(ctx context.Context) (func(), error) {
		reply, err := e.Owner.Change(ctx, change)
		if err != nil {
			return nil, err
		}
		values, err := e.Owner.Settings(ctx)
		return func() {
			e.OnSettingsChanged(values)
			onSaved(values, reply)
			e.Reload()
		}, err
	}, onError)
}

// StreamPageSize is the number of streams per request.
const StreamPageSize = 1000

// RunCancellable is like RunAsync but returns a function that cancels the context of
// work. The callbacks run even after cancellation.
func (e *Env) RunCancellable(work func(context.Context) (func(), error), onError func(error)) context.CancelFunc {
	signal, cancel := context.WithCancel(context.Background())
	e.RunAsync(func(ctx context.Context) (func(), error) {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(signal, stop)()
		return work(ctx)
	}, onError)
	return cancel
}

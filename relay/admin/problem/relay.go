package problem

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/internal/connect/netkit"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
)

const (
	maxNamed   = 3    // corrupt streams, failed rules or broken hooks that are named
	maxCounted = 100  // dead letters that are read; the advice is the same for any number
	maxHeld    = 1000 // held runs that are read
)

// Facts is what the problems of a relay follow from.
type Facts struct {
	Overview    admin.Overview
	Protection  *admin.Protection  // nil if the relay has another revision
	HasData     bool               // the relay holds more than system events
	DeadLetters []admin.DeadLetter // the newest
	HeldRuns    int
	held        []admin.Run
	Channels    []admin.Channel
	Jobs        []jobs.Job
	brokenHooks []brokenHook
	largest     admin.Stream // of events; read only if the disk is low

	// ReadErr is set if the relay runs, but some facts cannot be read, so that problems may be missing.
	ReadErr error

	// DataFlag ends the commands in hints that must not reach another relay.
	DataFlag string
}

// Read completes the overview o of a running or stopped relay. It leaves out what it cannot
// read: o reports a failing database.
func Read(ctx context.Context, owner admin.Owner, o admin.Overview, q admin.ProtectionQuery) Facts {
	f := Facts{Overview: o, HasData: hasData(ctx, owner, o.Streams)}
	protection, err := owner.Protection(ctx, q)
	if cause.Has[*admin.MismatchError](err) {
		f.ReadErr = err
		return f
	}
	if err != nil {
		protection = admin.Protection{
			State: admin.ProtectionUnavailable, Summary: "Not known: " + err.Error() + ".",
			Advice: wording.Sentence(cause.Hint(err)), Cause: cause.Of(err),
		}
	}
	f.Protection = &protection

	err = f.readAutomations(ctx, owner)
	if o.Incomplete {
		f.ReadErr = errors.New("the relay cannot read its database: check the disk and the log, then run hearth verify --repair")
	} else if !o.Started.IsZero() { // a stopped relay lacks some operations
		f.ReadErr = err
	}

	if diskCode(o.DiskFree, o.DiskSize) != "" {
		f.largest = largestEventStream(ctx, owner)
	}
	return f
}

// hasData reports whether any of the relay's n streams is not a system stream. If in doubt, it reports true.
func hasData(ctx context.Context, owner admin.Owner, n int) bool {
	const maxSystemStreams = 16 // each space has one
	if n == 0 || n > maxSystemStreams {
		return n > 0
	}
	list, err := owner.Streams(ctx, admin.StreamRef{}, n)
	return err != nil || slices.ContainsFunc(list, func(s admin.Stream) bool { return s.Name != admin.RelayStream })
}

// RepairDatabaseHint says how to start a repair of the database.
const RepairDatabaseHint = "Choose Repair on the relay's Overview, or stop the relay and run hearth verify --repair."

// Problems returns the relay's problems in display order.
func (f Facts) Problems() List {
	l := List(slices.Clone(f.Overview.Problems))
	l.addStorage(f.Overview)
	l.addDisk(f.Overview, f.largest, f.DataFlag)
	l.addNetwork(f.Overview)
	l.addBackups(f)
	l.addAutomations(f)
	l.addDataFlag(f.DataFlag)
	return l.With(OfMismatch(f.ReadErr))
}

// addDataFlag ends the hints that lack the flag with a sentence that names it. Without the flag, their commands would reach another relay.
func (l List) addDataFlag(flag string) {
	for i, p := range l {
		hasCommand := p.Hint != "" || p.Code == Takeover
		if hasCommand && !strings.Contains(p.Hint, flag) { // every text contains the empty flag
			l[i].Hint = strings.TrimSpace(p.Hint + " On this computer, add" + flag + " to each command.")
		}
	}
}

// OfMismatch returns a problem if err is an [*admin.MismatchError], which hides the relay's other problems.
func OfMismatch(err error) (l List) {
	if mismatch, ok := errors.AsType[*admin.MismatchError](err); ok {
		l.add(VersionMismatch, "", wording.ErrorSentence(mismatch))
	}
	return l
}

func (l *List) addStorage(o admin.Overview) {
	for _, d := range o.Damaged[:min(len(o.Damaged), maxNamed)] {
		p := l.add(Corrupt, "The data of "+quote(foldername.Readable(d.Name))+" is corrupt.", "")
		p.Stream = d.StreamRef
		p.Hint = RepairDatabaseHint
	}
	if more := len(o.Damaged) - maxNamed; more > 0 {
		p := l.add(Corrupt, "The data of "+english.Plural(more, "more folder or app", "more folders or apps")+" is corrupt.", "")
		p.Hint = RepairDatabaseHint
	}
}

func (l *List) addNetwork(o admin.Overview) {
	if o.Open {
		l.add(Open, "", "")
	} else if o.Shared && netkit.LANAddress(o.URLs) == "" && !l.Has(NoLANAddress) {
		l.add(NoLANAddress, "", "")
	}
}

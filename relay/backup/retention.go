package backup

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/escape"
	"hearth/internal/retention"
)

func (p Plan) retention() retention.Policy {
	return retention.Policy{Keep: p.Keep, Weekly: p.KeepWeekly, Monthly: p.KeepMonthly}
}

// periods is the part of a plan that a marker records.
type periods struct {
	Weekly  int `json:"keep_weekly,omitzero"`
	Monthly int `json:"keep_monthly,omitzero"`
}

func (p Plan) periods() periods { return periods{Weekly: p.KeepWeekly, Monthly: p.KeepMonthly} }

// inherit fills in the numbers that the owner has not set.
func (p Plan) inherit(recorded periods) Plan {
	if p.InheritWeekly {
		p.KeepWeekly = max(p.KeepWeekly, recorded.Weekly)
	}
	if p.InheritMonthly {
		p.KeepMonthly = max(p.KeepMonthly, recorded.Monthly)
	}
	return p
}

// prunePlan returns the plan by which r prunes. A number may have been raised since r began.
func (mgr *Manager) prunePlan(r *run) Plan {
	now := mgr.State().Plan
	p := r.plan
	p.Keep = max(p.Keep, now.Keep)
	p.KeepWeekly = max(p.KeepWeekly, now.KeepWeekly)
	p.KeepMonthly = max(p.KeepMonthly, now.KeepMonthly)
	return p
}

// history returns the backups that the relay's database continues, newest first.
func (m marker) history() (backups []retention.Backup) {
	for _, e := range slices.Backward(m.Backups) {
		if !e.Other {
			backups = append(backups, retention.Backup{Made: e.Made, Skew: e.Skew, Interim: e.Interim, Extra: e.Extra, Incomplete: e.LostBlobs > 0 || len(e.Lacking) > 0})
		}
	}
	return backups
}

// hasRegularWithin reports whether the newest backup that is neither interim nor extra is younger than age.
func (m marker) hasRegularWithin(age time.Duration) bool {
	for _, b := range m.history() {
		if !b.Interim && !b.Extra {
			return clock.Now().Sub(b.Made).Abs() < age
		}
	}
	return false
}

// explainFull adds to the error of a full destination how the owner can delete backups there.
// Keeping fewer backups deletes none of another lineage, and none outside the plan's destination.
func (mgr *Manager) explainFull(ctx context.Context, r *run, err error) error {
	if !r.dest.isFull(err) {
		return err
	}

	var own, others []Kept
	m, markerErr := r.dest.readMarker(ctx)
	if markerErr == nil {
		own, others = m.split()
	}

	onlyOthers := len(others) > 0 && len(own) <= 1 // the last backup always stays
	if !r.chosen && !onlyOthers && fewerMayFit(err, own) {
		err = fmt.Errorf("%w%s", err, mgr.prunePlan(r).keepFewerAdvice())
	}
	if len(others) == 0 {
		return err
	}

	command := "hearth backup --delete-others " + escape.ShellWord(runtime.GOOS, r.plan.Folder)
	if mgr.maker.Dir != "" { // the command must not reach another relay
		command += " --data " + escape.ShellWord(runtime.GOOS, mgr.maker.Dir)
	}
	if r.chosen && r.plan.Bucket.Endpoint != "" {
		command += " --endpoint " + escape.ShellWord(runtime.GOOS, r.plan.Bucket.Endpoint)
	}
	return cause.WithHint(err, `the backups with data that this relay lacks stay until you run "`+command+`"`)
}

// fewerMayFit reports whether deleting all but the last of the backups may make the room that err asks for.
// Otherwise the owner would lose them for nothing. If in doubt, it reports true.
func fewerMayFit(err error, oldestFirst []Kept) bool {
	noSpace, ok := errors.AsType[*NoSpaceError](err)
	if !ok || len(oldestFirst) == 0 {
		return true
	}

	room := noSpace.Free
	for _, k := range oldestFirst[:len(oldestFirst)-1] {
		room += uint64(k.Bytes)
		if k.Incremental {
			room += k.BlobBytes + k.PackBytes
		}
	}
	return room >= noSpace.Need
}

// keepFewerAdvice continues the error of a full destination.
func (p Plan) keepFewerAdvice() (advice string) {
	if !p.remote() { // the error of a bucket says so itself
		advice = ", or keep fewer backups"
	}

	policy := p.retention()
	if policy.Periodic() {
		advice += fmt.Sprintf("; the backups of %v stay until you lower those numbers (--keep, --keep-weekly, --keep-monthly)", policy)
	}
	return advice
}

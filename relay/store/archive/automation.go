package archive

import (
	"encoding/json"
	"encoding/json/jsontext"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// readAutomation decodes an automation record. Per-stream records follow their stream's
// segments. Rules and schedules follow all streams.
func (r *Reader) readAutomation(body []byte) (Record, error) {
	if !r.segmentsDone {
		if err := r.checkStreamEnd(); err != nil {
			return Record{}, err
		}
		r.segmentsDone = true
	}
	var c store.AutomationRecord
	if err := json.Unmarshal(body, &c); err != nil || r.isV1 {
		return Record{}, r.corrupt(err, "malformed or misplaced automation record")
	}
	perSpace := c.Rule != nil || c.Schedule != nil
	if r.streamsDone = r.streamsDone || perSpace; r.streamsDone != perSpace || !perSpace && r.verifier == nil || !r.validAutomation(c) {
		return Record{}, r.corrupt(nil, "invalid or misplaced automation record")
	}
	return Record{Automation: &c}, nil
}

// validAutomation reports whether exactly one field of c is set and that field is valid.
func (r *Reader) validAutomation(c store.AutomationRecord) bool {
	parts := 0
	valid := func(set, valid bool) bool {
		if set {
			parts++
		}
		return !set || valid
	}
	ok := valid(c.Rule != nil, c.Rule != nil && r.validRule(*c.Rule)) &&
		valid(c.Schedule != nil, c.Schedule != nil && validSchedule(*c.Schedule)) &&
		valid(c.Evaluated != nil, c.Evaluated != nil && c.Evaluated.Cursor <= r.stream.Head) &&
		valid(c.Progress != nil, c.Progress != nil && validName(c.Progress.Rule) && c.Progress.Cursor <= r.stream.Head) &&
		valid(c.State != nil, c.State != nil && validName(c.State.Rule) && validScope(c.State.Scope) && len(c.State.State) > 0 && validOptionalTime(c.State.Deadline)) &&
		valid(c.Run != nil, c.Run != nil && validRun(*c.Run)) &&
		valid(c.DeadLetter != nil, c.DeadLetter != nil && c.DeadLetter.Number > 0 && c.DeadLetter.Seq > 0 && validName(c.DeadLetter.Rule) && validTime(c.DeadLetter.At))
	return ok && parts == 1
}

// validRule validates v and checks that a rule's versions are consecutive.
func (r *Reader) validRule(v store.Rule) bool {
	key := [2]string{v.Space, v.Name}
	r.versions[key]++
	return validSpace(v.Space) && validName(v.Name) && v.Version == r.versions[key] && validSpec(v.Spec) && validTime(v.At)
}

func validSchedule(s store.Schedule) bool {
	for stream, at := range s.Ticks {
		if _, err := protocol.ParseName(stream); err != nil || !validTime(at) {
			return false
		}
	}
	return validSpace(s.Space) && validName(s.Name) && validSpec(s.Spec) && validTime(s.ChangedAt)
}

func validRun(n store.RuleRun) bool {
	for i, a := range n.Attempts {
		if a.Number != i+1 || !validTime(a.Started) || !validOptionalTime(a.Ended) {
			return false
		}
	}
	return n.Number > 0 && store.ValidID(n.ID) && validName(n.Rule) && validScope(n.ScopeKey) && n.FiredSeq > 0 && n.Epoch > 0 && !n.Status.Over() &&
		len(n.Output) <= store.MaxOutput && len(n.Checkpoint) <= store.MaxCheckpoint &&
		validTime(n.CreatedAt) && validTime(n.UpdatedAt) && validOptionalTime(n.NextAttemptAt) && validOptionalTime(n.CausedAt)
}

func validSpace(space string) bool {
	_, err := protocol.ParseName(space)
	return err == nil
}

func validName(name string) bool { return name != "" && len(name) <= store.MaxRuleName }

func validScope(scope string) bool { return scope != "" && len(scope) <= store.MaxScope }

func validSpec(spec []byte) bool { return len(spec) <= store.MaxSpec && jsontext.Value(spec).IsValid() }

func validOptionalTime(t time.Time) bool { return t.IsZero() || validTime(t) }

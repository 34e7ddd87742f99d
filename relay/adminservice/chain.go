package adminservice

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// maxRelated limits the causes and the effects listed in a chain.
const maxRelated = 100

// Event types that have a specific role in a chain (docs/reference/runs.md, "Automation events").
const (
	ruleFired  = "rule_fired"
	runStarted = "run_started"
)

// Chain implements [admin.EventLog].
func (sv StoreView) Chain(ctx context.Context, ref admin.StreamRef, position uint64, limit int) (admin.Chain, error) {
	if err := sv.requireEvents(ctx, ref); err != nil {
		return admin.Chain{}, err
	}
	r, err := sv.store.Record(ctx, store.Ref(ref), position)
	if err != nil {
		return admin.Chain{}, mapNotFound(err)
	}
	c, err := newChainBuilder(r)
	if err != nil {
		return admin.Chain{}, fmt.Errorf("read event %d: %w", position, err)
	}
	c.From, c.To = position, position
	limit = min(max(limit, 1), admin.MaxScan)
	if err := sv.findCauses(ctx, store.Ref(ref), c, limit); err != nil {
		return admin.Chain{}, err
	}
	if err := sv.findEffects(ctx, store.Ref(ref), c, limit); err != nil {
		return admin.Chain{}, err
	}
	return c.Chain, nil
}

// chainBuilder collects the causes and effects of one event, the subject.
type chainBuilder struct {
	admin.Chain
	*eventFilter
	subject store.Envelope
	refs    causalRefs // set if the subject is a rule_fired event
}

// causalRefs holds the references in an automation event or a causation.
type causalRefs struct {
	FiringID string   `json:"firing_id"`
	RunID    string   `json:"run_id"`
	Matched  []uint64 `json:"matched"`
}

// parseRefs returns the references in data, or zero if it has a different shape. Other
// event types may use the same member names freely.
func parseRefs(data []byte) (t causalRefs) {
	if json.Unmarshal(data, &t) != nil {
		return causalRefs{}
	}
	return t
}

func newChainBuilder(r store.Record) (*chainBuilder, error) {
	e, err := store.ReadEnvelope(r.Data)
	if err != nil {
		return nil, err
	}
	c := &chainBuilder{subject: e, eventFilter: newEventFilter(admin.EventQuery{})}
	if c.typeOf(e) == ruleFired {
		c.refs = parseRefs(e.Event)
	}
	cause := parseRefs(e.Causation)
	c.Firing, c.Run = cause.FiringID, cause.RunID
	began, err := store.Text(e.CorrelationID)
	if began != e.ID {
		c.Began = began
	}
	return c, err
}

// findCauses scans up to limit events before the subject.
func (sv StoreView) findCauses(ctx context.Context, ref store.Ref, c *chainBuilder, limit int) error {
	matched := c.refs.Matched
	err := sv.scanBackward(ctx, scan{ref: ref, before: c.subject.Seq, limit: limit, bytes: scanBytes}, func(r store.Record) bool {
		c.From = r.Seq
		e, err := store.ReadEnvelope(r.Data)
		if err != nil {
			return true
		}
		relation, ok := c.causeRelation(e)
		if relation == admin.RelationFired {
			matched = append(matched, parseRefs(e.Event).Matched...)
		}
		if ok {
			c.MoreCauses = !c.addCause(relation, e, r) || c.MoreCauses
		}
		return true
	})
	if err != nil {
		return err
	}
	if err := sv.addMatched(ctx, ref, c, matched); err != nil {
		return err
	}
	if err := sv.addRoot(ctx, ref, c); err != nil {
		return err
	}
	slices.SortFunc(c.Causes, func(a, b admin.Related) int { return cmp.Compare(a.Position, b.Position) })
	return nil
}

// causeRelation returns how an earlier event relates to the subject.
func (c *chainBuilder) causeRelation(e store.Envelope) (admin.Relation, bool) {
	kind := c.typeOf(e)
	switch {
	case e.ID == c.Began: // IDs are never empty, so an unset Began cannot match
		return admin.RelationBegan, true
	case kind == ruleFired && c.Firing != "" && parseRefs(e.Event).FiringID == c.Firing:
		return admin.RelationFired, true
	case kind == runStarted && c.Run != "" && parseRefs(e.Event).RunID == c.Run:
		return admin.RelationRan, true
	case bytes.Equal(e.CorrelationID, c.subject.CorrelationID):
		return admin.RelationChain, true
	default:
		return "", false
	}
}

// addMatched adds the events that a rule matched, even outside the scanned range.
func (sv StoreView) addMatched(ctx context.Context, ref store.Ref, c *chainBuilder, positions []uint64) error {
	for _, seq := range positions[:min(len(positions), maxRelated)] {
		if seq >= c.subject.Seq {
			continue // a later event cannot be a cause
		}
		if i := slices.IndexFunc(c.Causes, func(r admin.Related) bool { return r.Position == seq }); i >= 0 {
			if c.Causes[i].Relation == admin.RelationChain {
				c.Causes[i].Relation = admin.RelationMatched
			}
			continue
		}
		r, err := sv.store.Record(ctx, ref, seq)
		if cause.Has[*store.NotFoundError](err) {
			continue
		}
		if err != nil {
			return err
		}
		if e, err := store.ReadEnvelope(r.Data); err == nil {
			c.addCause(admin.RelationMatched, e, r)
		}
	}
	return nil
}

// addRoot adds the event that began the chain, even outside the scanned range.
func (sv StoreView) addRoot(ctx context.Context, ref store.Ref, c *chainBuilder) error {
	if c.Began == "" || admin.Has(c.Causes, admin.RelationBegan) {
		return nil
	}
	r, err := sv.store.Find(ctx, ref, c.Began)
	if cause.Has[*store.NotFoundError](err) || err == nil && r.Seq > c.subject.Seq {
		return nil
	}
	if err != nil {
		return err
	}
	e, err := store.ReadEnvelope(r.Data)
	if err == nil {
		c.addCause(admin.RelationBegan, e, r)
	}
	return nil
}

// findEffects scans up to limit events after the subject.
func (sv StoreView) findEffects(ctx context.Context, ref store.Ref, c *chainBuilder, limit int) error {
	for bytesLeft := scanBytes; limit > 0 && bytesLeft > 0 && !c.MoreEffects; {
		page, err := sv.store.Page(ctx, store.Read{Ref: ref, Behind: c.To, Entries: min(limit, scanStep), Bytes: protocol.MaxPageData})
		if err != nil {
			return mapNotFound(err)
		}
		c.Head = page.Head
		for r, err := range page.All() {
			if err != nil {
				return err
			}
			c.To = r.Seq
			limit--
			bytesLeft -= len(r.Data)
			e, err := store.ReadEnvelope(r.Data)
			if err != nil {
				continue
			}
			relation, ok := c.effectRelation(e)
			if c.MoreEffects = ok && len(c.Effects) >= maxRelated; c.MoreEffects {
				break
			}
			if ok {
				c.Effects = append(c.Effects, admin.Related{Event: c.toEvent(r.Seq, e, len(r.Data)), Relation: relation})
			}
		}
		page.Release()
		if c.To >= page.Head {
			return nil
		}
	}
	return nil
}

// effectRelation returns how a later event relates to the subject.
func (c *chainBuilder) effectRelation(e store.Envelope) (admin.Relation, bool) {
	if c.typeOf(e) == ruleFired && slices.Contains(parseRefs(e.Event).Matched, c.subject.Seq) {
		return admin.RelationFired, true
	}
	if c.refs.FiringID != "" && parseRefs(e.Causation).FiringID == c.refs.FiringID {
		return admin.RelationRan, true
	}
	return admin.RelationChain, bytes.Equal(e.CorrelationID, c.subject.CorrelationID)
}

// addCause adds a cause and reports whether it fit. Only RelationChain is subject to
// maxRelated.
func (c *chainBuilder) addCause(relation admin.Relation, e store.Envelope, r store.Record) bool {
	if relation == admin.RelationChain && len(c.Causes) >= maxRelated {
		return false
	}
	c.Causes = append(c.Causes, admin.Related{Event: c.toEvent(r.Seq, e, len(r.Data)), Relation: relation})
	return true
}

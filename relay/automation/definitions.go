package automation

import (
	"context"
	"encoding/json"
	"strconv"

	"hearth/internal/base/cause"
	"hearth/relay/store"
)

// Definitions holds rules and schedules to apply together. Each must list its streams.
type Definitions struct {
	Rules     []json.RawMessage `json:"rules,omitempty"`     // as in install_rule
	Schedules []json.RawMessage `json:"schedules,omitempty"` // as in put_schedule
}

// Applied holds one outcome per definition, in request order.
type Applied struct {
	Rules     []RuleVersionOutcome `json:"rules"`
	Schedules []ScheduleOutcome    `json:"schedules"`
}

var errRulesNeedOwner = &Rejection{Type: Forbidden, Cause: cause.OwnerOnly, Message: "only the relay's owner can change rules and schedules"}

// Apply creates or updates all of the definitions, or none. Repeating it changes nothing.
// The caller must be the owner.
func (s *Service) Apply(ctx context.Context, c Caller, d Definitions) (Applied, error) {
	if !c.managesRules() {
		return Applied{}, errRulesNeedOwner
	}
	return s.automations.Rules.Apply(ctx, c, d)
}

// DecodeDefinitions decodes Definitions and checks only their number and size. It
// modifies body, and the result aliases it.
func DecodeDefinitions(body []byte) (d Definitions, err error) {
	err = decodeObject(body, optionalField("rules", objectsValue(&d.Rules, store.MaxRules)),
		optionalField("schedules", objectsValue(&d.Schedules, store.MaxSchedules)))
	return d, err
}

// objectsValue decodes a list of at most limit objects.
func objectsValue(to *[]json.RawMessage, limit int) func(*decoder, string) {
	return func(d *decoder, member string) {
		d.enter(member, 0)
		defer d.leave()
		d.list("a list", limit, member, func(i int) {
			var object json.RawMessage
			objectValue(&object)(d, strconv.Itoa(i))
			*to = append(*to, object)
		})
	}
}

package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hearth/internal/base/input"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
)

const (
	// defaultKeepDays and defaultKeepRuns limit how long and how many finished runs are
	// kept in full. 100,000 runs take about 100 MB. Their events stay in the log forever.
	defaultKeepDays = 30
	defaultKeepRuns = 100_000

	// maxKeepDays is a century, which still fits in a time.Duration.
	maxKeepDays = 36_500

	day = 24 * time.Hour
)

// Automations is the "automations" object of the settings file. The owner's interface cannot
// change its programs or certificates.
type Automations struct {
	automationValues
	text    json.RawMessage // original JSON, written back unchanged
	Unknown []string        // unrecognized keys
}

type automationValues struct {
	actions.Settings
	RunsKeepDays *int `json:"runs_keep_days"` // 0 means no limit
	RunsKeep     *int `json:"runs_keep"`      // 0 means no limit
}

// automationKeys lists the recognized keys.
var automationKeys = []string{"webhooks", "certificates", "programs", "secrets", "channels", "runs_keep_days", "runs_keep"}

// MarshalJSON implements [json.Marshaler].
func (a *Automations) MarshalJSON() ([]byte, error) { return a.text.MarshalJSON() }

// UnmarshalJSON implements [json.Unmarshaler]. Its errors never quote the input, which
// may contain secrets.
func (a *Automations) UnmarshalJSON(text []byte) error {
	var members map[string]json.RawMessage
	if json.Unmarshal(text, &members) != nil {
		return errors.New("must be an object")
	}
	a.text = slices.Clone(text)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if !slices.Contains(automationKeys, name) {
			a.Unknown = append(a.Unknown, name)
			delete(members, name)
			continue
		}
		members[name] = unquoteNumber(members[name]) // no key takes a string
	}
	known, err := json.Marshal(members)
	if err != nil {
		return err
	}
	if err := unmarshal(known, &a.automationValues); err != nil {
		return err
	}
	for target, trusted := range a.Certificates {
		if a.Certificates[target], err = input.Path(trusted); err != nil {
			return err
		}
	}
	for name, program := range a.Programs {
		if program.Path, err = input.Path(program.Path); err != nil {
			return err
		}
		a.Programs[name] = program
	}
	return nil
}

// Validate checks the settings. A nil receiver is valid.
func (a *Automations) Validate() error {
	if a == nil {
		return nil
	}
	if days := a.RunsKeepDays; days != nil && (*days < 0 || *days > maxKeepDays) {
		return fmt.Errorf("runs_keep_days must be between 1 and %d, or 0 to keep runs forever", maxKeepDays)
	}
	if n := a.RunsKeep; n != nil && *n < 0 {
		return errors.New("runs_keep must not be negative: use 0 to keep all runs")
	}
	return a.Check()
}

// automationSetter returns a function that sets one member of "automations".
func (f *File) automationSetter(name string) func(int) error {
	return func(value int) (err error) {
		f.Automations, err = f.Automations.withMembers([]member{{name, value}})
		return err
	}
}

// member is a member of a JSON object.
type member struct {
	name  string
	value any
}

// withMembers returns a copy with the members set. All other JSON is preserved as written.
func (a *Automations) withMembers(members []member) (*Automations, error) {
	if len(members) == 0 {
		return a, nil
	}
	text := []byte("{}")
	if a != nil {
		text = a.text
	}
	for _, m := range members {
		var err error
		if text, err = setMember(text, m.name, m.value); err != nil {
			return a, err
		}
	}
	after := new(Automations)
	if err := after.UnmarshalJSON(text); err != nil {
		return a, err
	}
	if err := after.Validate(); err != nil {
		return a, err
	}
	return after, nil
}

// setMember sets a member of a JSON object and leaves all other bytes unchanged.
func setMember(object []byte, name string, value any) ([]byte, error) {
	encoded, err := marshalUnescaped(value, "")
	if err != nil {
		return nil, err
	}
	encoded = bytes.TrimSpace(encoded)
	d := json.NewDecoder(bytes.NewReader(object))
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	from, to := d.InputOffset(), d.InputOffset()
	replacement, found := fmt.Sprintf("%q: %s", name, encoded), false
	for first := true; d.More(); first = false {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		var old json.RawMessage
		if err := d.Decode(&old); err != nil {
			return nil, err
		}
		end := d.InputOffset()
		switch {
		case key == name: // the last duplicate wins
			from, to = end-int64(len(old)), end
			replacement, found = string(encoded), true
		case !found:
			from, to = end, end
			if first {
				replacement = ", " + replacement
			}
		}
	}
	return slices.Concat(object[:from], []byte(replacement), object[to:]), nil
}

// Options converts the settings to relay options. A nil receiver yields the defaults.
func (a *Automations) Options() relay.AutomationOptions {
	v := Settings{Saved: File{Automations: a}}.Values()
	o := relay.AutomationOptions{Runs: relay.RunRetention{For: time.Duration(v.RunsKeepDays.Value) * day, Most: uint64(v.RunsKeep.Value)}}
	if a != nil {
		o.Actions = a.Settings
	}
	return o
}

// RunSummary describes the run retention settings.
func RunSummary(v admin.RunValues) string {
	days, limit := v.RunsKeepDays.Value, v.RunsKeep.Value
	summary := "Finished runs are kept forever"
	if days > 0 {
		summary = fmt.Sprintf("Finished runs are kept for %d days", days)
	}
	if limit > 0 {
		summary += fmt.Sprintf(", up to the latest %d", limit)
	}
	return summary + "."
}

package rulescmd

import (
	"encoding/json"
	"fmt"
	"strings"

	"hearth/relay/store"
)

// checkCapacity checks that the definitions fit in a space that already holds known, the
// result of [client.existing]. The error points at the first definition that does not.
func (s definitions) checkCapacity(known map[string]json.RawMessage) error {
	limits := map[string]int{"rule": store.MaxRules, "schedule": store.MaxSchedules}
	counts := make(map[string]int)
	for key := range known {
		kind, _, _ := strings.Cut(key, " ")
		counts[kind]++
	}
	for _, def := range s {
		kind := def.kind()
		if known[kind+" "+def.name] != nil {
			continue
		}
		counts[kind]++
		if counts[kind] > limits[kind] {
			return def.errorAt(nil, fmt.Errorf("too many %ss: the limit is %d per space, including installed ones", kind, limits[kind]))
		}
	}
	return nil
}

package config

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hearth/internal/base/input"
	"hearth/relay/protocol"
)

// parseQuotas decodes the "quotas" setting, which maps spaces to sizes.
func parseQuotas(value []byte) (quotas map[string]uint64, warnings []string, err error) {
	var sizes map[string]json.RawMessage
	if err := unmarshal(value, &sizes); err != nil {
		return nil, nil, err
	}
	quotas = make(map[string]uint64, len(sizes))
	for _, space := range slices.Sorted(maps.Keys(sizes)) {
		if _, err := protocol.ParseName(space); err != nil {
			return nil, nil, fmt.Errorf("invalid space: %w", err)
		}
		text := strings.Trim(string(sizes[space]), `" `)
		bytes, err := input.Size(text)
		if err != nil || bytes == 0 {
			return nil, nil, fmt.Errorf(`the quota of space %q must be a positive size, such as "500 MB" or "1.5 GiB"`, space)
		}
		if warning := input.SizeWarning(text); warning != "" {
			warnings = append(warnings, warning)
		}
		quotas[space] = bytes
	}
	return quotas, warnings, nil
}

package config

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/relay/protocol"
)

// parseQuotas decodes the "quotas" setting, which maps spaces to sizes.
func parseQuotas(value []byte) (map[string]uint64, error) {
	var sizes map[string]json.RawMessage
	if err := unmarshal(value, &sizes); err != nil {
		return nil, err
	}
	quotas := make(map[string]uint64, len(sizes))
	for _, space := range slices.Sorted(maps.Keys(sizes)) {
		if _, err := protocol.ParseName(space); err != nil {
			return nil, fmt.Errorf("invalid space: %w", err)
		}
		text := strings.Trim(string(sizes[space]), `" `)
		bytes, err := humanize.ParseBytes(text)
		// ParseBytes ignores commas, and would read "1,5 GB" as 15 GB.
		if err != nil || bytes == 0 || strings.Contains(text, ",") {
			return nil, fmt.Errorf(`the quota of space %q must be a positive size, such as "500 MB" or "1.5 GiB"`, space)
		}
		quotas[space] = bytes
	}
	return quotas, nil
}

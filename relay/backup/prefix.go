package backup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/bucket"
)

// maxSearchedPrefixes limits the listings of findPrefix, because requests cost money.
const maxSearchedPrefixes = 100

// findPrefix returns the address of the backups below a client's prefix, for an owner who
// remembers only the bucket. It searches breadth first, and fails unless it finds exactly one.
func findPrefix(ctx context.Context, client *bucket.Client) (string, error) {
	var found []string
	queue := []string{""}
	for i := 0; i < len(queue) && i < maxSearchedPrefixes; i++ {
		dir := queue[i]
		sizes, err := client.List(ctx, dir, false)
		if err != nil {
			return "", err
		}

		names := slices.Sorted(maps.Keys(sizes))
		if slices.ContainsFunc(names, isBackupName) {
			found = append(found, client.String()+"/"+strings.TrimSuffix(dir, "/"))
			continue
		}
		for _, name := range names {
			if strings.HasSuffix(name, "/") {
				queue = append(queue, dir+name)
			}
		}
	}

	switch len(found) {
	case 0:
		return "", fmt.Errorf("%s has no backups: check the prefix", client)
	case 1:
		return found[0], nil
	}

	addresses := strings.Join(found[:min(len(found), maxNamed)], ", ")
	return "", fmt.Errorf("%s has backups under several prefixes; use one of these addresses: %s", client, escape.StripControls(addresses))
}

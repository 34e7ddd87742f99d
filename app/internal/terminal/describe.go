package terminal

import (
	"fmt"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// DescribeKey returns the name of an access key, with its ID and its rights.
func DescribeKey(k admin.Key) string {
	return fmt.Sprintf("%s (ID %s, %s access to space %s)", Printable(k.Name), k.ID, k.Access, k.Space)
}

// DescribeHook returns the name of a hook, with its stream.
func DescribeHook(h admin.Hook) string {
	return fmt.Sprintf("%s (stream %s in space %s)", Printable(h.Name), h.Stream, h.Space)
}

// StreamNotFound returns the error of a command that names a missing stream.
func StreamNotFound(ref admin.StreamRef) error {
	return cause.WithHint(
		fmt.Errorf("stream %q not found in space %q", ref.Name, ref.Space),
		`run "hearth streams" to list streams`,
	)
}

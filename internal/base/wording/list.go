package wording

import (
	"strings"

	"github.com/dustin/go-humanize"
)

// List joins the first limit items with commas and counts the rest, as in "a, b and 3 more".
// The limit must be positive.
func List(items []string, limit int) string {
	return ListFunc(items, limit, func(item string) string { return item })
}

// ListFunc is [List] with a function that names each listed item.
func ListFunc[T any](items []T, limit int, name func(T) string) string {
	var names []string
	for _, item := range items[:min(len(items), limit)] {
		names = append(names, name(item))
	}

	list := strings.Join(names, ", ")
	if more := len(items) - len(names); more > 0 {
		list += " and " + humanize.Comma(int64(more)) + " more"
	}
	return list
}

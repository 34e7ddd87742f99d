package widgets

import (
	"slices"
)

// Option is a value and its label in a drop-down list.
type Option[T comparable] struct {
	Value T
	Name  string
}

// OptionNames returns the labels of the options.
func OptionNames[T comparable](list []Option[T]) []string {
	names := make([]string, 0, len(list))
	for _, n := range list {
		names = append(names, n.Name)
	}
	return names
}

// OptionName returns the label of value, or fallback if it is not in list.
func OptionName[T comparable](list []Option[T], value T, fallback string) string {
	if i := slices.IndexFunc(list, func(n Option[T]) bool { return n.Value == value }); i >= 0 {
		return list[i].Name
	}
	return fallback
}

// SelectedValue returns the value selected in s, or the first one.
func SelectedValue[T comparable](list []Option[T], s interface{ SelectedIndex() int }) T {
	return list[max(0, s.SelectedIndex())].Value
}

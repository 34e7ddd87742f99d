package adminhttp

// mapSlice applies f to each element. It never returns nil, so that an empty list encodes
// as [].
func mapSlice[From, To any](list []From, f func(From) To) []To {
	to := make([]To, 0, len(list))
	for _, element := range list {
		to = append(to, f(element))
	}
	return to
}

// mapSliceOrNil is like mapSlice but returns nil for an empty list.
func mapSliceOrNil[From, To any](list []From, f func(From) To) []To {
	if len(list) == 0 {
		return nil
	}
	return mapSlice(list, f)
}

// nonNil makes an empty list encode as [] instead of null.
func nonNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// nilIfEmpty is the inverse of nonNil.
func nilIfEmpty[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}

package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// A state has three lists that can grow long: dedupe keys, the members of a count, and the firings
// of a throttle. Each list grows at its end and shrinks at its start. Its older items are therefore
// stored in pages, which never change, and the scope's own row holds only the newest items.
// An event rewrites that row, and rarely adds or deletes a page.

const (
	// pageItems is the number of items in a page. A page of short dedupe keys takes about 3 kB.
	pageItems = 64

	// pageKeySize is a high estimate of the bytes of a page's key.
	pageKeySize = 80
)

// stateRow is the stored form of a state. Its lists omit the items that are in pages.
type stateRow struct {
	rules.State
	Pages statePages `json:"pages,omitzero"`
}

// statePages describes the stored pages of a state. The zero value has none.
type statePages struct {
	Members pagedList[rules.Member]   `json:"members,omitzero"`
	Seen    pagedList[rules.Sighting] `json:"seen,omitzero"`
	Fired   pagedList[int64]          `json:"fired,omitzero"`
}

// Names of the lists in the keys of their pages.
const (
	membersList = "members"
	seenList    = "seen"
	firedList   = "fired"
)

// pagedList describes the stored pages of one list.
type pagedList[T comparable] struct {
	First int `json:"first"` // number of the oldest page
	Count int `json:"count"`
	Skip  int `json:"skip"` // items of the oldest page that have left the list

	items []T // the items of all pages, without the skipped items
}

// pageReader returns the JSON of the page with the given key, or nothing if it is missing.
type pageReader func(key string) ([]byte, error)

// join prepends the items of the row's pages to its lists. It reads every page that it can, also
// if it returns an error.
func (r *stateRow) join(scope string, read pageReader) error {
	membersErr := r.Pages.Members.join(scope, membersList, &r.Members, read)
	seenErr := r.Pages.Seen.join(scope, seenList, &r.Seen, read)
	firedErr := r.Pages.Fired.join(scope, firedList, &r.Fired, read)
	return errors.Join(membersErr, seenErr, firedErr)
}

// split moves the older items of the row's lists to pages. It returns the pages to write and to delete.
func (r *stateRow) split(scope string) ([]store.ScopeState, error) {
	members, membersErr := r.Pages.Members.split(scope, membersList, &r.Members)
	seen, seenErr := r.Pages.Seen.split(scope, seenList, &r.Seen)
	fired, firedErr := r.Pages.Fired.split(scope, firedList, &r.Fired)
	return slices.Concat(members, seen, fired), errors.Join(membersErr, seenErr, firedErr)
}

// count returns the number of pages.
func (p statePages) count() int { return p.Members.Count + p.Seen.Count + p.Fired.Count }

// IsZero reports whether the state has no pages.
func (p statePages) IsZero() bool { return p.count() == 0 }

// IsZero reports whether the list has no pages.
func (p pagedList[T]) IsZero() bool { return p.Count == 0 }

// join reads the pages, and prepends their items to list.
func (p *pagedList[T]) join(scope, name string, list *[]T, read pageReader) error {
	const maxPages = 1000 // far more than the longest list needs
	if p.Count < 0 || p.Count > maxPages || p.Skip < 0 || p.Skip >= pageItems {
		return fmt.Errorf("list %q has an invalid range of pages", name)
	}
	if p.Count == 0 {
		return nil
	}

	var missing error
	for i := range p.Count {
		text, err := read(store.PageKey(scope, name, p.First+i))
		if err != nil {
			return err
		}

		var page []T
		if json.Unmarshal(text, &page) != nil || len(page) != pageItems {
			missing = fmt.Errorf("page %d of list %q is missing or damaged", p.First+i, name)
			continue
		}
		if i == 0 {
			page = page[p.Skip:]
		}
		p.items = append(p.items, page...)
	}

	*list = slices.Concat(p.items, *list)
	return missing
}

// split updates the pages to hold the start of list, and leaves fewer than pageItems items in list.
// It returns the pages to write and to delete.
func (p *pagedList[T]) split(scope, name string, list *[]T) (changes []store.ScopeState, err error) {
	for !hasPrefix(*list, p.items) {
		p.items = p.items[1:]
		p.Skip++
		if p.Skip == pageItems {
			changes = append(changes, store.ScopeState{Scope: store.PageKey(scope, name, p.First)})
			p.First++
			p.Count--
			p.Skip = 0
		}
	}
	*list = (*list)[len(p.items):]

	for len(*list) >= pageItems {
		page := (*list)[:pageItems]
		text, err := json.Marshal(page)
		if err != nil {
			return nil, err
		}

		changes = append(changes, store.ScopeState{Scope: store.PageKey(scope, name, p.First+p.Count), State: text})
		p.Count++
		p.items = append(p.items, page...)
		*list = (*list)[pageItems:]
	}
	return changes, nil
}

func hasPrefix[T comparable](list, prefix []T) bool {
	return len(prefix) <= len(list) && slices.Equal(list[:len(prefix)], prefix)
}

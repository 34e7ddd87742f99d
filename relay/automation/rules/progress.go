package rules

// Begin returns the initial progress of a rule that starts after the given position.
func (r *Rule) Begin(after uint64) Progress {
	return Progress{Cursor: after, Definition: r.Definition()}
}

// Changed reports whether the rule's condition differs from the one recorded in p. If so,
// the caller must discard the rule's state and call [Rule.Reset].
func (r *Rule) Changed(p Progress) bool { return p.Definition != r.Definition() }

// Reset returns the progress of a rule whose condition has changed.
func (r *Rule) Reset(p Progress, head uint64) Progress {
	return Progress{Cursor: head, Generation: p.Generation + 1, Definition: r.Definition()}
}

// Rebuild returns the progress for recomputing the rule's state from the events after
// from, without firing up to head. The caller must discard the old state.
func (r *Rule) Rebuild(p Progress, from, head uint64) Progress {
	return Progress{Cursor: from, Generation: p.Generation + 1, Definition: r.Definition(), SilentThrough: head}
}

// Refire returns the progress for evaluating the events after from again, with firings.
// The caller must discard the old state.
func (r *Rule) Refire(p Progress, from uint64) Progress {
	return Progress{Cursor: from, Generation: p.Generation + 1, Definition: r.Definition()}
}

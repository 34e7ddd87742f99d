package rules

import "container/heap"

// MapMemory is a [Memory] that is not persisted, for dry runs. The zero value is ready to
// use.
type MapMemory struct {
	states map[string]*State
	queue  deadlineHeap     // at least one item per waiting scope
	queued map[string]int64 // deadline of the item, by scope
}

// Load implements [Memory].
func (r *MapMemory) Load(scope string) (*State, error) { return r.states[scope], nil }

// Save implements [Memory].
func (r *MapMemory) Save(scope string, s *State) error {
	if s == nil {
		delete(r.states, scope)
		return nil
	}
	if r.states == nil {
		r.states, r.queued = make(map[string]*State), make(map[string]int64)
	}
	r.states[scope] = s
	if at, ok := r.queued[scope]; s.Deadline != 0 && (!ok || s.Deadline < at) {
		r.queued[scope] = s.Deadline
		heap.Push(&r.queue, deadlineItem{s.Deadline, scope})
	}
	return nil
}

// Due implements [Memory]. Every matching event postpones a deadline, so a heap item is
// updated only when it reaches the top.
func (r *MapMemory) Due(at int64) (string, error) {
	for len(r.queue) > 0 && r.queue[0].deadline <= at {
		first := &r.queue[0]
		s := r.states[first.scope]
		switch {
		case s == nil || s.Deadline == 0:
			delete(r.queued, first.scope)
			heap.Pop(&r.queue)
		case s.Deadline != first.deadline:
			first.deadline, r.queued[first.scope] = s.Deadline, s.Deadline
			heap.Fix(&r.queue, 0)
		default:
			return first.scope, nil
		}
	}
	return "", nil
}

// AllDue returns the scopes with a deadline at or before at, in no particular order.
func (r *MapMemory) AllDue(at int64) (scopes []string, err error) {
	for scope, deadline := range r.Deadlines() {
		if deadline <= at {
			scopes = append(scopes, scope)
		}
	}
	return scopes, nil
}

// Deadlines returns the pending deadlines by scope.
func (r *MapMemory) Deadlines() map[string]int64 {
	deadlines := make(map[string]int64)
	for scope, s := range r.states {
		if s.Deadline != 0 {
			deadlines[scope] = s.Deadline
		}
	}
	return deadlines
}

// deadlineItem is a scope and a lower bound on its deadline.
type deadlineItem struct {
	deadline int64
	scope    string
}

// deadlineHeap implements [heap.Interface].
type deadlineHeap []deadlineItem

func (q deadlineHeap) Len() int { return len(q) }
func (q deadlineHeap) Less(i, j int) bool {
	return q[i].deadline < q[j].deadline || q[i].deadline == q[j].deadline && q[i].scope < q[j].scope
}
func (q deadlineHeap) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *deadlineHeap) Push(x any)   { *q = append(*q, x.(deadlineItem)) }
func (q *deadlineHeap) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

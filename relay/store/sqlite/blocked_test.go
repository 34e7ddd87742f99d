package sqlite

import (
	"testing"
)

func TestWaitingBatchBlocksAllItsStreams(t *testing.T) {
	on := func(name string) *automationOp {
		return &automationOp{Name: name}
	}
	batch := &automationBatchOp{ops: []*automationOp{on("a"), on("b")}}
	blocked := make(blockedStreams)
	if blocked.defers(batch) {
		t.Error("the batch waits although nothing is blocked")
	}
	blocked.add(on("b"))
	got := [...]bool{blocked.defers(on("a")), blocked.defers(batch), blocked.defers(on("a")), blocked.defers(on("c"))}
	if want := [...]bool{false, true, true, false}; got != want {
		t.Errorf("a, batch, a, c wait: got %v, want %v", got, want)
	}
}

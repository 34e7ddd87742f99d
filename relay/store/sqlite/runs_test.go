package sqlite

import (
	"fmt"
	"testing"

	"hearth/relay/store"
)

func TestStatusTextMatchesStoredValues(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		statusRunning:      fmt.Sprintf("status = %d", store.Running),
		statusNotRunning:   fmt.Sprintf("status <> %d", store.Running),
		statusWaiting:      fmt.Sprintf("status IN (%d, %d)", store.Pending, store.Retrying),
		statusUnfinished:   fmt.Sprintf("status < %d", store.DeadLettered),
		statusDeadLettered: fmt.Sprintf("status = %d", store.DeadLettered),
		statusOver:         fmt.Sprintf("status > %d", store.DeadLettered),
		statusNotOver:      fmt.Sprintf("status < %d", store.Succeeded),
		statusNotSucceeded: fmt.Sprintf("status <> %d", store.Succeeded),
		statusCancelled:    fmt.Sprintf("status = %d", store.Cancelled),
	} {
		if text != want {
			t.Errorf("condition is %q, want %q", text, want)
		}
	}
}

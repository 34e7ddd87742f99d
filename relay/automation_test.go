package relay

import (
	"context"
	"testing"
	"time"

	"hearth/relay/store"
)

// The retention comes from the options and can change without a restart.
func TestSetRunRetention(t *testing.T) {
	r, err := Open(t.Context(), t.TempDir(), Options{Automations: AutomationOptions{Runs: RunRetention{Most: 7}}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	}()
	if got := r.retention(); got != (store.Retention{Most: 7}) {
		t.Errorf("initial retention = %+v, want 7 runs", got)
	}
	r.SetRunRetention(RunRetention{For: time.Hour})
	if got := r.retention(); got.Most != 0 || time.Since(got.Since) < time.Hour || time.Since(got.Since) > 2*time.Hour {
		t.Errorf("retention = %+v, want one hour", got)
	}
}

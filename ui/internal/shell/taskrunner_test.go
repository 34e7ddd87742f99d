package shell

import (
	"context"
	"testing"

	"go.uber.org/goleak"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// After cancellation no callback runs and no goroutine is left.
func TestTaskRunnerStops(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	ctx, cancel := context.WithCancel(t.Context())
	a := NewTaskRunner(ctx)
	a.RunAsync(func(ctx context.Context) (func(), error) {
		<-ctx.Done()
		return func() { t.Error("result delivered after cancellation") }, nil
	}, func(error) { t.Error("error delivered after cancellation") })
	cancel()
	a.Group.Wait()
}

func TestRepeatedPanicShowsOneDialog(t *testing.T) {
	w := uitest.NewWindow(t)
	widgets.SetErrorWindow(w)
	for range 3 {
		NewTaskRunner(t.Context()).Do(func() { panic("out of order") })
	}
	if n := len(w.Canvas().Overlays().List()); n != 1 {
		t.Errorf("got %d dialogs, want 1", n)
	}
}

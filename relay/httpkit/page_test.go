package httpkit

import (
	"io"
	"testing"
	"testing/synctest"

	"hearth/relay/guard"
)

// A page that waits for the sending budget holds no memory and is read again. No
// outcome of the second read leaks a reservation.
func TestReadPageRetry(t *testing.T) {
	for name, tt := range map[string]struct {
		second      func() error
		size, freed int
	}{
		"success": {func() error { return nil }, 2, 2},
		"error":   {func() error { return io.EOF }, 0, 1},
		"panic":   {func() error { panic("boom") }, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				reading, sending := guard.NewBudget(PageMemory), guard.NewBudget(PageMemory)
				blocker := reserveAll(t, sending)
				var reads, size, freed int
				go func() {
					defer Recover(func(error) {})
					page, err := ReadPage(t.Context(), reading, sending, func() (_ int, _ [][]byte, err error) {
						reads++
						if reads == 2 {
							err = tt.second()
						}
						return reads, [][]byte{make([]byte, reads)}, err
					}, func(*int) { freed++ })
					if err == nil {
						size = page.Size
						page.Release()
					}
				}()
				synctest.Wait()
				reserveAll(t, reading).Release()
				blocker.Release()
				synctest.Wait()
				if reads != 2 || size != tt.size || freed != tt.freed {
					t.Errorf("got %d reads, size %d, %d freed, want 2, %d, %d", reads, size, freed, tt.size, tt.freed)
				}
				reserveAll(t, reading)
				reserveAll(t, sending)
			})
		})
	}
}

func reserveAll(t *testing.T, budget *guard.Budget) *guard.Reservation {
	t.Helper()
	reservation, ok := budget.TryReserve(PageMemory)
	if !ok {
		t.Fatal("memory is still reserved")
	}
	return reservation
}

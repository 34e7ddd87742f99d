package adminhttp_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
)

// fakeBackups is an owner with scripted backups.
type fakeBackups struct {
	admin.Owner
	backups admin.Backups
	backUp  func(folder string, progress func(done, total uint64)) (admin.Backup, error)
}

func (b fakeBackups) Backups(context.Context) (admin.Backups, error) { return b.backups, nil }

func (b fakeBackups) BackUp(_ context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	return b.backUp(folder, progress)
}

// Backup status, folder, progress and result survive the round trip.
func TestBackupRoundTrip(t *testing.T) {
	want, created := filled[admin.Backups](), filled[admin.Backup]()
	received := make(chan struct{})
	c := serveFake(t, fakeBackups{backups: want, backUp: func(folder string, progress func(done, total uint64)) (admin.Backup, error) {
		if folder != "/a b/ü" {
			t.Errorf("got folder %q, want /a b/ü", folder)
		}
		progress(3, 9)
		<-received
		return created, nil
	}})
	got, err := c.Backups(t.Context())
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	b, err := c.BackUp(t.Context(), "/a b/ü", func(done, total uint64) {
		if done == 3 && total == 9 {
			close(received)
		}
	})
	if diff := cmp.Diff(created, b); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestBackupFails(t *testing.T) {
	full := errors.New("the folder is full")
	for _, cause := range []error{full, admin.ErrBackingUp} {
		c := serveFake(t, fakeBackups{backUp: func(string, func(done, total uint64)) (admin.Backup, error) {
			return admin.Backup{}, cause
		}})
		_, err := c.BackUp(t.Context(), "", nil)
		if err == nil || err.Error() != cause.Error() || errors.Is(err, admin.ErrBackingUp) != errors.Is(cause, admin.ErrBackingUp) {
			t.Errorf("error %v arrived as %v", cause, err)
		}
	}
}

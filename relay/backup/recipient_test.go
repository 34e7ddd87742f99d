package backup_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"hearth/relay/backup"
)

func TestScheduleWithoutRecipientStaysEncrypted(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		plan := backup.Plan{Folder: t.TempDir(), Every: time.Hour, Keep: 1, Recipient: key.Recipient().String()}
		backUp(t, newManager(t, s, plan), plan.Folder)
		before := names(t, plan.Folder)

		plan.Recipient = ""
		mgr := newManager(t, s, plan)
		stop := start(t, mgr)
		defer stop()
		advance(mgr, 2*time.Hour)
		if err := mgr.State().Failed; !errors.Is(err, backup.ErrNoRecipient) {
			t.Errorf("got %v, want ErrNoRecipient", err)
		}
		if after := names(t, plan.Folder); !slices.Equal(after, before) {
			t.Errorf("the folder has %q, want %q", after, before)
		}

		plan.Unencrypted = true
		if err := mgr.Change(plan, false); err != nil {
			t.Fatal(err)
		}
		advance(mgr, time.Minute)
		if state := mgr.State(); state.Failed != nil || state.Kept[0].Encrypted {
			t.Errorf("got %v and %+v, want an unencrypted backup", state.Failed, state.Kept)
		}
	})
}

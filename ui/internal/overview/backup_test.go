package overview

import (
	"net/http"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOffsiteRow(t *testing.T) {
	server := buckettest.Start(t)
	s := openOverview(t, screentest.New(t))
	card := s.View.backup.content
	uitest.WantText(t, card, "No backup yet")

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	plan := backup.Plan{Bucket: server.Config("b"), Every: time.Hour, Recipient: key.Recipient().String()}
	if err := s.Relay.PlanOffsite(plan, true); err != nil {
		t.Fatal(err)
	}
	server.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		buckettest.Refuse(w, http.StatusForbidden, "InvalidAccessKeyId", "revoked")
		return true
	})
	if _, err := s.Env.Owner.BackUpOffsite(t.Context(), admin.Bucket{}); err == nil {
		t.Fatal("the backup succeeded with a revoked key")
	}
	s.Reload()
	uitest.WantText(t, card, "At home Never Off-site Failed")

	server.Intercept(nil)
	if _, err := s.Env.Owner.BackUpOffsite(t.Context(), admin.Bucket{}); err != nil {
		t.Fatal(err)
	}
	s.Reload()
	uitest.WantText(t, card, "At home Never Off-site Just now")
	if list := (Health{Overview: s.View.health.Overview, HasData: true}).Issues(); len(list) > 0 && list[len(list)-1].Link.To == shell.SetUpBackups {
		t.Errorf("issues = %+v, want none about backups", list)
	}

	s.View.offsite.Backups.Next = time.Time{}
	s.View.render()
	uitest.WantText(t, card, "Automatic backups are off. Choose a schedule in Backups.")

	s.View.offsite.Backups.Next = s.Now
	s.View.render()
	uitest.WantText(t, card, "Next: now")
	uitest.WantNoText(t, card, "Automatic backups are off")
}

func TestBucketWarningsLeadToBackups(t *testing.T) {
	// A bucket that is out of reach may have backups, so its warning stands alone.
	for code, hasData := range map[admin.ProblemCode]bool{problem.OffsiteFailed: true, problem.Takeover: false} {
		list := Health{Overview: admin.Overview{Problems: problem.List{problem.New(code, "", "")}}, HasData: hasData}.Issues()
		if len(list) != 1 || list[0].Link.To != shell.ToBackups {
			t.Errorf("%s: issues = %+v, want one that leads to Backups", code, list)
		}
	}
}

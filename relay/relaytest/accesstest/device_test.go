package accesstest

import (
	"encoding/json"
	"slices"
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// A device learns the relay's health without names from other spaces, and revokes only its own key.
func TestDeviceRoute(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{Name: "Shelf"})
	f.seed()
	f.SetAddresses([]string{"192.0.2.1:2451"})
	other := f.addKey(admin.KeyRequest{Name: private})
	key := f.addKey(admin.KeyRequest{Name: "sensor", Space: "other", Access: admin.AccessRead})

	var s admin.DeviceStatus
	f.check(json.Unmarshal([]byte(f.want(f.do(key.Secret, "GET /device", ""), 200, `"addresses":["192.0.2.1:2451"]`).body), &s))
	if s.KeyID != key.ID || s.Device != "sensor" || s.Relay != "Shelf" || s.Admin || !s.BackedUp.IsZero() {
		t.Errorf("status = %+v", s)
	}
	f.want(f.do("", "GET /device", ""), 401, "requires a device's key")
	f.want(f.do("", "DELETE /device", ""), 401, "requires a device's key")
	f.want(f.do(key.Secret, "POST /device", "{}"), 405, "GET or DELETE")

	relaytest.Eventually(t, "the missing backup is reported", func() bool {
		f.check(json.Unmarshal([]byte(f.do(key.Secret, "GET /device", "").body), &s))
		return slices.Contains(s.Problems, "The relay's data has no backup.")
	})

	f.want(f.do(key.Secret, "DELETE /device", ""), 204, "")
	f.want(f.do(key.Secret, "GET /device", ""), 401, "revoked")
	f.want(f.do(other.Secret, "GET /device", ""), 200, private)
}

func TestFirstKeyCannotRevokeAdministrator(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{}).pinned()
	laptop := f.link(asAdmin, "")
	f.want(f.do(laptop.Key, "DELETE /device", ""), 403, "only with its administrator key")
	f.want(f.do(laptop.AdminKey, "DELETE /device", ""), 204, "")
	f.want(f.do(laptop.Key, "GET /device", ""), 401, "revoked")
}

// An off-site backup counts as the relay's last backup.
func TestDeviceRouteReportsOffsiteBackup(t *testing.T) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	plan := backup.Plan{Bucket: buckettest.Start(t).Config("relay"), Recipient: identity.Recipient().String()}
	f := start(t, t.TempDir(), relay.Options{Offsite: plan})
	made, err := f.Owner().BackUpOffsite(t.Context(), admin.Bucket{})
	f.check(err)

	var s admin.DeviceStatus
	key := f.addKey(admin.KeyRequest{Name: "laptop"})
	f.check(json.Unmarshal([]byte(f.do(key.Secret, "GET /device", "").body), &s))
	if !s.BackedUp.Equal(made.Made) {
		t.Errorf("backed up at %v, want %v", s.BackedUp, made.Made)
	}
}

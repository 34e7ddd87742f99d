package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/app/internal/apptest"
	"hearth/internal/bucket/buckettest"
)

// An administrator's computer passes its key to the relay, which alone can reach the bucket.
func TestAdministratorBacksUpOffsite(t *testing.T) {
	clearAWS(t)
	nasNet, laptopNet := apptest.NewNamespaces(t)
	nas, laptop := apptest.NewComputer(t, headlessBinary(t), nasNet), apptest.NewComputer(t, headlessBinary(t), laptopNet)
	s3 := apptest.StartIn(t, nasNet, buckettest.Start)
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	startShared(nas)
	var pairing struct{ Code string }
	if err := json.Unmarshal(nas.Run(0, "", "pair", "--admin", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}
	_, linkPrints := laptop.Start("link", pairing.Code, "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")

	t.Setenv("AWS_ACCESS_KEY_ID", buckettest.KeyID)
	t.Setenv("AWS_SECRET_ACCESS_KEY", buckettest.Secret)
	t.Setenv("AWS_ENDPOINT_URL", s3.URL)
	laptop.Run(0, "backed up", "backup", "--every", "24h", "--recipient", identity.Recipient().String(), "s3://home/nas")
	laptop.Run(0, "now belongs", "takeover")
	if out := laptop.Run(1, "hearth restore --data "+nas.Folder, "restore", "s3://home/nas"); strings.Contains(string(out), buckettest.Secret) {
		t.Errorf("the key is printed: %s", out)
	}

	clearAWS(t)
	nas.Run(0, "stored in the secrets", "backup", "--endpoint", s3.URL, "s3://home/nas")
	if backups := s3.Objects("nas/hearth-2"); len(backups) != 2 {
		t.Errorf("the bucket has %d backups, want 2", len(backups))
	}

	// A linked computer reads a backup itself.
	share := t.TempDir()
	recoveryFile := filepath.Join(t.TempDir(), "key.txt")
	if err := os.WriteFile(recoveryFile, []byte(identity.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	nas.Run(0, "backed up", "backup", share)
	laptop.Run(0, "intact", "restore", share, "--dry-run", "--recovery-file", recoveryFile)
}

package main

import (
	"os/exec"
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/needtest"
)

// ownerSetup creates a stopped relay of user 4321 in data. Only root can enter private.
const ownerSetup = `
chmod 755 . ..
mkdir -m 700 data share private
chown 4321:4321 data share
start() {
	"$HEARTH" serve --listen 127.0.0.1:0 & relay=$!
	trap 'kill $relay' EXIT
	until [ -e data/run.json ]; do kill -0 $relay; sleep 0.02; done 2>/dev/null
}
stop() { trap - EXIT; kill $relay; wait $relay; }
start
"$HEARTH" publish notes '{"type": "a"}'
stop
`

func TestRootRunsAsOwner(t *testing.T) {
	needtest.Root(t)
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	clearAWS(t)
	bucketEnv := []string{
		"ENDPOINT=" + buckettest.Start(t).URL, "AWS_ACCESS_KEY_ID=" + buckettest.KeyID, "AWS_SECRET_ACCESS_KEY=" + buckettest.Secret,
		"IDENTITY=" + identity.String(), "RECIPIENT=" + identity.Recipient().String(),
	}

	for name, script := range map[string]string{
		"backup and restore": `
			"$HEARTH" backup --every 24h --keep 3 share
			cp share/*.backup private/file
			"$HEARTH" restore private/file`,
		"repair": `
			start
			mkdir files && echo content >files/note && echo 'correct horse' >pass
			chown -R 4321:4321 files pass
			"$HEARTH" sync files --once --yes --passphrase-file pass
			stop
			"$HEARTH" backup --incremental share
			mv share/* private
			find data/blobs -mindepth 3 -type f -delete
			sed -i 's/"type":"a"/"type":"b"/' data/hearth.db
			"$HEARTH" verify --repair --from private`,
		"bucket": `
			"$HEARTH" backup --every 24h --recipient $RECIPIENT --endpoint $ENDPOINT s3://home/sudo
			echo $IDENTITY >private/key
			find data -mindepth 1 -delete
			"$HEARTH" restore --recovery-file private/key --endpoint $ENDPOINT s3://home/sudo
			unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
			"$HEARTH" takeover
			"$HEARTH" backup --endpoint $ENDPOINT s3://home/sudo`,
		"export and import": `
			"$HEARTH" export notes private/file
			[ "$(stat -c %u:%g private/file)" = 0:0 ]
			rm data/hearth.db
			"$HEARTH" import private/file`,
		"running relay": `
			start
			[ "$(grep -cP '^[UG]id:(\t4321){4}$' /proc/$relay/status)" = 2 ]
			echo '{}' >private/schema
			"$HEARTH" types add a private/schema
			stop`,
		"home folder": `
			echo '{"backup_folder": "~/missing"}' >data/settings.json
			chown -R nobody data
			HOME=$PWD "$HEARTH" backup --data '~/data' 2>&1 | grep -F ~nobody/missing
			chown -R 4321:4321 data`,
		"private working directory": `
			start
			(cd private && "$HEARTH" read notes --data ../data --cursor-file cursor)
			[ "$(stat -c %u:%g private/cursor)" = 0:0 ]
			stop`,
		"link to a file of root": `
			echo '{}' >private/file
			ln -s ../private/file data/settings.json
			"$HEARTH" backup --keep 3 share 2>&1 | grep 'runs as user 4321'
			[ "$(cat private/file)" = '{}' ]
			rm data/settings.json`,
		"relay that root has been running": `
			chown 0:0 data/*
			start
			"$HEARTH" streams | grep notes
			stop
			ln -s ../private/file data/settings.json
			"$HEARTH" backup --keep 3 share 2>&1 | grep 'runs as user 4321'
			rm data/settings.json
			chown -R 4321:4321 data`,
		"parent that the owner cannot enter": `
			"$HEARTH" backup share
			mv data private
			"$HEARTH" restore share/*.backup --data private/data
			"$HEARTH" export notes private/file --data private/data 2>&1 | grep 'sees only the data folder'
			mv private/data .
			ls data/before-restore-*`,
	} {
		t.Run(name, func(t *testing.T) {
			const checkOwners = "\n" + `[ -z "$(find data share ! -uid 4321 -o ! -gid 4321)" ]`
			c := exec.CommandContext(t.Context(), "sh", "-exc", ownerSetup+script+checkOwners)
			c.Dir = t.TempDir()
			c.Env = append(c.Environ(), "HEARTH="+headlessBinary(t), "HEARTH_DATA=data")
			c.Env = append(c.Env, bucketEnv...)
			if out, err := c.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

package mishaptest

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
)

// sampleShare is the number of cases for each one in the random part of the sample.
const sampleShare = 40

// alwaysSampled are cases that an earlier release got wrong, and one for each file of a pack.
var alwaysSampled = []string{
	"flip disk/NEWEST",
	"flip a name in disk/hearth-backups.json",
	"flip a note in relay/hearth.db",
	"flip the key in relay/identity.pem",
	"flip the stream in laptop-data/folders/ID/folder.json",
	"empty laptop-data/folders/ID/index.db",
	"zero relay/hearth.db-wal",

	"flip disk/backup-blobs/PACK-0",
	"delete disk/backup-blobs/PACK-1",
	"flip a key in relay/backup-packs",
}

// TestDamage damages one file at a time in the data folder, the backup folder and a laptop's state.
// The damage must be harmless or named, and all good copies must stay.
func TestDamage(t *testing.T) {
	needtest.Env(t, "HEARTH_BIN")

	t.Run("incremental", func(t *testing.T) {
		t.Parallel()
		s := newSpecimen(t, "127.0.0.1:7001", true)
		s.sweep(`^relay/([^/]+$|blobs/|.*/phone-id)|^disk/|^laptop-data/|^laptop/\.`)
	})
	t.Run("full after a crash", func(t *testing.T) {
		t.Parallel()
		s := newSpecimen(t, "127.0.0.1:7002", false)
		s.crash()
		s.sweep(`^disk/|^relay/(hearth\.db|run\.json|blobs/)`)
	})
}

// damage is one change of one file.
type damage struct {
	verb string
	file string
	kind string // the file's name without its random parts
	data []byte // nil deletes the file
}

func (d damage) String() string { return d.verb + " " + d.kind }

// sweep runs the trials of the files that match a pattern.
func (s *specimen) sweep(pattern string) {
	if !s.runTrial(damage{verb: "change", kind: "nothing"}) {
		return
	}

	all := os.Getenv("HEARTH_DAMAGE_ALL") != ""
	files := s.kinds(regexp.MustCompile(pattern))
	for _, kind := range slices.Sorted(maps.Keys(files)) {
		// Each kind has its own source, so that a new kind of file changes no other case.
		random := rand.New(rand.NewPCG(1, uint64(crc32.ChecksumIEEE([]byte(kind)))))
		variants := s.variants(files[kind], random.Uint64())

		for _, verb := range slices.Sorted(maps.Keys(variants)) {
			d := damage{verb: verb, file: files[kind], kind: kind, data: variants[verb]}
			drawn := random.IntN(sampleShare) == 0
			if all || drawn || slices.Contains(alwaysSampled, d.String()) {
				s.runTrial(d)
			}
		}
	}
}

// randomName matches the ID of a folder, or the path of a blob in its store.
var randomName = regexp.MustCompile(`[0-9a-f]{16,}(/[0-9a-f]{2}/[0-9a-f]{64})?`)

// kinds returns the oldest file of each kind. The oldest blob is in every backup.
func (s *specimen) kinds(pattern *regexp.Regexp) map[string]string {
	backups := strings.NewReplacer(s.older, "OLDER", s.newest, "NEWEST")
	files := make(map[string]string)
	for name, f := range s.files {
		if f.Mode.IsDir() || !pattern.MatchString(name) {
			continue
		}

		kind := randomName.ReplaceAllString(backups.Replace(name), "ID")
		if i := slices.Index(s.pack[:], name); i >= 0 {
			kind = fmt.Sprint("disk/backup-blobs/PACK-", i)
		}

		if other, ok := files[kind]; !ok || f.ModTime.Before(s.files[other].ModTime) {
			files[kind] = name
		}
	}
	return files
}

// variants returns the damaged forms of a file by their verbs. seed selects the byte to flip.
func (s *specimen) variants(file string, seed uint64) map[string][]byte {
	const blockSize = 4096

	data := s.files[file].Data
	flippable := data
	if strings.HasSuffix(file, "-wal") {
		flippable = data[:len(data)/2] // a damaged last commit looks like a power cut
	}

	variants := map[string][]byte{"delete": nil}
	if len(data) == 0 {
		return variants
	}
	variants["empty"] = data[:0]
	variants["shorten"] = data[:len(data)/2]
	variants["flip"] = flipped(data, rottest.UsedOffset(flippable, seed))
	variants["zero"] = bytes.Clone(data)
	clear(variants["zero"][:min(len(data), blockSize)])

	for name, text := range s.targets(file) {
		if len(text) == 0 || !bytes.Contains(data, text) {
			s.t.Fatalf("cannot find %s in %s", name, file)
		}
		variants["flip "+name+" in"] = bytes.ReplaceAll(data, text, flipped(text, len(text)-1))
	}
	return variants
}

// targets returns the parts of a file whose last byte can change while the file stays well-formed.
func (s *specimen) targets(file string) map[string][]byte {
	find := func(pattern string) []byte { return regexp.MustCompile(pattern).Find(s.files[file].Data) }

	switch path.Base(file) {
	case "hearth.db":
		link, err := hex.DecodeString(s.folderLink)
		s.check(err)
		return map[string][]byte{"a note": []byte("pay 100"), "the folder": link}
	case "identity.pem":
		return map[string][]byte{"the key": find(`\n.{24}.*?[B-Yb-y0-9]`)}
	case "hearth-backups.json":
		name, _, _ := strings.Cut(s.newest, ".")
		return map[string][]byte{"a name": []byte(name), "the timeline": find(`"timeline": "[a-f]*\d`)}
	case "backup-packs":
		// In the hex form of a P record, the key follows 56 bytes.
		return map[string][]byte{"a key": find(` [0-9a-f]{112}[a-f]*\d`)}
	case "folder.json":
		return map[string][]byte{"the stream": []byte(s.stream)}
	case "index.db":
		return map[string][]byte{"a name": []byte("photo of the laptop")}
	default:
		return nil
	}
}

func flipped(data []byte, offset int) []byte {
	data = bytes.Clone(data)
	data[offset] ^= 1
	return data
}

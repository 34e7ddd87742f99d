package sqlite

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"zombiezen.com/go/sqlite"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// The name and key of a space or stream are stored twice: in its row and in an index. The entries
// are useless without them, so a repair reads both copies.

// defaultSpace is the space that most relays use alone.
const defaultSpace = "default"

// streamName is a stream's key in the index of names.
type streamName struct {
	space int64
	name  string
}

// readStreams lists the streams of the damaged database, and copies the spaces.
func (j *repairJob) readStreams() error {
	rows, err := j.readStreamRows()
	if err != nil {
		return err
	}

	indexed := make(map[streamName]int64)
	_, err = j.old.query("SELECT space, name, key FROM stream INDEXED BY sqlite_autoindex_stream_1", func(row *sqlite.Stmt) error {
		indexed[streamName{space: row.ColumnInt64(0), name: row.ColumnText(1)}] = row.ColumnInt64(2)
		return nil
	})
	if err != nil {
		return err
	}

	usedSpaces := make(map[int64]bool)
	for _, s := range rows {
		usedSpaces[s.space] = true
	}
	if err := j.copySpaces(usedSpaces); err != nil {
		return err
	}

	for _, s := range rows {
		name := streamName{space: s.space, name: s.Name}
		if err := j.correctKey(s, indexed[name]); err != nil {
			return err
		}
		delete(indexed, name)

		s.Ref = j.refOf(name)
		if validKey(s.key) && j.streams[s.key] == nil {
			j.streams[s.key] = s
		}
	}

	j.addIndexedNames(indexed)
	return nil
}

// readStreamRows returns the readable rows of the table of streams. A row can repeat.
func (j *repairJob) readStreamRows() (rows []*salvagedStream, err error) {
	// A damaged page can lead to rows of other tables, which have neither an identity nor a link.
	add := func(row *sqlite.Stmt) error {
		hasIdentity := row.ColumnType(4) == sqlite.TypeBlob && row.ColumnLen(4) == len(store.Stream{}.Identity)
		hasLink := row.ColumnType(8) == sqlite.TypeBlob && row.ColumnLen(8) == len(protocol.Link{})
		if hasIdentity || hasLink {
			rows = append(rows, scanSalvagedStream(&columns{stmt: row}))
		}
		return nil
	}

	whole, err := j.old.scan("stream", nil, add)
	if err != nil {
		return nil, err
	}
	j.damaged["stream"] = !whole

	sound, err := j.old.checkPages("stream")
	if whole && sound || err != nil {
		return rows, err
	}

	err = j.old.scanOrphans("stream", "space, name, kind, id, epoch, head, tail, link, bytes, created_at, written_at", add)
	return rows, err
}

func scanSalvagedStream(c *columns) *salvagedStream {
	s := &salvagedStream{key: c.int(), space: c.int(), hasRow: true, hasHead: true}
	s.Name = c.text()
	if c.bool() {
		s.Kind = store.Events
	}
	copy(s.Identity[:], c.blob())
	c.int() // the epoch
	s.Head = c.uint()
	s.storedTail = c.uint()
	copy(s.Link[:], c.blob())
	c.int() // the size
	s.CreatedAt = time.UnixMilli(c.int())
	s.WrittenAt = time.UnixMilli(c.int())
	return s
}

func validKey(key int64) bool { return key >= 1 && key <= maxStream }

func validName(name string) bool {
	_, err := protocol.ParseName(name)
	return err == nil || name == systemStream
}

// refOf returns the zero Ref if the name is invalid or its space is lost.
func (j *repairJob) refOf(n streamName) store.Ref {
	if j.spaces[n.space] == "" || !validName(n.name) {
		return store.Ref{}
	}
	return store.Ref{Space: j.spaces[n.space], Name: n.name}
}

// correctKey gives a stream the key that the index has for its name, if its entries are there.
func (j *repairJob) correctKey(s *salvagedStream, indexed int64) error {
	if indexed == s.key || !validKey(indexed) {
		return nil
	}

	_, err := j.old.query("SELECT body FROM run WHERE id = ?", func(row *sqlite.Stmt) error {
		c := columns{stmt: row}
		if follows(0, protocol.Genesis(s.Identity), c.blob()) {
			s.key = indexed
		}
		return nil
	}, segmentID(indexed, 1))
	return err
}

// addIndexedNames applies the entries of the index that agree with no row.
func (j *repairJob) addIndexedNames(indexed map[streamName]int64) {
	for name, key := range indexed {
		ref := j.refOf(name)
		if ref.Name == "" || !validKey(key) {
			continue
		}

		s := j.stream(key)
		if s.Name == "" {
			s.Ref = ref
		} else {
			s.otherRef = ref
		}
	}

	// A row whose altered name is that of another stream has its true name in the index.
	count := make(map[store.Ref]int)
	for _, s := range j.streams {
		count[s.Ref]++
	}
	for _, s := range j.streams {
		if count[s.Ref] > 1 && s.otherRef.Name != "" {
			s.Ref = s.otherRef
			s.otherRef = store.Ref{}
		}
	}
}

// copySpaces copies the spaces from their table and its index. Where the two disagree, it prefers
// a key that streams use, then the default name, and then the table.
func (j *repairJob) copySpaces(used map[int64]bool) error {
	type space struct {
		key, created int64
		name         string
		rank         int
	}

	var list []space
	add := func(row *sqlite.Stmt) error {
		s := space{key: row.ColumnInt64(0), name: row.ColumnText(1), created: row.ColumnInt64(2)}
		if used[s.key] {
			s.rank += 2
		}
		if s.name == defaultSpace {
			s.rank++
		}
		if validName(s.name) {
			list = append(list, s)
		}
		return nil
	}
	if _, err := j.old.scan("space", nil, add); err != nil {
		return err
	}
	if _, err := j.old.query("SELECT key, name, 0 FROM space INDEXED BY sqlite_autoindex_space_1", add); err != nil {
		return err
	}

	slices.SortStableFunc(list, func(a, b space) int { return cmp.Compare(b.rank, a.rank) })
	for _, s := range list {
		if err := j.addSpace(s.key, s.name, s.created); err != nil {
			return err
		}

		kept := j.spaces[s.key]
		if kept != "" && kept != s.name && kept != defaultSpace {
			j.reportLoss(fmt.Sprintf("The space %q may have been named %q.", kept, s.name))
		}
	}
	return nil
}

// addSpace adds a space, unless its key or name is taken.
func (j *repairJob) addSpace(key int64, name string, created int64) error {
	err := j.exec("INSERT OR IGNORE INTO space VALUES (?, ?, ?)", key, name, created)
	if j.conn.Changes() > 0 {
		j.spaces[key] = name
	}
	return err
}

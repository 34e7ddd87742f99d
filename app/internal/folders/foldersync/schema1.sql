-- head is the stream's current version of a path, and base is the version from which the
-- local file derives. stamp and executable describe the local file when it last matched
-- base; they are NULL if base is missing or a deletion.
CREATE TABLE files (path TEXT PRIMARY KEY, head BLOB, base BLOB, stamp INTEGER, executable INTEGER) WITHOUT ROWID;
CREATE INDEX pending ON files (path) WHERE head IS NOT base;
CREATE INDEX conflicts ON files (path) WHERE stamp IS NOT NULL AND instr(path, ' (conflict from ');

-- The other tables are derived from the stream.

-- id is the SHA-256 of record. seq and n give its place in the stream.
CREATE TABLE versions (path TEXT, id BLOB, seq INTEGER, n INTEGER, record BLOB, PRIMARY KEY (path, id)) WITHOUT ROWID;
CREATE TABLE chunks (hash BLOB PRIMARY KEY, seq INTEGER) WITHOUT ROWID;
-- previous is the cursor from which the entry can be read again.
CREATE TABLE entries (seq INTEGER PRIMARY KEY, previous TEXT, cursor TEXT);

PRAGMA user_version = 1;

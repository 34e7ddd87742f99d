-- Event schemas and command results.
--
-- From this version on, the dedup index also holds events, under the first eight
-- bytes of the SHA-256 of their ID. IDs that encode their position are omitted.
--
-- The text inside each statement, comments included, is stored in the database and
-- compared by Open. It must not change.

-- The JSON Schema of each event type.
CREATE TABLE event_type (
  space      INTEGER NOT NULL REFERENCES space (key),
  name       TEXT    NOT NULL CHECK (octet_length(name) BETWEEN 1 AND 128),
  schema     BLOB    NOT NULL,
  changed_at INTEGER NOT NULL,
  PRIMARY KEY (space, name)
) STRICT, WITHOUT ROWID;

-- Command results in order of arrival. A repeated command gets its first result.
CREATE TABLE command (
  seq    INTEGER PRIMARY KEY,
  key    BLOB    NOT NULL UNIQUE CHECK (length(key) = 16),
  at     INTEGER NOT NULL,
  result BLOB    NOT NULL CHECK (length(result) BETWEEN 1 AND 8192)
) STRICT;

CREATE TRIGGER command_runs_once BEFORE INSERT ON command
WHEN EXISTS (SELECT 1 FROM command WHERE key = NEW.key) OR EXISTS (SELECT 1 FROM command WHERE seq = NEW.seq) BEGIN
  SELECT RAISE(ABORT, 'a command runs once');
END;

CREATE TRIGGER command_never_changes BEFORE UPDATE ON command BEGIN
  SELECT RAISE(ABORT, 'a command never changes');
END;

CREATE TRIGGER command_goes_in_turn BEFORE DELETE ON command
WHEN OLD.seq <> (SELECT min(seq) FROM command) BEGIN
  SELECT RAISE(ABORT, 'a command goes in turn');
END;

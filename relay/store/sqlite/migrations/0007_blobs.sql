-- The inventory of blobs, and the names of erased streams. Times are Unix microseconds.
--
-- Open compares the text of the statements with the database, so it must not change.

-- The streams that have blobs enabled. The triggers below maintain the totals.
CREATE TABLE blob_stream (
  stream INTEGER PRIMARY KEY REFERENCES stream (key),
  count  INTEGER NOT NULL DEFAULT 0, -- of intact blobs
  bytes  INTEGER NOT NULL DEFAULT 0, -- of intact blobs
  lost   INTEGER NOT NULL DEFAULT 0  -- missing or corrupt blobs
) STRICT;

CREATE TABLE blob (
  stream      INTEGER NOT NULL REFERENCES blob_stream (stream),
  id          BLOB    NOT NULL CHECK (length(id) = 32),
  size        INTEGER NOT NULL CHECK (size >= 0),
  stored_at   INTEGER NOT NULL,
  state       INTEGER NOT NULL CHECK (state IN (0, 1, 2)), -- intact, missing, corrupt
  verified_at INTEGER NOT NULL,                            -- 0 if never
  PRIMARY KEY (stream, id)
) STRICT, WITHOUT ROWID;

CREATE TRIGGER blob_inserted AFTER INSERT ON blob BEGIN
  UPDATE blob_stream SET
    count = count + (NEW.state = 0),
    bytes = bytes + (NEW.state = 0) * NEW.size,
    lost  = lost + (NEW.state <> 0)
  WHERE stream = NEW.stream;
END;

CREATE TRIGGER blob_updated AFTER UPDATE ON blob BEGIN
  UPDATE blob_stream SET
    count = count + (NEW.state = 0) - (OLD.state = 0),
    bytes = bytes + (NEW.state = 0) * NEW.size - (OLD.state = 0) * OLD.size,
    lost  = lost + (NEW.state <> 0) - (OLD.state <> 0)
  WHERE stream = NEW.stream;
END;

CREATE TRIGGER blob_deleted AFTER DELETE ON blob BEGIN
  UPDATE blob_stream SET
    count = count - (OLD.state = 0),
    bytes = bytes - (OLD.state = 0) * OLD.size,
    lost  = lost - (OLD.state <> 0)
  WHERE stream = OLD.stream;
END;

-- Names that stay blocked until the owner releases them.
CREATE TABLE erased_stream (
  space     TEXT    NOT NULL,
  name      TEXT    NOT NULL,
  erased_at INTEGER NOT NULL,
  PRIMARY KEY (space, name)
) STRICT, WITHOUT ROWID;

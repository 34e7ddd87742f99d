-- Access keys. Times are Unix microseconds, or 0 for none. Revoked keys stay, because
-- entries name their writer and a restore must not activate them again.
--
-- The text inside each statement, comments included, is stored in the database and
-- compared by Open. It must not change.

CREATE TABLE access_key (
  digest     BLOB    PRIMARY KEY CHECK (length(digest) = 32),
  name       TEXT    NOT NULL CHECK (length(name) BETWEEN 1 AND 64),
  space      TEXT    NOT NULL CHECK (length(space) BETWEEN 1 AND 64),
  writable   INTEGER NOT NULL CHECK (writable IN (0, 1)),
  rate       INTEGER NOT NULL CHECK (rate >= 0),
  created_at INTEGER NOT NULL,
  expires_at INTEGER NOT NULL,
  revoked_at INTEGER NOT NULL,
  seen_at    INTEGER NOT NULL,
  traffic    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE UNIQUE INDEX access_key_id ON access_key (substr(digest, 1, 4));

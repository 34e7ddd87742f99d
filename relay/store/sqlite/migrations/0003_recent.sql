-- The write buffer of the dedup index, with one row per transaction. The index is
-- in hash order, so each direct insert would dirty another page. Entries are moved
-- there in sorted groups of tens of thousands, over several transactions, and are
-- in both tables meanwhile.
--
-- The columns hold the row's greatest entry in index order. others holds the rest,
-- 24 bytes each: stream, key and first, big-endian. The greatest entry is moved
-- last, so once it is in the index, the whole row is.
--
-- The text inside each statement, comments included, is stored in the database and
-- compared by Open. It must not change.
CREATE TABLE recent (
  id     INTEGER PRIMARY KEY,
  stream INTEGER NOT NULL,
  key    INTEGER NOT NULL,
  first  INTEGER NOT NULL,
  others BLOB    NOT NULL CHECK (length(others) % 24 = 0)
) STRICT;

CREATE TRIGGER recent_batches_come_once BEFORE INSERT ON recent
WHEN EXISTS (SELECT 1 FROM recent WHERE id = NEW.id)
BEGIN
  SELECT RAISE(ABORT, 'recent batches come once');
END;

CREATE TRIGGER recent_batches_never_change BEFORE UPDATE ON recent BEGIN
  SELECT RAISE(ABORT, 'recent batches never change');
END;

CREATE TRIGGER recent_batches_go_into_the_index BEFORE DELETE ON recent
WHEN NOT EXISTS (SELECT 1 FROM batch WHERE stream = OLD.stream AND key = OLD.key AND first = OLD.first)
BEGIN
  SELECT RAISE(ABORT, 'recent batches go into the index');
END;

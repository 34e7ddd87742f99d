-- The database's lineage, which decides the backups that it may replace.
--
-- Open compares the text of the statements with the database, so it must not change.

CREATE TABLE timeline (
  seq     INTEGER PRIMARY KEY,
  id      TEXT NOT NULL,
  entries INTEGER CHECK (entries >= 0) -- in all streams when it ended; NULL for the current one
) STRICT;

-- Only an upgraded database continues the backups that name no timeline. Those from before an
-- erasure have more entries than it has.
INSERT INTO timeline (id, entries)
SELECT '', iif(EXISTS (SELECT 1 FROM erased_stream), 0x7fffffffffffffff, (SELECT ifnull(sum(head), 0) FROM stream))
FROM pragma_user_version WHERE user_version > 0;

INSERT INTO timeline (id) VALUES (lower(hex(randomblob(16))));

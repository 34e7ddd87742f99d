-- Incoming webhooks. state is JSON. A deleted hook keeps its row with an empty state,
-- because a restore must not activate it again.
--
-- Open compares the text of the statement with the database, so it must not change.

CREATE TABLE hook (
  digest BLOB NOT NULL UNIQUE CHECK (length(digest) = 32),
  state  TEXT NOT NULL
) STRICT;

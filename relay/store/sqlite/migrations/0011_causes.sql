-- The cause of a run: whether it starts or ends a state, and its time. active is NULL for
-- other patterns, and caused_at is 0 for earlier runs. A requeued run does not expire.
--
-- Open compares the text of the statements with the database, so it must not change.

ALTER TABLE firing ADD COLUMN active INTEGER CHECK (active IN (0, 1));
ALTER TABLE firing ADD COLUMN caused_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE firing ADD COLUMN requeued INTEGER NOT NULL DEFAULT 0 CHECK (requeued IN (0, 1));

CREATE TRIGGER firing_keeps_its_cause BEFORE UPDATE OF active, caused_at ON firing BEGIN
  SELECT RAISE(ABORT, 'a firing keeps its cause');
END;

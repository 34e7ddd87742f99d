-- modified is the local file's modification time when it last matched base. Disks round it.
ALTER TABLE files ADD modified INTEGER;
-- private says whether only the owner had permissions at that time.
ALTER TABLE files ADD private INTEGER;

-- outgrown repeats that field of the head.
ALTER TABLE files ADD outgrown INTEGER;
CREATE INDEX outgrown ON files (path) WHERE outgrown;

-- Positions in the stream. joined is the end of the first pull, and NULL until then.
-- forgotten is where an earlier sync of the same directory had ended, or 0. Changes up to
-- announced need no announcement.
ALTER TABLE folder ADD joined INTEGER;
ALTER TABLE folder ADD forgotten INTEGER;
ALTER TABLE folder ADD announced INTEGER;
UPDATE folder SET joined = 0, announced = (SELECT max(seq) FROM entries) WHERE EXISTS (SELECT 1 FROM entries);

CREATE INDEX log ON versions (seq, n);

PRAGMA user_version = 3;

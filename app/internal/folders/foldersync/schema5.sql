-- The heads from before a restore or a move that this computer cannot send from its own files.
-- id is the SHA-256 of the head. records holds the head, followed by its fallbacks.
CREATE TABLE former_heads (path TEXT, id BLOB, records BLOB, PRIMARY KEY (path, id));

-- restored says that the relay has lost data since the earlier streams were last known to have ended.
ALTER TABLE folder ADD restored INTEGER NOT NULL DEFAULT 0;

PRAGMA user_version = 5;

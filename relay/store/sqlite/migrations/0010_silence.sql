-- How long a device has not synced a folder, and the state of the alert about that.
--
-- Open compares the text of the statements with the database, so it must not change.

ALTER TABLE access_key ADD COLUMN synced_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE access_key ADD COLUMN counted_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE access_key ADD COLUMN silent_days INTEGER NOT NULL DEFAULT 0 CHECK (silent_days >= 0);
ALTER TABLE access_key ADD COLUMN reported INTEGER NOT NULL DEFAULT 0 CHECK (reported IN (0, 1));
ALTER TABLE access_key ADD COLUMN muted INTEGER NOT NULL DEFAULT 0 CHECK (muted IN (0, 1));

-- The count starts now for the devices that have written to a folder.
UPDATE access_key SET counted_at = unixepoch() * 1000000
WHERE lower(hex(substr(digest, 1, 4))) IN (
  SELECT r.writer FROM blob_stream b CROSS JOIN run r ON r.id BETWEEN b.stream << 38 AND b.stream << 38 | 0x3fffffffff
);

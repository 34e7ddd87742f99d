-- confirmed says that a clean-up on this computer has ordered the purge. The log names no author.
ALTER TABLE purges ADD confirmed INTEGER NOT NULL DEFAULT 0;

PRAGMA user_version = 4;

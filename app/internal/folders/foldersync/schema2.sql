-- start is the stream's format entry, or NULL in format 1. max_file_size is the last limit
-- that the user chose, or 0.
CREATE TABLE folder (start BLOB, max_file_size INTEGER);
INSERT INTO folder VALUES (NULL, 0);

-- These tables outlive a restore of the relay. logged says that the stream holds the purge.
CREATE TABLE purges (size INTEGER, version BLOB, content BLOB, logged INTEGER, PRIMARY KEY (size, version)) WITHOUT ROWID;
-- The sizes of the files that keep the chunks of format 1 after a move.
CREATE TABLE old_sizes (size INTEGER PRIMARY KEY);

-- The others are derived from the stream.

-- The paths that have, or had, a version with a chunk whose hash starts with prefix.
CREATE TABLE uses (prefix INTEGER, path TEXT, PRIMARY KEY (prefix, path)) WITHOUT ROWID;
-- announcement is NULL if the blob was retired without one.
CREATE TABLE blobs (number INTEGER PRIMARY KEY, id BLOB UNIQUE, retired INTEGER, announcement BLOB);
-- The pieces of the blobs that are not retired.
CREATE TABLE pieces (hash BLOB, blob INTEGER, offset INTEGER, length INTEGER, PRIMARY KEY (hash, blob)) WITHOUT ROWID;
-- The parts of long chunk lists.
CREATE TABLE lists (id BLOB PRIMARY KEY, chunks BLOB);

PRAGMA user_version = 2;

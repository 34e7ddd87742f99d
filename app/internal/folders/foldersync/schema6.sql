-- These columns and "private" are the fields of the type rights. inode is 0 until a scan has seen the file.
ALTER TABLE files ADD inode INTEGER NOT NULL DEFAULT 0;
ALTER TABLE files ADD taken INTEGER NOT NULL DEFAULT 0;
ALTER TABLE files ADD withheld INTEGER NOT NULL DEFAULT 0;
ALTER TABLE files ADD change INTEGER NOT NULL DEFAULT 0;
ALTER TABLE files ADD change_sent INTEGER NOT NULL DEFAULT 0;
CREATE INDEX unseen ON files (path) WHERE inode = 0 AND stamp IS NOT NULL;

PRAGMA user_version = 6;

// Package client reads and writes end-to-end encrypted streams on a relay. Its entries are
// compatible with the Rust crate efema 0.9, and it works with Hearth and efema-server 0.9.
//
// An app calls [Open], queues its changes with [Stream.Push] and runs [Stream.Sync], which
// delivers the entries of all devices in one order. [Pair] obtains access to a relay on
// another computer. [OpenPlain] reads and appends entries without encryption.
//
// # Terms
//
// A stream is an append-only list of entries on the relay. Its head is the position of its last
// entry.
//
// An item is the bytes of one change of the app. The client compresses it with zstd, and encrypts
// it into one entry with XChaCha20-Poly1305 and the stream key.
//
// A key entry holds the stream key, encrypted with a passphrase through Argon2id. Each stream
// starts with a key entry, and each change of the passphrase appends another.
//
// The queue holds the items that the relay has not confirmed. A batch is the part of the queue
// that one request appends.
//
// A cursor is a position in one history of a stream. The state file holds the queue, and the
// cursor up to which the app has acknowledged the entries.
//
// An epoch is the version of the app's item format. The relay refuses a write in a lower epoch
// than the stream has.
//
// A foreign entry is an entry that the stream key does not authenticate.
//
// A blob is large content that the relay stores beside a stream. A piece is a part of a blob that
// is encrypted, and can be opened alone. Blobs are not queued, so they need the network.
//
// # Limits
//
// The client writes items of up to 4 MiB, and reads items of up to 16 MiB. Only the disk limits
// the queue, because one batch is in memory at a time. A batch has up to 1 MB or one item, and is
// halved if the relay or a proxy refuses its size. A passphrase is tried on at most 9 key entries.
//
// A connection ends after 45 s without progress. On loopback it gets 1 s more per 8 KiB of the
// request, which a link may forward slowly. Up to 16 concurrent blob transfers keep their
// connections. The backoff of Sync grows to 30 s. The client ignores proxy variables and follows
// no redirects.
//
// A batch can be stored twice in three cases: its response was lost, and a size limit was lowered
// before the retry; its response was lost, and an app resent its items after a restore; or two copies
// of a state file both converted it with [Options.Upgrade].
package client

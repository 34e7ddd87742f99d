// Package maintenance exports, imports, restores, erases and repairs a relay's data.
//
// docs/design/storage.md gives the reasons.
//
// # Terms
//
// An archive is a file in the format of docs/protocol/archive.md. An export is an archive of some
// streams. A backup is an archive of a whole relay, with its keys, settings and automations.
//
// An import adds an archive's missing entries to a running relay. The spool is its temporary
// copy of the archive, so that it imports exactly the bytes that it has verified.
//
// A restore replaces the data of a stopped relay with a backup. An erasure and a repair replace
// the database in the same way, but build the new database from the old database. All three use
// these folders in the data folder:
//
//   - The staging folder, restore-new-TIME, holds the new data while it is built and verified.
//   - The ready folder, restore-ready-TIME, is the staging folder after its rename. That rename
//     is the commit point: after a crash, [FinishRestore] completes the remaining moves.
//   - The aside folder, before-restore-TIME, holds the old data of a restore or a repair until the
//     user deletes it. An erasure deletes the old database instead.
//
// All three delete the file of digests, which holds content of the old data.
//
// A diff says what a restore would do to a stream, to the access keys or to the hooks.
//
// The live blobs are the relay's own blob store: the folder blobs, or the bucket that the setting
// blob_store names. The inventory is the database's list of these blobs. A takeover makes this
// data folder the owner of a store that another copy of the relay has used.
//
// Adopted blobs are those that a restore found in the store, but not in the backup. Protected
// blobs are those that an aside folder needs: the adopted blobs, and those in its inventory. A
// clean-up does not delete them.
//
// To salvage is to read past a blob whose content fails its hash, as a forced restore does. The
// archive's final checksum cannot match then. The chain links still prove the entries, but
// nothing proves the settings, keys and rules.
//
// A [View] is a verified backup that can be read like a relay's data, without a restore.
package maintenance

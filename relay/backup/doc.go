// Package backup keeps scheduled backups of a relay in a folder, which may be on an
// intermittently mounted share, or in an S3-compatible bucket.
//
// A run writes one archive file, reads it back and commits it. It then scrubs the earlier
// backups and prunes them. docs/design/storage.md gives the reasons, and
// docs/protocol/archive.md the format.
//
// # Terms
//
// A destination is a backup folder or a prefix in a bucket. A [Plan] names one destination
// with its schedule, retention and encryption. A [Manager] carries out one plan, and its
// [Maker] says what a backup contains.
//
// A full backup embeds the relay's blobs in its file. An incremental backup leaves them in
// [BlobsFolder], where all backups of the destination share one copy of each blob. The blob
// list beside an incremental backup names the copies that it needs.
//
// A pack holds older entries of one stream for all incremental backups; see [archive.Pack]. Its two
// copies are stored with those of the blobs, and blob lists name them too. A backup is self-contained if its
// file holds all entries. The pack cache in the data folder has the records of the proved packs.
//
// The marker is the file hearth-backups.json, which the manual calls the list of backups. It
// names the relay and its verified backups, and tells a mounted share from an empty mount point.
//
// An entry is the record of one backup in the marker, and [Kept] is its exported part. Where a
// comment counts entries or their bytes, it means the entries of streams.
//
// A [Listing] is the result of the last attempt to read the destination. The listing cache
// saves the list in the data folder, and stands in for an absent disk or a damaged marker.
//
// The owner is the one data folder that may write the marker and delete in a destination. The
// file hearth-owner.json names it, and a takeover changes it.
//
// A guest is another copy of the relay that backs up by hand into the owner's backup folder. A
// guest deletes nothing, and the marker does not list its backups. A bucket has no guests.
//
// A lineage is the list of a database's timelines. A restore, an erasure or a repair with a loss
// starts a new timeline, so within a timeline the number of entries only grows.
//
// A database continues a backup if the backup's timeline is in the lineage, and the backup is not
// past the end of that timeline. The remaining backups are called others. They may hold the
// last copy of some data, so they stay until the user deletes them.
//
// A backup is damaged if its file has changed since it was written. It is unrecorded if the
// marker lacks it. It is lacking if it omits a corrupt stream. An interim backup is one that
// Hearth adds between two scheduled backups; it displaces no regular backup. An extra backup is
// one that the owner adds between them; it displaces no scheduled backup, except on a full disk.
//
// To prune is to delete the backups that the plan no longer keeps, and then the copies that no
// blob list names.
//
// Four operations look for damage:
//
//   - A scrub compares the files of some earlier backups with their recorded hashes.
//   - A reread verifies the content of older copies. Each incremental run rereads a share, and
//     [Manager.Reread] asks for all copies and all files.
//   - A recheck lists the destination, and looks for the file and the copies of the newest backup.
//     It reads no blob.
//   - A check is the user's reading of a whole backup, outside this package. Its findings arrive
//     through [Manager.ReportDamage].
//
// # Invariants
//
//   - A backup counts only after it has been read back. An off-site backup is read back before its
//     upload, and the bucket's server verifies the upload's checksums.
//     The copies that it shares with earlier backups were read back when they were written.
//   - A backup folder is accessed only under a watchdog (watch), because a network share can hang.
//   - Code that reads a backup's entries needs a [PackSource]. Lost packs make the reader omit a stream,
//     so the list of omitted streams is complete only at the end. An erasure must call [ForgetPacks].
package backup

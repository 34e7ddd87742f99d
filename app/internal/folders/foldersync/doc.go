// Package foldersync keeps a folder equal on several computers through an encrypted stream, which
// also holds its history. See docs/design/sync.md for the entry format and the merge rules.
//
// # Terms
//
// The log is the folder's stream, and the index holds its versions in a local SQLite database. The
// index lies in the folder's state directory, within the data folder. The marker is a file in the
// synced folder that ties the folder to that state.
//
// A version (type record) is one state of a path: a file, a directory or a deletion. Its vector
// names its ancestors. A path's head is the version on which all readers of the log agree. Its base
// is the version from which this computer's file derives. A merge reconciles the file, the base and
// the head.
//
// A path's level (type privacy) is open, closed or private. A mark is a record that reports a chmod
// before a version. The rights of a copy say who has restricted it; rights.go gives the laws.
//
// A chunk is a part of a file's content, named by its hash. A piece is an encrypted chunk in a
// blob, and a span is adjacent pieces that one request reads. A writer announces a blob in the log
// after storing it, and a clean-up retires it in the log before deleting it. A version that has
// lost a chunk in that way is expired. A purge marks content that no computer may upload again.
//
// A pass is one sync of a folder, and repeats rounds. A round pulls the log, scans the folder and
// merges each path at most once. A task is a path that needs a merge, and the backlog holds the
// tasks that a round has left for later.
//
// A job is the upload or download of one large file. A transfer (transfer.go) is a goroutine that
// runs jobs of one direction. The transfer pool (transferpool.go) holds a folder's jobs, and decides
// when a transfer starts. A follower is a transfer that starts while others of its direction are
// ending, and these are its leaders. A connection is the network path to one relay, and its windows
// limit the bytes in flight.
//
// The timeline is the log in memory, and a step is a version in it. A change is the steps that one
// computer synced at one time. A burst is a series of deletions and overwrites by one computer, and
// a large burst is a mass change. A rewind restores an earlier state of a path.
//
// To leave a directory off is to exclude it on this computer only. An eviction deletes its files
// here, after reading them back from the relay. Custody is what the relay has of some content.
//
// A displaced file is another account's file that was replaced or deleted while a program may have had
// it open. It stays in a hidden directory for a day, and a sweep makes it a conflict copy if it changes.
//
// A move copies the folder to a new stream with a new key, and ends the earlier stream. A reset
// forgets the log after a move or a restore of the relay. A former head is a head from before the
// reset that this computer cannot send from its own files, and a replay logs it again. A namesake
// is a deleted file with the base name of a former head, and may be all that is left of that file.
//
// To seal an entry or a chunk is to encrypt it with the folder's key. To wrap that key is to encrypt
// it to the recovery file, which then covers the folder.
//
// # The engine
//
// Each of these parts refers only to those below it, except that the former rules use the index and the queue.
//
//   - Passes: [Folder.Sync] and [Folder.Run] (folder*.go) run a pass, which repeats rounds. Run learns
//     of local changes from package folderwatch.
//   - Merge: in a round, the scanner finds the paths that differ, the scheduler orders them, the
//     merger applies the rules to each, and a batch commits the results. While many files are being
//     removed, their deletions wait (removals.go), and unrelated rounds leave them parked.
//   - Transfers: the uploader and the downloader move the content of small files within a round.
//     A large file becomes a job, and transfers run the jobs in the background. They change no
//     file of the user and no row of the index: when a job has ended, its path is merged again.
//   - Queue: the paths that are dirty, wait or have a problem, and the progress. Only the queue's
//     methods write its fields.
//   - Log: a replica is the stream together with its index. It pulls entries and fetches chunks;
//     a packer stores them. The windows of a connection (package flowcontrol) size the requests.
//   - Disk: a tree looks up, reads and writes files, and the ignore rules exclude some. The kept rules
//     stand in for an ignore file that has vanished here, and the former rules for one that another
//     computer has replaced.
//
// # The other parts
//
//   - Opening: options, folder, folderjoin, foldercopy, folderrestore, owndeletions, fingerprint, location and state.
//   - Leaving directories off: folderleaveoff, folderfollow, leftoff, renamesearch, eviction and listing.
//   - History: timeline, step, burst, selection, rewind, retiredcontent and conflict.
//   - Clean-up and move: cleanup, decision, foldermove and mover.
//   - After a restore of the relay: folderreset, passmove, passreplay, replay, ancestry, namesakes and unrecovered.
//   - Recovery: keywrapper, folderwrap, wrappedkey, recoverykey and coverage. A [Reader] reads a folder
//     that is not synced here.
//   - Phones: [Served] reads and changes the files beside a sync, through a view.
//
// A type's methods are in its own file, or in files whose names begin with the type's. A type
// embeds only plain values, such as a record.
//
// # Invariants
//
//   - One goroutine per folder changes the folder's files and index. A phone's request takes the same
//     lock before it changes a file.
//   - A folder may have files that are on no computer, because directories can be left off. Restores
//     and moves therefore work from the log, and not only from the files on disk.
//   - A missing or different file counts as a change only if the directory is not known to be a copy,
//     or restored in place (Folder.relocate).
//   - One data folder at a time syncs a directory. The directory's marker names that data folder.
package foldersync

// Package foldersync keeps a folder equal on several computers through an encrypted stream, which
// also holds its history. See docs/design/sync.md for the entry format and the merge rules.
//
// # The engine
//
// Each of these parts refers only to those below it.
//
//   - Passes: [Folder.Sync] and [Folder.Run] (folder*.go) run a pass, which repeats rounds. Run learns
//     of local changes from package folderwatch.
//   - Merge: in a round, the scanner finds the paths that differ, the scheduler orders them, the
//     merger applies the rules to each, and a batch commits the results.
//   - Transfers: the uploader and the downloader move the content of small files within a round.
//     A large file becomes a job, and transfers run the jobs in the background. They change no
//     file of the user and no row of the index: when a job has ended, its path is merged again.
//   - Queue: the paths that are dirty, wait or have a problem, and the progress. Only the queue's
//     methods write its fields.
//   - Log: a replica is the stream together with its index. It pulls entries and fetches chunks;
//     a packer stores them. The windows of a line (package flow) size the requests.
//   - Disk: a tree looks up, reads and writes files, and the ignore rules exclude some.
//
// # The other parts
//
//   - Opening: options, folder, folderjoin, location and state.
//   - Leaving directories off: folderleaveoff, folderfollow, leftoff, eviction and listing.
//   - History: timeline, step, burst, selection, rewind, retiredcontent and conflict.
//   - Clean-up and move: cleanup, decision, foldermove and mover.
//   - After a restore of the relay: folderreset, passmove, passreplay, replay, ancestry, namesakes and unrecovered.
//   - Recovery: seal, sealed and coverage. A [Reader] reads a folder that is not synced here.
//   - Phones: [Served] reads and changes the files beside a sync, through a view.
//
// A type's methods are in its own file, or in files whose names begin with the type's. A type
// embeds only plain values, such as a record.
package foldersync

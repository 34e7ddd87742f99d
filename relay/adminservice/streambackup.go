package adminservice

import (
	"context"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// StreamBackup says how much of a stream, which need not exist, the newest backups hold. Any
// client of the space may ask, so it relies on the last listing and wakes no disk.
func (sv StoreView) StreamBackup(ctx context.Context, ref admin.StreamRef) (*protocol.StreamBackup, error) {
	stream, err := sv.store.Stream(ctx, store.Ref(ref))
	if err != nil && !cause.Has[*store.NotFoundError](err) {
		return nil, err
	}
	return streamBackup(stream, sv.backups.State(), sv.offsite.State()), nil
}

func streamBackup(stream store.Stream, folder, bucket backup.State) *protocol.StreamBackup {
	b := &protocol.StreamBackup{FolderPlan: isOutside(folder) && folder.Every > 0, BucketPlan: isOutside(bucket) && bucket.Every > 0}
	for _, s := range []backup.State{bucket, folder} { // the bucket wins a tie, because it never shares the disk
		if !isOutside(s) {
			continue
		}

		head, known := backedUpHead(s, stream)
		b.Uncertain = b.Uncertain || !known
		if len(s.Kept) == 0 {
			continue
		}

		made := s.Kept[0].Made.UnixMilli()
		if head > b.Head || b.Head == 0 && made > b.Made {
			b.Head = head
			b.Made = made
			b.SameDisk = s.SameDisk
		}
	}
	return b
}

// isOutside reports whether s has a destination that is neither inside the data folder nor in memory.
func isOutside(s backup.State) bool { return s.Folder != "" && !s.InsideData && !s.InMemory }

// backedUpHead returns the last position of a stream that a destination's newest backup can bring back.
func backedUpHead(s backup.State, stream store.Stream) (head uint64, known bool) {
	if !s.Listed || s.Unlisted != nil {
		return 0, false
	}
	if len(s.Kept) == 0 || stream.Head == 0 {
		return 0, true
	}

	last := s.Kept[0]
	recipient, _ := recovery.CleanPublicKey(s.Recipient) // it is valid or empty
	needsEarlierKey := last.Encrypted && last.Recipient != recipient
	incomplete := s.Loss != "" || last.LostBlobs > 0 || last.Risk != "" || slices.Contains(last.Lacking, backup.Lacking(stream.Ref))
	if needsEarlierKey || incomplete {
		return 0, false
	}

	head = s.Head(blobstore.StreamOf(stream))
	return head, head > 0 || stream.CreatedAt.Unix() > last.Made.Unix()
}

// BackUpInterim implements [admin.Keeper].
func (sv StoreView) BackUpInterim(ctx context.Context, to admin.InterimBackup) (admin.Backup, error) {
	manager := sv.backups
	if to.Offsite {
		manager = sv.offsite
	}

	k, err := manager.BackUpInterim(ctx)
	return toBackup(k), err
}

// BackUpInterim implements [admin.Keeper]. Shutdown cancels the backup.
func (svc *Service) BackUpInterim(ctx context.Context, to admin.InterimBackup) (admin.Backup, error) {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()
	return svc.StoreView.BackUpInterim(ctx, to)
}

// RequestBackup implements [admin.Keeper].
func (sv StoreView) RequestBackup(context.Context) error {
	sv.backups.Request()
	sv.offsite.Request()
	return nil
}

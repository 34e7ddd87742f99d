package problem

import (
	"context"
	"fmt"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/data/diskspace"
	"hearth/relay/admin"
)

// restartStreamHint takes a stream's arguments and the data flag. Until the release, the relay refuses new events.
const restartStreamHint = `Stop the relay, run "hearth export %[1]s FILE%[2]s", "hearth erase %[1]s%[2]s" and "hearth erase --release %[1]s%[2]s", and start it again.`

// minNamedStream returns the size in bytes from which a warning about the disk names a stream.
// Erasing a smaller stream would destroy its events and hardly change the free space.
func minNamedStream(free uint64) uint64 { return max(10_000_000, free/4) }

// largestEventStream returns the zero value if there is none that the owner can erase.
func largestEventStream(ctx context.Context, owner admin.Owner) (largest admin.Stream) {
	for s, err := range admin.AllStreams(ctx, owner) {
		erasable := err == nil && s.Kind == admin.KindEvents && s.Name != admin.RelayStream
		if erasable && s.Bytes > largest.Bytes {
			largest = s
		}
	}
	return largest
}

func (l *List) addDisk(o admin.Overview, largest admin.Stream, dataFlag string) {
	code := diskCode(o.DiskFree, o.DiskSize)
	if code == "" || l.Has(DiskFull) {
		return
	}

	p := l.add(code, "", "")
	if o.DiskFree > 0 {
		p.Title = "Only " + humanize.Bytes(o.DiskFree) + " of disk space left."
	}
	if largest.Bytes < minNamedStream(o.DiskFree) {
		return
	}

	p.Stream = largest.StreamRef
	p.Advice += " The largest stream of events is " + quote(largest.Name) + ", with " + humanize.Bytes(largest.Bytes) +
		". You can export it to another disk, erase it, and release its name for new events. Its rules then lose their states, so check their devices."
	p.Hint = fmt.Sprintf(restartStreamHint, cause.StreamArgs(largest.Space, largest.Name), dataFlag)
}

// diskCode returns the code for a disk, or "" if it has no problem. Both values are 0 if they are unknown.
func diskCode(free, size uint64) admin.ProblemCode {
	switch {
	case free == 0 && size == 0, free >= diskspace.Low:
		return ""
	case free < diskspace.Reserve:
		return DiskFull
	}
	return DiskLow
}

// OfBlobDisk returns the problem of the disk that holds the blobs in dir, unless the database's
// disk in o has the same problem. Usually they are one disk.
func OfBlobDisk(dir string, free, size uint64, o admin.Overview) (l List) {
	if code := diskCode(free, size); code != "" && code != diskCode(o.DiskFree, o.DiskSize) {
		l.add(code, "Only "+humanize.Bytes(free)+" of disk space left for the stored files in "+dir+".", "")
	}
	return l
}

package backup

import (
	"math"
	"path/filepath"

	"hearth/internal/data/diskspace"
)

// budget stops a backup before it writes more than [Maker.Free] allows. No estimate can do that,
// because events compress to a tenth or less, and encrypted entries do not compress.
type budget struct {
	maker  Maker
	folder string

	limit   uint64 // bytes for the whole backup
	used    uint64 // bytes
	granted uint64 // value of used at which the disk is measured again
}

func (m Maker) newBudget(folder string) *budget {
	b := &budget{maker: m, folder: folder, limit: math.MaxUint64}
	if m.Free != nil {
		b.limit = m.Free(folder)
	}
	return b
}

// require returns a [*NoSpaceError] unless a backup of size bytes fits.
func (b *budget) require(size uint64) error {
	if size > b.limit {
		return b.noSpace(size)
	}
	return nil
}

// take counts size bytes before they are written, or returns a [*NoSpaceError]. It measures the
// disk again after each syncBytes, because the relay and other programs may write to it too.
func (b *budget) take(size int) error {
	end := b.used + uint64(size)
	if b.maker.Free != nil && end > b.granted {
		free := b.maker.Free(b.folder)
		b.limit = b.used + min(b.limit-b.used, free)
		if end > b.limit {
			return b.noSpace(0)
		}
		b.granted = min(b.limit, b.used+syncBytes)
	}

	b.used = end
	return nil
}

func (b *budget) noSpace(need uint64) error {
	shared := b.maker.Dir != "" && diskspace.SameFileSystem(filepath.Join(b.maker.Dir, databaseName), b.folder)
	return &NoSpaceError{Folder: b.folder, Need: need, Free: b.limit, hasReserve: shared}
}

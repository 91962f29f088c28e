package dirstore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/diskfree"
)

// Room limits what others can deliver to a folder, in bytes. A zero field sets no limit.
type Room struct {
	File   int64 // size of one file
	Folder int64 // size of all files of the folder, including incomplete ones
	// Reserve is the free space that must remain on the disk. If negative, it is 5% of the disk, but
	// at most 100 MiB. Open logs a warning if the disk has no free space beyond it.
	Reserve int64
}

// applyReserve resolves an automatic reserve, and warns if the reserve leaves no space for files.
// That is not an error, because space may be freed while the store is open.
func (s *Store) applyReserve() {
	room := &s.cfg.Room
	if room.Reserve < 0 {
		room.Reserve = diskfree.DefaultReserve(s.files.root)
	}
	free, ok := diskfree.Bytes(s.files.root)
	if ok && room.Reserve > 0 && free <= room.Reserve {
		s.log.Warn("no file can be received, because the free disk space is below the reserve: free some space, or lower the reserve",
			"free", free, "reserve", room.Reserve)
	}
}

// minSpaceCheck is the size, in bytes, up to which a file is accepted without checking
// the free space of the disk.
const minSpaceCheck = 64 << 10

// checkSpace returns an error if there is no room for a file of which the ranges have
// have arrived. It drops incomplete files that nobody writes, if that makes the room. A file
// of unknown size is checked while it arrives: see checkEnd. The caller must hold mu.
func (s *Store) checkSpace(want *filemq.Entry, have []filemq.Span) error {
	room, size := s.cfg.Room, max(want.Size, 0)
	if err := s.checkEnd(size); err != nil {
		return err
	}
	if room.Folder > 0 {
		used := s.index.bytes(want.Path)
		for path, p := range s.parts {
			if path != want.Path {
				used += p.finalBytes()
			}
		}
		if !s.makeRoom(want.Path, used+size-room.Folder, (*part).finalBytes) {
			return fmt.Errorf("dirstore: %w: the folder has %d bytes of at most %d, and the file takes %d", filemq.ErrFull, used, room.Folder, size)
		}
	}
	if size <= minSpaceCheck && room.Reserve == 0 {
		return nil
	}
	free, ok := diskfree.Bytes(s.files.root)
	if !ok {
		return nil
	}
	for _, span := range have {
		size -= span.End - span.Start
	}
	if !s.makeRoom(want.Path, size-(free-room.Reserve), (*part).presentBytes) {
		reserve := ""
		if room.Reserve > 0 {
			reserve = fmt.Sprintf(", of which %d must stay free as a reserve", room.Reserve)
		}
		return fmt.Errorf("dirstore: %w: the disk has %d bytes%s, and the file takes %d", filemq.ErrFull, free, reserve, size)
	}
	return nil
}

// makeRoom frees the bytes that a file lacks, and reports whether it could. It drops the oldest
// other parts that nobody writes, and none if all of them would not be enough. The caller must hold mu.
func (s *Store) makeRoom(name string, lacking int64, bytesOf func(*part) int64) bool {
	if lacking <= 0 {
		return true
	}
	var idle []*part
	for path, p := range s.parts {
		if p.writer == nil && path != name {
			idle = append(idle, p)
		}
	}
	slices.SortFunc(idle, func(a, b *part) int { return cmp.Compare(a.order, b.order) })
	needed := 0
	for ; needed < len(idle) && lacking > 0; needed++ {
		lacking -= bytesOf(idle[needed])
	}
	if lacking > 0 {
		return false
	}
	for _, p := range idle[:needed] {
		s.log.Warn("part of a file dropped for another", "file", p.want.Path)
		s.dropOrWarn(p.want.Path)
	}
	return true
}

func (p *part) finalBytes() int64 { return max(p.want.Size, 0) }

func (p *part) presentBytes() (n int64) {
	for _, span := range p.have {
		n += span.End - span.Start
	}
	return n
}

// checkEnd returns an error if a file must not have bytes up to end.
func (s *Store) checkEnd(end int64) error {
	if most := s.cfg.Room.File; most > 0 && end > most {
		return fmt.Errorf("dirstore: %w: the file has %d bytes or more, and at most %d are accepted", filemq.ErrFull, end, most)
	}
	return nil
}

package filestore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// Room limits the disk space that received files may use. Sizes are in bytes. A zero field means no
// limit.
type Room struct {
	File   int64 // maximum size of one file
	Folder int64 // maximum total size of the directory, including partial files
	// Reserve is the free space that must remain on the disk. If negative, it is 5% of the disk, but
	// at most 100 MiB. Open logs a warning if the free space is already below the reserve.
	Reserve int64
}

// applyReserve resolves an automatic reserve, and warns if the reserve leaves no space for files.
// That is not an error, because space may be freed while the store is open.
func (s *Store) applyReserve() {
	room := &s.cfg.Room
	if room.Reserve < 0 {
		s.hasAutoReserve = true
		room.Reserve = disk.DefaultReserve(s.files.root)
	}
	free, ok := disk.FreeBytes(s.files.root)
	if ok && room.Reserve > 0 && free <= room.Reserve {
		s.log.Warn("no file can be received, because the free disk space is below the reserve: free some space, or lower the reserve",
			"free", free, "reserve", room.Reserve)
	}
}

// minSpaceCheck is the size, in bytes, up to which a file is accepted without checking
// the free space of the disk.
const minSpaceCheck = 64 << 10

// With ampleSpace bytes above the reserve, the free space is not checked again for such files for
// ampleTime. They cannot use that much so quickly.
const (
	ampleSpace = 1 << 30
	ampleTime  = 50 * time.Millisecond
)

// checkSpace returns an error if there is not enough space for a file, given the ranges in have
// that are already present. It evicts idle partial files if that frees enough space. A file of
// unknown size is checked during the download instead: see checkEnd. The caller must hold mu.
func (s *Store) checkSpace(want *filemq.Entry, have []filemq.Span) error {
	room, size := s.cfg.Room, max(want.Size, 0)
	if room.Folder > 0 {
		used := s.index.bytes(want.Path)
		for path, p := range s.parts {
			if path != want.Path {
				used += p.finalBytes()
			}
		}
		if !s.makeRoom(want.Path, used+size-room.Folder, (*part).finalBytes) {
			return fmt.Errorf("dirstore: %w: the directory uses %d of the %d bytes allowed, and the file needs %d", filemq.ErrFull, used, room.Folder, size)
		}
	}
	isSafe := room.Reserve == 0 || time.Since(s.wasAmpleAt) < ampleTime
	if size <= minSpaceCheck && isSafe {
		return nil
	}
	free, ok := disk.FreeBytes(s.files.root)
	if !ok {
		return nil
	}
	if free-room.Reserve-size >= ampleSpace {
		s.wasAmpleAt = time.Now()
	}
	for _, span := range have {
		size -= span.End - span.Start
	}
	if lacking := size - (free - room.Reserve); !s.makeRoom(want.Path, lacking, (*part).presentBytes) {
		reserve := ""
		if room.Reserve > 0 {
			reserve = fmt.Sprintf(", of which %d are reserved", room.Reserve)
		}
		text := fmt.Sprintf("dirstore: %v: the disk has %d bytes free%s, and the file needs %d", filemq.ErrFull, free, reserve, size)
		return errtext.New(text, filemq.ErrFull, disk.Shortage(lacking))
	}
	return nil
}

// makeRoom tries to free lacking bytes for a file, and reports whether it succeeded. It evicts the
// oldest idle partial files, but none if evicting all of them would not be enough. The caller must
// hold mu.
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
		s.log.Warn("discarded a partial file to make room for another", "file", p.want.Path)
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

// checkEnd returns an error if a file of end bytes would exceed a limit.
func (s *Store) checkEnd(end int64) error {
	if most := s.cfg.Room.File; most > 0 && end > most {
		return fmt.Errorf("dirstore: %w: the file is at least %d bytes, and the limit is %d", filemq.ErrFull, end, most)
	}
	return nil
}

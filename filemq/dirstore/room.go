package dirstore

import (
	"fmt"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/diskfree"
)

// Room limits what others can deliver to a folder, in bytes. A zero field sets no limit.
type Room struct {
	File    int64 // size of one file
	Folder  int64 // size of all files of the folder, including incomplete ones
	Reserve int64 // free space that must remain on the disk
}

// minSpaceCheck is the size, in bytes, up to which a file is accepted without checking
// the free space of the disk.
const minSpaceCheck = 64 << 10

// checkSpace returns an error if there is no room for a file of which the ranges have
// have arrived. A file of unknown size is checked while it arrives: see checkEnd. The
// caller must hold mu.
func (s *Store) checkSpace(want *filemq.Entry, have []filemq.Span) error {
	room, size := s.cfg.Room, max(want.Size, 0)
	if err := s.checkEnd(size); err != nil {
		return err
	}
	if room.Folder > 0 {
		used := s.index.bytes(want.Path)
		for path, p := range s.parts {
			if path != want.Path {
				used += max(p.want.Size, 0)
			}
		}
		if used+size > room.Folder {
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
	if size > free-room.Reserve {
		reserve := ""
		if room.Reserve > 0 {
			reserve = fmt.Sprintf(", of which %d stay free", room.Reserve)
		}
		return fmt.Errorf("dirstore: %w: the disk has %d bytes%s, and the file takes %d", filemq.ErrFull, free, reserve, size)
	}
	return nil
}

// checkEnd returns an error if a file must not have bytes up to end.
func (s *Store) checkEnd(end int64) error {
	if most := s.cfg.Room.File; most > 0 && end > most {
		return fmt.Errorf("dirstore: %w: the file has %d bytes or more, and at most %d are accepted", filemq.ErrFull, end, most)
	}
	return nil
}

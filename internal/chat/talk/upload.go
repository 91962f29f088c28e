package talk

import (
	"cmp"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
)

// MaxUpload returns the size of the largest file that the seat may stage.
func (s *Seat) MaxUpload() int64 {
	limits := s.chat.files.Limits()
	most := min(MaxFile, cmp.Or(limits.File, MaxFile), cmp.Or(limits.Inbox, MaxFile))
	if s.guest != "" {
		return min(most, limits.Upload)
	}
	return most
}

// Stage reserves space for a file of size bytes, which will be sent under a slash-separated relative
// path. The error matches ErrTooLarge or ErrNoSpace if a limit rejects the file.
func (s *Seat) Stage(path string, size int64) (*Upload, error) {
	limits := s.chat.files.Limits()
	if s.guest != "" && size > limits.Upload {
		return nil, fmt.Errorf("%w: a guest can send up to %s (--max-upload)", ErrTooLarge, usertext.PreciseSize(limits.Upload))
	}
	if err := limits.CheckFile(size); err != nil {
		return nil, err
	}
	return s.stage(path, size, true)
}

// StageLocal is like Stage for a file that the host sends from their own disk. Only Limits.Reserve applies.
func (c *Chat) StageLocal(path string, size int64) (*Upload, error) {
	return c.host.stage(path, size, false)
}

func (s *Seat) stage(path string, size int64, counted bool) (*Upload, error) {
	if err := attachments.CheckUpload(path, size); err != nil {
		return nil, err
	}
	s.chat.mu.Lock()
	err := s.checkSeated()
	s.chat.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return s.chat.files.Stage(s.guest, path, size, counted)
}

// Upload returns a file that this seat has staged, unless it was sent or discarded, or has expired.
func (s *Seat) Upload(id string) (*Upload, bool) { return s.chat.files.Staged(s.guest, id) }

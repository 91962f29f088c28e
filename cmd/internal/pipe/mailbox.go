package pipe

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/letterscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxFlushed is how many of its newest letters the session waits for at the end of the input.
const maxFlushed = 1024

// A mailbox is the session's letter box. Without Conn.UseBox, the first request for letters opens it.
type mailbox struct {
	recent []postedLetter // the oldest first; only the tasks of postLane change it

	mu   sync.Mutex // held while the box is being opened
	box  letterBox
	path string // absolute
}

// A letterBox is a *letters.Box. Naming that type or letters.Handler in a session would link the whole
// box, and package sql, into builds without SQLite.
type letterBox interface {
	Post(context.Context, letters.Letter) (key string, err error)
	Answer(ctx context.Context, key string) ([]byte, error)
	Close(context.Context) error
}

// A postedLetter is a letter that the client has posted.
type postedLetter struct {
	key string
	to  destination
}

// A destination identifies the letters that are delivered in order.
type destination struct {
	id              zyre.ID
	member, service string
}

func (mb *mailbox) open(m *service.Mesh, path string) (err error) {
	if !sqlitefile.Available {
		return sqlitefile.ErrUnavailable
	}
	mb.path, err = filepath.Abs(path)
	if err != nil {
		return err
	}
	box, err := letters.Open(m, path, letters.Options{})
	if err == nil {
		mb.box = box
	}
	return err
}

// close closes the box. All tasks and workers must have finished.
func (mb *mailbox) close() error {
	if mb.box == nil {
		return nil
	}
	return lifecycle.CloseInTime(mb.box)
}

// openBox opens the box that a request names, or the default one, unless a box is already open.
func (s *session) openBox(ctx context.Context, path string) error {
	mb := &s.mail
	mb.mu.Lock()
	defer mb.mu.Unlock()
	if mb.box != nil {
		if named, _ := filepath.Abs(path); path != "" && named != mb.path {
			return errorf(codeParams, "box: this node already uses %s, and can have only one box", mb.path)
		}
		return nil
	}
	path, err := letterscmd.BoxPath(path)
	if err != nil {
		return err
	}
	turn, err := letterscmd.AwaitTurn(ctx, path, s.rawStderr)
	if errors.Is(err, letters.ErrInUse) {
		return errorf(codeFailed, "%s: give zyre pipe its own box with --box FILE", console.Message(err))
	}
	if err != nil {
		return err
	}
	defer turn.Close() // Nothing was written to it.
	return mb.open(s.mesh, path)
}

// remember adds a letter to those that flushLetters waits for.
func (mb *mailbox) remember(key string, l *letters.Letter) {
	if len(mb.recent) == maxFlushed {
		mb.recent = mb.recent[1:]
	}
	mb.recent = append(mb.recent, postedLetter{key, destination{l.To, l.Member, l.Service}})
}

// flushLetters keeps the box open while the client's letters are being acknowledged, so that a program
// can post a letter and exit. All tasks must have finished.
func (s *session) flushLetters(ctx context.Context) {
	stalled := map[destination]bool{}
	lastProgress := time.Now()
	for _, l := range s.mail.recent {
		if stalled[l.to] || ctx.Err() != nil {
			continue
		}
		// The minimum leaves time to read the state of a letter that was settled long ago.
		timeout := max(defaultWait+lookup.ConnectTime(s.node)-time.Since(lastProgress), time.Second)
		waiting, cancel := context.WithTimeout(ctx, timeout)
		_, err := s.mail.box.Answer(waiting, l.key) // The box logs a letter that has failed.
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			stalled[l.to] = true
		} else {
			lastProgress = time.Now()
		}
	}
	if len(stalled) > 0 {
		warn(s.stderr, "letters are still waiting in %s, and are sent when a program opens it again", s.mail.path)
	}
}

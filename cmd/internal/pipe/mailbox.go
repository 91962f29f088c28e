package pipe

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/letterscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxFlushed is the number of destinations whose letters the session waits for at the end of the input.
const maxFlushed = 1024

// A mailbox is the session's letter box. Without Conn.UseBox, the first request for letters opens it.
type mailbox struct {
	recent []postedLetters // the least recently used first; only the tasks of storedLane change it
	file   boxReader       // nil until it is needed; only postLane uses it while there are tasks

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

// A boxReader is a *boxfile.File, which is not named for the same reason.
type boxReader interface {
	Find(name string) (boxfile.Name, error)
	Status(key string) (boxfile.Status, error)
	Head(chain string) (*boxfile.Status, error)
	Close() error
}

// postedLetters are the letters that the client has posted to one destination.
type postedLetters struct {
	to          destination
	first, last string // their keys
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

// read returns the file of the open box. It stays open, because opening it costs as much as many letters.
func (mb *mailbox) read(ctx context.Context) (boxReader, error) {
	if !sqlitefile.Available {
		return nil, sqlitefile.ErrUnavailable
	}
	if mb.file == nil {
		file, err := boxfile.Open(ctx, mb.path, nil)
		if err != nil {
			return nil, err
		}
		mb.file = file
	}
	return mb.file, nil
}

// close closes the box. All tasks and workers must have finished.
func (mb *mailbox) close() error {
	if mb.box == nil {
		return nil
	}
	if mb.file != nil {
		_ = mb.file.Close() // Nothing was written to it.
	}
	return lifecycle.CloseInTime(mb.box)
}

// openBox opens the box that a request names, or the default one, unless a box is already open.
func (s *session) openBox(ctx context.Context, path string) error {
	mb := &s.mail
	mb.mu.Lock()
	defer mb.mu.Unlock()
	if mb.box != nil {
		if path == "" {
			return nil
		}
		if named, _ := filepath.Abs(path); named != mb.path {
			return errorf(codeParams, "box: this node already uses %s, and can have only one box", mb.path)
		}
		return nil
	}
	path, err := letterscmd.BoxPath(path)
	if err != nil {
		return err
	}
	turn, err := letterscmd.AwaitTurn(ctx, path, s.stderr)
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
	posted := postedLetters{to: destination{l.To, l.Member, l.Service}, first: key, last: key}
	if i := slices.IndexFunc(mb.recent, func(other postedLetters) bool { return other.to == posted.to }); i >= 0 {
		posted.first = mb.recent[i].first
		mb.recent = slices.Delete(mb.recent, i, i+1)
	}
	if len(mb.recent) == maxFlushed {
		mb.recent = mb.recent[1:]
	}
	mb.recent = append(mb.recent, posted)
}

// oldestPending returns the key of the oldest letter that is pending, or else of the last one. It asks the file,
// because a client can post any number of letters faster than they are delivered.
func (mb *mailbox) oldestPending(ctx context.Context, l *postedLetters) string {
	if l.first == l.last {
		return l.last
	}
	file, err := mb.read(ctx)
	if err != nil {
		return l.last
	}
	last, err := file.Status(l.last)
	if err != nil {
		return l.last
	}
	head, err := file.Head(last.Chain)
	if err != nil || head == nil || head.Seq > last.Seq {
		return l.last
	}
	return head.Key
}

// flushLetters keeps the box open while the client's letters are being acknowledged, so that a program
// can post a letter and exit. All tasks must have finished.
func (s *session) flushLetters(ctx context.Context) {
	hasStalled := false
	lastProgress := time.Now()
	for _, l := range s.mail.recent {
		for key, previous := l.first, ""; key != previous && ctx.Err() == nil; {
			// The minimum leaves time to read the state of a letter that was settled long ago.
			timeout := max(defaultWait+lookup.ConnectTime(s.node)-time.Since(lastProgress), time.Second)
			waiting, cancel := context.WithTimeout(ctx, timeout)
			_, err := s.mail.box.Answer(waiting, key) // The box logs a letter that has failed.
			cancel()
			if errors.Is(err, context.DeadlineExceeded) {
				hasStalled = true
				break
			}
			lastProgress = time.Now()
			previous = key
			key = s.mail.oldestPending(ctx, &l)
		}
	}
	if hasStalled {
		warn(s.stderr, "letters are still waiting in %s, and are sent when a program opens it again", s.mail.path)
	}
}

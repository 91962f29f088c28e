package chat

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// The name of an incomplete file is hidden, and contains its digest, so that the next attempt finds it.
const (
	partPrefix = ".zyre-"
	partSuffix = ".part"
)

// downloadDir returns where /get saves files.
func downloadDir(inbox string) string {
	if inbox != "" {
		return inbox
	}
	if home, err := os.UserHomeDir(); err == nil && disk.IsDir(filepath.Join(home, "Downloads")) {
		return filepath.Join(home, "Downloads")
	}
	return "."
}

// A saver writes attachments to a directory, for both /get and the inbox. It never overwrites a file, and
// never follows a link. It is safe for concurrent use.
type saver struct {
	talk     *talk.Chat
	dir      string
	isInbox  bool
	maxBytes int64 // limit on the total size of the files in dir; 0 for no limit

	parts goroutine.KeyedMutex // locks the name of a file while it is being written

	mu     sync.Mutex
	active map[string]int64 // the final sizes of those files
}

func newSaver(core *talk.Chat, inbox string) *saver {
	s := &saver{talk: core, dir: cli.Absolute(downloadDir(inbox)), isInbox: inbox != "", active: map[string]int64{}}
	if inbox != "" {
		s.maxBytes = core.Limits().Inbox
	}
	return s
}

// save atomically saves an attachment as a new file, and returns its path. Once the content is complete, it
// calls name for a safe, slash-separated path. isProven is the result of talk.Chat.Export.
func (s *saver) save(ctx context.Context, m talk.Message, name func() (string, error)) (saved string, isProven bool, err error) {
	part := partPrefix + m.File.SHA256 + partSuffix
	release, err := s.claim(ctx, part, m.File.Size)
	if err != nil {
		return "", false, err
	}
	defer release()
	if err := errors.Join(s.ensureDir(), s.checkSpace(0)); err != nil {
		return "", false, err
	}
	isProven, err = s.talk.Export(ctx, m, filepath.Join(s.dir, part))
	if s.talk.IsDeleted(m.Room, m.ID) {
		_ = disk.OS.Remove(filepath.Join(s.dir, part)) // it may not exist
		return "", false, errors.New("the message was deleted")
	}
	if err != nil {
		return "", false, err
	}
	_ = disk.OS.Chtimes(filepath.Join(s.dir, part), time.Time{}, m.File.ModTime()) // some file systems cannot set it
	target, err := name()
	if err == nil {
		saved, err = s.place(part, target)
	}
	if err != nil {
		return "", false, errors.Join(err, disk.OS.Remove(filepath.Join(s.dir, part)))
	}
	return saved, isProven, nil
}

// ensureDir creates the inbox again if the user has moved it away.
func (s *saver) ensureDir() error {
	if !s.isInbox {
		return nil
	}
	return disk.MkdirAll(s.dir, 0o777)
}

// claim waits until nobody else writes a part, and counts its final size towards the limit.
func (s *saver) claim(ctx context.Context, part string, size int64) (release func(), err error) {
	unlock, err := s.parts.Lock(ctx, part)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.active[part] = size
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.active, part)
		unlock()
	}, nil
}

// checkSpace returns an error if the directory, the files being written and extra bytes exceed the limit.
func (s *saver) checkSpace(extra int64) error {
	if s.maxBytes == 0 {
		return nil
	}
	total := extra
	isActive := map[string]bool{}
	s.mu.Lock()
	for name, size := range s.active {
		isActive[name] = true
		total += size
	}
	s.mu.Unlock()
	// The callback skips what cannot be read, so the walk does not fail.
	_ = fs.WalkDir(os.DirFS(s.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		isBookkeeping := strings.HasPrefix(name, ".") && !strings.HasPrefix(name, partPrefix)
		if err == nil && !isBookkeeping && !isActive[name] && entry.Type().IsRegular() {
			if info, err := entry.Info(); err == nil {
				total += info.Size()
			}
		}
		return nil
	})
	if total > s.maxBytes {
		return fmt.Errorf("%w: the inbox would grow to %s (--max-inbox)", talk.ErrNoSpace, usertext.Size(total))
	}
	return nil
}

// place renames a complete part to the first free name of "plan.txt", "plan (2).txt" and so on.
func (s *saver) place(part, name string) (string, error) {
	root, err := disk.OS.OpenRoot(s.dir)
	if err != nil {
		return "", err
	}
	defer root.Close()
	elements := strings.Split(name, "/")
	dir := "."
	for _, element := range elements[:len(elements)-1] {
		dir, err = firstFree(root, dir, element, func(name string) error {
			err := root.Mkdir(name, 0o777)
			if info, statErr := root.Lstat(name); err != nil && statErr == nil && info.IsDir() {
				return nil
			}
			return err
		})
		if err != nil {
			return "", err
		}
	}
	// An empty file reserves the name, because Rename would replace a file that appears meanwhile.
	name, err = firstFree(root, dir, path.Base(name), func(name string) error {
		f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err != nil {
			return err
		}
		return f.Close()
	})
	if err != nil {
		return "", err
	}
	if err := root.Rename(part, name); err != nil {
		return "", errors.Join(err, root.Remove(name))
	}
	return filepath.Join(s.dir, name), flushParents(root, name)
}

// flushParents makes the name of a file, and of any new directories above it, survive a power
// failure.
func flushParents(root *os.Root, name string) error {
	for name != "." {
		name = path.Dir(name)
		if err := disk.FlushDirIn(root, name); err != nil {
			return err
		}
	}
	return nil
}

// newDirectory creates a directory with the first free name, and returns that name.
func (s *saver) newDirectory(name string) (string, error) {
	if err := s.ensureDir(); err != nil {
		return "", err
	}
	root, err := disk.OS.OpenRoot(s.dir)
	if err != nil {
		return "", err
	}
	defer root.Close()
	return firstFree(root, ".", name, func(name string) error { return root.Mkdir(name, 0o777) })
}

// firstFree calls create with numbered names in dir until one is not taken, and returns its path.
func firstFree(root *os.Root, dir, name string, create func(path string) error) (string, error) {
	for n := 1; ; n++ {
		candidate := path.Join(dir, talk.Numbered(name, n))
		err := create(candidate)
		if err == nil {
			return candidate, nil
		}
		// Windows reports other errors than ErrExist for some names that are taken.
		if _, statErr := root.Lstat(candidate); !errors.Is(err, fs.ErrExist) && statErr != nil {
			return "", err
		}
	}
}

// find returns the path of a file with the content of an attachment, under name or a numbered form of it.
func (s *saver) find(ctx context.Context, name string, want talk.File) (found string, ok bool) {
	dir, base := path.Split(name)
	for n := 1; ; n++ {
		candidate := filepath.Join(s.dir, dir, talk.Numbered(base, n))
		info, err := os.Lstat(candidate)
		if err != nil {
			return "", false
		}
		if info.Mode().IsRegular() && info.Size() == want.Size && want.IsAt(ctx, candidate) {
			return candidate, true
		}
	}
}

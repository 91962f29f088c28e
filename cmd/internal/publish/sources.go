package publish

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
)

// argumentsPerCheck is how many arguments one call of sources.check examines.
const argumentsPerCheck = 20

// sources contains the files and directories that were passed as arguments.
type sources struct {
	args    []string
	dirs    map[string]fs.FileInfo // by absolute path; not modified once the files are published
	checked int                    // how many arguments check has examined
	mounts  *mounts.Watch
}

func (s *sources) add(path string, info fs.FileInfo) {
	if s.dirs == nil {
		s.dirs = map[string]fs.FileInfo{}
		s.mounts, _ = mounts.Open("") // Without a directory, it cannot fail.
	}
	s.args = append(s.args, path)
	dir, err := filepath.Abs(path)
	// Only on Linux does the store know that the disk of a single file was ejected.
	if err == nil && !info.IsDir() && runtime.GOOS != "linux" {
		dir = filepath.Dir(dir)
		info, err = os.Stat(dir)
	}
	if err == nil && info.IsDir() {
		s.dirs[dir] = info
	}
}

// missing returns the directory among the arguments that contains path, if it has disappeared. An empty
// directory in its place is what unmounting leaves behind. It may be called from any goroutine.
func (s *sources) missing(path string) string {
	dir, _ := filepath.Abs(path) // After an error, it is empty.
	for below := ""; dir != below; dir = filepath.Dir(dir) {
		below = dir
		before := s.dirs[dir]
		if before == nil {
			continue
		}
		if now, err := os.Stat(dir); err != nil || (!os.SameFile(before, now) && disk.IsEmptyDir(dir)) {
			return dir
		}
	}
	return ""
}

// check returns an error if an argument has disappeared. Successive calls examine all of them in turn.
func (s *sources) check() error {
	for range min(len(s.args), argumentsPerCheck) {
		path := s.args[s.checked%len(s.args)]
		s.checked++
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || s.missing(path) != "" {
			return removed(path)
		}
	}
	return nil
}

func removed(path string) error {
	return fmt.Errorf("%s was removed while it was being published", console.Escape(path))
}

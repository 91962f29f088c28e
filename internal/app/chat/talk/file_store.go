package talk

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// maxStoreBytes limits the total size of the stored attachments.
	maxStoreBytes = 8 << 30
	// partSuffix marks a file that is incomplete.
	partSuffix = ".part"
	// orphanGrace is how long a file is kept if no message refers to it. An attachment is stored before its
	// message is created.
	orphanGrace = time.Hour
)

// A fileStore stores attachments in files that are named after their digests.
type fileStore struct {
	maxFile int64 // MaxFile, except in tests

	mu        sync.Mutex
	dir       string // empty until a temporary directory is needed
	temporary bool
	closed    bool
	busy      map[string]chan struct{} // by digest: closed when its fetch has ended
}

// newFileStore returns a store in a state directory, or a temporary store if stateDir is empty.
func newFileStore(stateDir string) *fileStore {
	s := &fileStore{maxFile: MaxFile, temporary: stateDir == "", busy: map[string]chan struct{}{}}
	if !s.temporary {
		s.dir = filepath.Join(stateDir, "files")
	}
	return s
}

// ensureDir returns the store's directory, and creates it if necessary.
func (s *fileStore) ensureDir() (dir string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return "", errors.New("the chat has ended")
	}
	if s.dir == "" {
		s.dir, err = os.MkdirTemp("", "zyre-chat-")
		return s.dir, err
	}
	return s.dir, os.MkdirAll(s.dir, 0o700)
}

// path returns the path for a file, or "" if the store has no directory yet.
func (s *fileStore) path(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dir == "" {
		return ""
	}
	return filepath.Join(s.dir, name)
}

// add copies content into the store, and returns its size and digest.
func (s *fileStore) add(ctx context.Context, content io.Reader) (File, error) {
	dir, err := s.ensureDir()
	if err != nil {
		return File{}, err
	}
	part, err := os.CreateTemp(dir, "*"+partSuffix)
	if err != nil {
		return File{}, err
	}
	defer os.Remove(part.Name())
	hash := sha256.New()
	size, err := io.Copy(io.MultiWriter(part, hash), io.LimitReader(contextReader{ctx, content}, s.maxFile+1))
	if err == nil {
		err = part.Sync()
	}
	if err := errors.Join(err, part.Close()); err != nil {
		return File{}, err
	}
	if size > s.maxFile {
		return File{}, fmt.Errorf("attachments are limited to %d GiB: send larger files with zyre publish", MaxFile>>30)
	}
	file := File{Size: size, SHA256: hex.EncodeToString(hash.Sum(nil))}
	path := filepath.Join(dir, file.SHA256)
	// Windows cannot replace an open file, which is harmless if that file has the same content.
	if err := os.Rename(part.Name(), path); err != nil && !hasContent(path, file) {
		return File{}, err
	}
	return file, nil
}

// A contextReader stops reading when its context ends.
type contextReader struct {
	ctx context.Context
	io.Reader
}

func (r contextReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}

// hasContent reports whether the file at path has the size and digest of an attachment.
func hasContent(path string, want File) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	return err == nil && size == want.Size && hex.EncodeToString(hash.Sum(nil)) == want.SHA256
}

// claim locks a digest, so that only one goroutine at a time downloads that file.
func (s *fileStore) claim(ctx context.Context, sum string) (release func(), err error) {
	for {
		s.mu.Lock()
		other := s.busy[sum]
		if other == nil {
			break
		}
		s.mu.Unlock()
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	defer s.mu.Unlock()
	done := make(chan struct{})
	s.busy[sum] = done
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.busy, sum)
		close(done)
	}, nil
}

// prune deletes unreferenced files, and then the oldest files until the rest fit in limit bytes. isOwn
// contains the digest of every referenced file. It is true for the host's own files, which are deleted
// last because no other copy may exist.
func (s *fileStore) prune(isOwn map[string]bool, limit int64) {
	dir := s.path("")
	entries, _ := os.ReadDir(dir) // the directory may not exist yet
	var files []fs.FileInfo
	var total int64
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil {
			continue
		}
		_, isReferenced := isOwn[strings.TrimSuffix(info.Name(), partSuffix)]
		if !isReferenced && time.Since(info.ModTime()) > orphanGrace {
			os.Remove(filepath.Join(dir, info.Name()))
			continue
		}
		files = append(files, info)
		total += info.Size()
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int {
		return cmp.Or(trueFirst(!isOwn[a.Name()], !isOwn[b.Name()]), a.ModTime().Compare(b.ModTime()))
	})
	for _, info := range files {
		if total <= limit {
			break
		}
		os.Remove(filepath.Join(dir, info.Name()))
		total -= info.Size()
	}
}

// close removes a temporary store.
func (s *fileStore) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	if !s.temporary || s.dir == "" {
		return nil
	}
	return os.RemoveAll(s.dir)
}

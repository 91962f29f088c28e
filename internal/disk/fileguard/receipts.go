package fileguard

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
)

// maxOldLines is how many outdated lines the file may have, besides one for each name. A peer
// adds two whenever it publishes a file and retracts it.
const maxOldLines = 1000

// Receipts record which sender has delivered each file of a folder, and with which content.
// Their file has one Receipt in JSON on each line. The last line of a name counts.
type Receipts struct {
	root   *os.Root
	name   string // of the file, in root
	format Format

	mu    sync.Mutex
	of    map[string]Receipt // guarded by mu; by name in the folder
	file  *os.File           // guarded by mu
	lines int                // guarded by mu; lines appended since the file was last rewritten
	torn  bool               // guarded by mu; the file may end within a line
}

// A Receipt says what was delivered under a name.
type Receipt struct {
	Name   string
	Sender string // empty if the name is free
	SHA256 string // in hex, zeros if unknown; the first releases wrote none
	Before string // the SHA-256 of the version that is being replaced; a crash may leave either
}

// A Format converts between receipts and the lines of their file. It belongs to the package that
// owns the file.
type Format interface {
	// Line returns a value that has only strings, to be written as JSON.
	Line(Receipt) any
	// Parse reads the JSON of a line.
	Parse(line []byte) (Receipt, error)
}

// Covers reports whether a file with that digest is as it was delivered.
func (r Receipt) Covers(digest filemq.SHA256) bool {
	text := digest.String()
	return text == r.SHA256 || text == r.Before
}

// Digest returns the SHA-256 of what was delivered, or zero if it is unknown.
func (r Receipt) Digest() (digest filemq.SHA256) {
	decoded, _ := hex.DecodeString(r.SHA256) // a damaged digest matches no file
	copy(digest[:], decoded)
	return digest
}

// Open reads the receipts of a folder from the file with that name in it, or creates the file.
// first is the result of FirstDigests. It completes the receipts of the first releases, which
// have no digest.
func Open(dir, name string, format Format, first map[string]filemq.SHA256) (*Receipts, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	s := &Receipts{root: root, name: name, format: format, of: map[string]Receipt{}}
	err = s.read()
	if err == nil {
		s.addDigests(first)
		err = s.rewriteOrAppend()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s in %s: %w", name, dir, err), root.Close())
	}
	return s, nil
}

// Root returns the folder. It is closed with s.
func (s *Receipts) Root() *os.Root { return s.root }

// read reads the file and skips lines that a crash or a full disk has cut.
func (s *Receipts) read() error {
	info, err := s.root.Lstat(s.name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("the name belongs to something that is not a file: %w", fs.ErrExist)
	}
	file, err := s.root.Open(s.name)
	if err != nil {
		return err
	}
	defer file.Close() // it was only read
	lines := bufio.NewReader(file)
	for {
		line, err := lines.ReadBytes('\n')
		r, damaged := s.format.Parse(line)
		if damaged == nil {
			s.put(r)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (s *Receipts) put(r Receipt) {
	if r.Sender == "" {
		delete(s.of, r.Name)
	} else {
		s.of[r.Name] = r
	}
}

// addDigests completes receipts without a digest.
func (s *Receipts) addDigests(first map[string]filemq.SHA256) {
	for name, r := range s.of {
		if r.SHA256 == "" {
			r.SHA256 = first[name].String()
			s.of[name] = r
		}
	}
}

// rewriteOrAppend is like rewrite, but continues the old file if there is no room for a new
// one. So an inbox opens on a full disk.
func (s *Receipts) rewriteOrAppend() error {
	err := s.rewrite()
	if err != nil && s.file == nil {
		s.torn = true
		s.file, err = s.root.OpenFile(s.name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	}
	return err
}

// rewrite replaces the file with one that has a line for each name, and appends to the
// new file from then on.
func (s *Receipts) rewrite() error {
	temp := s.name + ".new"
	file, err := s.root.Create(temp)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	enc := json.NewEncoder(w)
	for _, r := range s.of {
		_ = enc.Encode(s.format.Line(r)) // w keeps the error
	}
	if err := errors.Join(w.Flush(), flush(file), file.Close()); err != nil {
		_ = s.root.Remove(temp) // otherwise, the next rewrite replaces it
		return err
	}
	_ = s.file.Close() // Windows does not replace an open file; it is nil at first
	renamed := s.root.Rename(temp, s.name)
	s.file, err = s.root.OpenFile(s.name, os.O_WRONLY|os.O_APPEND, 0)
	return errors.Join(renamed, err)
}

// Get returns the receipt of a name. It has no sender if the name is free.
func (s *Receipts) Get(name string) Receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.of[name]
	r.Name = name
	return r
}

// All returns the receipts, sorted by name.
func (s *Receipts) All() []Receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.of), func(a, b Receipt) int { return strings.Compare(a.Name, b.Name) })
}

// Sync makes the stored receipts survive a loss of power.
func (s *Receipts) Sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return flush(s.file)
}

// flush writes a file to the disk, if its file system can do that.
func flush(file *os.File) error {
	err := file.Sync()
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return err
}

// Put stores a receipt. One without a sender frees its name.
func (s *Receipts) Put(r Receipt) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, exists := s.of[r.Name]
	if old == r || !exists && r.Sender == "" {
		return nil
	}
	text, _ := json.Marshal(s.format.Line(r)) // it has only strings
	if s.torn {
		text = append([]byte{'\n'}, text...)
	}
	_, err := s.file.Write(append(text, '\n'))
	s.torn = err != nil
	if err != nil {
		return fmt.Errorf("the sender cannot be recorded: %w", err)
	}
	s.put(r)
	s.lines++
	if s.lines > 2*len(s.of)+maxOldLines {
		s.lines = 0
		_ = s.rewrite() // the old file has the line, too
	}
	return nil
}

// Close closes the file and the folder.
func (s *Receipts) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.file.Close(), s.root.Close())
}

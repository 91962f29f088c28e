package content

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
)

// sendersName is the file in the inbox that records the sender of each file. No peer can
// send a file of that name, because it begins with a dot.
const (
	sendersName = ".senders"
	sendersTemp = ".senders.new"
)

// maxOldLines is how many outdated lines the file may have, besides one for each name. A peer
// adds two whenever it publishes a file and retracts it.
const maxOldLines = 1000

// senders records which sender has delivered each file of an inbox, and with which content.
// It is stored in a file with one receipt in JSON on each line. The last line of a name counts.
type senders struct {
	root   *os.Root
	secure bool // a sender is a key, which no other node can use

	mu      sync.Mutex
	of      map[string]receipt // guarded by mu; by name in the inbox
	present map[string]bool    // guarded by mu; senders that are connected
	file    *os.File           // guarded by mu
	lines   int                // guarded by mu; lines appended since the file was last rewritten
	torn    bool               // guarded by mu; the file may end within a line
}

// A receipt says what was delivered under a name.
type receipt struct {
	Name   string `json:"name"`
	Sender string `json:"sender,omitempty"` // a key or the name of a node; empty if the name is free
	SHA256 string `json:"sha256,omitempty"` // in hex, zeros if unknown; the first releases wrote none
	// Before is the SHA-256 of the version that is being replaced. A crash may leave either.
	Before string `json:"before,omitempty"`
}

// covers reports whether a file with that digest is as it was delivered.
func (r receipt) covers(digest filemq.SHA256) bool {
	text := digest.String()
	return text == r.SHA256 || text == r.Before
}

// digest returns the SHA-256 of what was delivered, or zero if it is unknown.
func (r receipt) digest() (digest filemq.SHA256) {
	decoded, _ := hex.DecodeString(r.SHA256) // a damaged digest matches no file
	copy(digest[:], decoded)
	return digest
}

// loadSenders reads the file.
func loadSenders(dir string, secure bool) (*senders, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("content: inbox: %w", err)
	}
	s := &senders{root: root, secure: secure, of: map[string]receipt{}, present: map[string]bool{}}
	err = s.read()
	if err == nil {
		err = s.rewriteOrAppend()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("content: %s in %s: %w", sendersName, dir, err), root.Close())
	}
	return s, nil
}

// read reads the file and skips lines that a crash or a full disk has cut.
func (s *senders) read() error {
	info, err := s.root.Lstat(sendersName)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("the name belongs to something that is not a file: %w", fs.ErrExist)
	}
	file, err := s.root.Open(sendersName)
	if err != nil {
		return err
	}
	defer file.Close() // it was only read
	lines := bufio.NewReader(file)
	for {
		line, err := lines.ReadBytes('\n')
		var r receipt
		if json.Unmarshal(line, &r) == nil {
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

func (s *senders) put(r receipt) {
	if r.Sender == "" {
		delete(s.of, r.Name)
	} else {
		s.of[r.Name] = r
	}
}

// addDigests completes the receipts of the first releases. Their journal does not tell a
// later delivery from an edit, so only the first version of a file counts as delivered.
func (s *senders) addDigests(first map[string][32]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := false
	for name, r := range s.of {
		if r.SHA256 == "" {
			r.SHA256 = filemq.SHA256(first[name]).String()
			s.of[name] = r
			added = true
		}
	}
	if added {
		_ = s.rewrite() // otherwise, the next start adds them again
	}
}

// rewriteOrAppend is like rewrite, but continues the old file if there is no room for a new
// one. So an inbox opens on a full disk.
func (s *senders) rewriteOrAppend() error {
	err := s.rewrite()
	if err != nil && s.file == nil {
		s.torn = true
		s.file, err = s.root.OpenFile(sendersName, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	}
	return err
}

// rewrite replaces the file with one that has a line for each name, and appends to the
// new file from then on.
func (s *senders) rewrite() error {
	file, err := s.root.Create(sendersTemp)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	enc := json.NewEncoder(w)
	for _, r := range s.of {
		_ = enc.Encode(r) // w keeps the error
	}
	err = w.Flush()
	if e := file.Sync(); !errors.Is(e, errors.ErrUnsupported) && !errors.Is(e, syscall.EINVAL) { // else the file system can't flush
		err = errors.Join(err, e)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		_ = s.root.Remove(sendersTemp) // otherwise, the next rewrite replaces it
		return err
	}
	_ = s.file.Close() // Windows does not replace an open file; it is nil at first
	renamed := s.root.Rename(sendersTemp, sendersName)
	s.file, err = s.root.OpenFile(sendersName, os.O_WRONLY|os.O_APPEND, 0)
	return errors.Join(renamed, err)
}

// receipt returns the receipt of a name. It has no sender if the name is free.
func (s *senders) receipt(name string) receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.of[name]
	r.Name = name
	return r
}

// record stores a receipt.
func (s *senders) record(r receipt) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, exists := s.of[r.Name]
	if old == r || !exists && r.Sender == "" {
		return nil
	}
	text, _ := json.Marshal(r) // it has only strings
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

// setPresent sets the connected senders.
func (s *senders) setPresent(present map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.present = present
}

// owns reports whether sender may change a file. In a mesh without security, a node may
// have another name after a restart. So there, any sender may take over a file whose
// sender is not connected.
func (s *senders) owns(name, sender string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	owner := s.of[name].Sender
	return owner == sender || owner != "" && !s.secure && !s.present[owner]
}

func (s *senders) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.file.Close(), s.root.Close())
}

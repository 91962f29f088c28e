package content

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"syscall"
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

// senders records which sender has delivered each file of an inbox: a key, or the name of
// a node. It is stored in a file with one JSON object on each line. The last line of a
// name counts.
type senders struct {
	root   *os.Root
	secure bool // a sender is a key, which no other node can use

	mu      sync.Mutex
	of      map[string]string // guarded by mu; the sender of each name in the inbox
	present map[string]bool   // guarded by mu; senders that are connected
	file    *os.File          // guarded by mu
	lines   int               // guarded by mu; lines appended since the file was last rewritten
}

// line is one line of the file. An empty sender means that the name is free.
type line struct {
	Name   string `json:"name"`
	Sender string `json:"sender,omitempty"`
}

// loadSenders reads the file.
func loadSenders(dir string, secure bool) (*senders, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("content: inbox: %w", err)
	}
	s := &senders{root: root, secure: secure, of: map[string]string{}, present: map[string]bool{}}
	err = s.read()
	if err == nil {
		err = s.rewrite()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("content: %s in %s: %w", sendersName, dir, err), root.Close())
	}
	return s, nil
}

// read reads the file up to its end, or to where a crash has cut it.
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
	dec := json.NewDecoder(bufio.NewReader(file))
	for {
		var l line
		err := dec.Decode(&l)
		var path *fs.PathError
		switch {
		case errors.As(err, &path):
			return err
		case err != nil:
			return nil
		}
		s.put(l)
	}
}

func (s *senders) put(l line) {
	if l.Sender == "" {
		delete(s.of, l.Name)
	} else {
		s.of[l.Name] = l.Sender
	}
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
	for name, sender := range s.of {
		_ = enc.Encode(line{name, sender}) // w keeps the error
	}
	err = w.Flush()
	if e := file.Sync(); !errors.Is(e, errors.ErrUnsupported) && !errors.Is(e, syscall.EINVAL) { // else the file system can't flush
		err = errors.Join(err, e)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	_ = s.file.Close() // Windows does not replace an open file; it is nil at first
	renamed := s.root.Rename(sendersTemp, sendersName)
	s.file, err = s.root.OpenFile(sendersName, os.O_WRONLY|os.O_APPEND, 0)
	return errors.Join(renamed, err)
}

// get returns the sender of a file, or "".
func (s *senders) get(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of[name]
}

// set records the sender of a file, or "" for none.
func (s *senders) set(name, sender string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of[name] == sender {
		return nil
	}
	text, err := json.Marshal(line{name, sender})
	if err == nil {
		_, err = s.file.Write(append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("content: %q: its sender cannot be recorded: %w", name, err)
	}
	s.put(line{name, sender})
	if s.lines++; s.lines > 2*len(s.of)+maxOldLines {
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
	owner := s.of[name]
	return owner == sender || owner != "" && !s.secure && !s.present[owner]
}

func (s *senders) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.file.Close(), s.root.Close())
}

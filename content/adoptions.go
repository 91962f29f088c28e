package content

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// adoptionsName is the file in an inbox that records which sender has got each directory of "receive --adopt".
const adoptionsName = ".filemq/adoptions"

// An adoption is a record in that file. It stays until it is finished and no longer requested.
type adoption struct {
	Name   string `json:"name"`             // a top directory
	Sender string `json:"sender,omitempty"` // see inbox.adopter
	// Newest is the last change in the tree before the adoption, as Unix time in nanoseconds: see adoptOffered.
	Newest      int64 `json:"newest,omitempty"`
	IsFinished  bool  `json:"finished,omitempty"`
	IsRequested bool  `json:"requested,omitempty"` // by every run since it began
}

func (a adoption) Key() string       { return a.Name }
func (a adoption) IsTombstone() bool { return a.Sender == "" && !a.IsFinished }

// adoptions contains the adoptions of an inbox. The zero value has none.
type adoptions struct {
	handingOver sync.Mutex // held by handOver

	mu      sync.Mutex
	log     *appendfile.Log[adoption] // guarded by mu, like all below; nil if the inbox has never had one
	waiting []string                  // the requested directories that no sender has got yet
	report  func(name, sender string)
}

func (s *adoptions) get(name string) (a adoption, isWaiting bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.log != nil {
		a, _ = s.log.Get(name)
	}
	return a, a.IsTombstone() && slices.Contains(s.waiting, name)
}

// save returns once a record would survive a power cut. There must be an adoption.
func (s *adoptions) save(a adoption) error {
	if err := cmp.Or(s.log.Put(a), s.log.Sync()); err != nil {
		return fmt.Errorf("cannot record the adoption of %q: %w", a.Name, err)
	}
	return nil
}

func (s *adoptions) close() error {
	if s.log == nil {
		return nil
	}
	return s.log.Close()
}

func (v inboxView) Adopt(names []string, report func(name, sender string)) (err error) {
	s := &v.c.adoptions
	if len(names) == 0 && v.c.senders.Missing(adoptionsName) {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.report = report
	if s.log, err = appendfile.Open[adoption](v.Dir(), filepath.FromSlash(adoptionsName), nil); err != nil {
		return err
	}
	s.log.Damage().Report(v.c.log, "to adopt a directory, run zyre receive once without --adopt, and then with it")
	for _, a := range s.log.All() {
		switch isRequested := slices.Contains(names, a.Name); {
		case isRequested && a.IsRequested:
			continue
		case isRequested || a.IsFinished:
			a = adoption{Name: a.Name}
		default:
			a.IsRequested = false
		}
		if err := s.save(a); err != nil { // An inbox on a full disk must still open.
			v.c.log.Warn("--adopt may have no effect until the next restart", "error", err)
		}
	}
	for _, name := range names {
		switch _, isRecorded := s.log.Get(name); {
		case isRecorded:
		case s.log.Damage().Bytes > 0: // Its record may be lost, and any sender could then get it.
			err = errors.Join(err, s.save(adoption{Name: name, IsFinished: true, IsRequested: true}))
		default:
			problem := v.c.checkAdoptable(name)
			if err = errors.Join(err, problem); problem == nil {
				s.waiting = append(s.waiting, name)
			}
		}
	}
	return err
}

// checkAdoptable returns an error unless a name is that of an existing top directory.
func (c *Content) checkAdoptable(name string) error {
	top, err := topOf(name + "/x")
	problem := ""
	switch {
	case engine.CheckName(name) != nil || (err == nil && top != name) || nameOf(name).Name == "":
		problem = "it is not a top directory: pass the name of a directory that is directly in the inbox"
	case err != nil:
		problem = "a hidden directory cannot be adopted"
	case c.senders.Missing(name) || hooks.Of(c.in).IsMisspelled(name):
		problem = "the inbox has no such directory: copy the tree there first, or leave out the flag"
	case !c.senders.IsDir(name):
		problem = "it is a link or a file: move the directory itself into the inbox"
	default:
		return nil
	}
	return fmt.Errorf("--adopt %q: %s", name, problem)
}

package content

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// adoptionsName is the file in an inbox that records which sender has got each directory of "receive --adopt".
const adoptionsName = formats.StoreDir + "/adoptions"

// seal is a record that shows that the file is intact. An empty file therefore counts as damaged.
var seal = adoption{Name: ".", IsFinished: true}

// An adoption is a record in that file. It stays until it is finished and no longer requested.
type adoption struct {
	Name        string `json:"name"`             // a top directory
	Sender      string `json:"sender,omitempty"` // a key, or the tag of a host
	IsFinished  bool   `json:"finished,omitempty"`
	IsRequested bool   `json:"requested,omitempty"` // by every run since it began
}

func (a adoption) Key() string       { return a.Name }
func (a adoption) IsSeal() bool      { return a.Name == seal.Name }
func (a adoption) IsTombstone() bool { return a.Sender == "" && !a.IsFinished }

// adoptions contains the adoptions of an inbox. The zero value has none.
type adoptions struct {
	late sync.Map // the names of noteArrival

	mu      sync.Mutex
	log     *appendfile.Log[adoption] // guarded by mu, like all below; nil if the inbox has never had one
	waiting []string                  // the requested directories that no sender has got yet
	report  func(name, sender string)
}

// isWaitingFor reports whether a sender may adopt a directory, or has begun to.
func (s *adoptions) isWaitingFor(name, sender string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.log == nil {
		return false
	}
	a, _ := s.log.Get(name)
	return (a.IsTombstone() && slices.Contains(s.waiting, name)) || (!a.IsFinished && a.Sender != "" && a.Sender == sender)
}

// adopt records that a sender begins or has finished an adoption. The beginning is reported, so that a crash cannot
// leave the sender with rights that nobody knows of.
func (c *Content) adopt(name, sender, senderName string, isFinished bool) error {
	s := &c.adoptions
	old, _ := s.log.Get(name)
	err := s.save(adoption{Name: name, Sender: sender, IsFinished: isFinished, IsRequested: old.IsRequested || old.IsTombstone()})
	if err == nil && !isFinished && s.report != nil {
		s.report(name, senderName)
	}
	return err
}

// noteArrival records a new file, if its tree is waiting.
func (s *adoptions) noteArrival(name string) {
	top, _ := topOf(name) // Without one, nothing is waiting.
	if s.isWaitingFor(top, "") {
		s.late.Store(name, true)
	}
}

func (s *adoptions) isLate(name string) bool {
	_, isLate := s.late.Load(name)
	return isLate
}

// save returns once records would survive a power cut. The file must be open.
func (s *adoptions) save(records ...adoption) (err error) {
	for i := 0; i < len(records) && err == nil; i++ {
		err = s.log.Put(records[i])
	}
	if err = cmp.Or(err, s.log.Sync()); err != nil {
		return fmt.Errorf("cannot record an adoption: %w", err)
	}
	return nil
}

func (s *adoptions) close() error {
	if s.log == nil {
		return nil
	}
	return s.log.Close()
}

// openAdoptions opens the records, if there are any or mustCreate is set. It reports whether some may be lost.
func (c *Content) openAdoptions(mustCreate bool) (isDamaged bool, err error) {
	s := &c.adoptions
	s.mu.Lock()
	defer s.mu.Unlock()
	name := filepath.FromSlash(adoptionsName)
	if c.senders.Missing(adoptionsName) {
		if !mustCreate {
			return false, nil
		}
		err = disk.Replace(c.senders.Root(), name, 0o600, func(to io.Writer) error { return json.NewEncoder(to).Encode(seal) })
	}
	if s.log == nil && err == nil {
		s.log, err = appendfile.Open[adoption](c.opt.Inbox, name, nil)
	}
	if err != nil {
		return false, err
	}
	_, isSealed := s.log.Get(seal.Name)
	return !isSealed, nil
}

func (v inboxView) Adopt(names []string, report func(name, sender string)) error {
	s := &v.c.adoptions
	isDamaged, err := v.c.openAdoptions(len(names) > 0)
	if err != nil || s.log == nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.report = report
	var changes []adoption
	for _, a := range s.log.All() {
		a.IsFinished = a.IsFinished || isDamaged
		isRequested := slices.Contains(names, a.Name)
		if isRepeated, isObsolete := isRequested && !a.IsRequested, !isRequested && a.IsFinished; isRepeated || isObsolete {
			a = adoption{Name: a.Name}
		}
		a.IsRequested = a.IsRequested && isRequested
		if !a.IsSeal() {
			changes = append(changes, a)
		}
	}
	for _, name := range names {
		if a, _ := s.log.Get(name); a.IsRequested {
			continue
		}
		if isDamaged { // Its record may be lost, and any sender could then get it.
			changes = append(changes, adoption{Name: name, IsFinished: true, IsRequested: true})
		} else if problem := v.c.checkAdoptable(name); problem != nil {
			err = errors.Join(err, problem)
		} else {
			s.waiting = append(s.waiting, name)
		}
	}
	if isDamaged {
		v.c.log.Warn("the record of adoptions is damaged: to adopt a directory, run zyre receive once without --adopt, and then with it",
			"file", filepath.Join(v.Dir(), adoptionsName))
	}
	if saveErr := s.save(append(changes, seal)...); saveErr != nil { // A full inbox must still open.
		v.c.log.Warn("--adopt may have no effect until the next restart", "error", saveErr)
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
	case c.senders.Missing(name) || c.in.IsMisspelled(name):
		problem = "the inbox has no such directory: copy the tree there first, or leave out the flag"
	case !c.senders.IsDir(name):
		problem = "it is a link or a file: move the directory itself into the inbox"
	default:
		return nil
	}
	return fmt.Errorf("--adopt %q: %s", name, problem)
}

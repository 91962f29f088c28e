package fileguard

import (
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Receipt records what was delivered under a name. It is stored as one line of JSON. The first
// releases used only the name and the sender.
type Receipt struct {
	Name string `json:"name"`
	// Sender is the key or the name of a node. It is empty in a directory with a single source, and for
	// a file of the local user that a sender has published too.
	Sender string `json:"sender,omitempty"`
	// Origin identifies a Sender that is not a key. It is UnknownSender if that has none, and empty before ImportOrigins.
	Origin string `json:"origin,omitempty"`
	// SHA256 is the digest of the content in hex, or all zeros if it is unknown.
	SHA256 string `json:"sha256,omitempty"`
	// Before is the digest of the version that is being replaced. A crash may leave either one.
	Before string `json:"before,omitempty"`
	// Mirror is the mark of the --mirror run that may delete the file: see filestore.Tree.Mark.
	Mirror string `json:"mirror,omitempty"`
	// WasLinked means that the file had other names when it was adopted. They may be the user's.
	WasLinked bool `json:"linked,omitempty"`
	// IsPublic means that the file was published to all peers or a group, so that other senders may learn of it.
	IsPublic bool `json:"public,omitempty"`
	// IsInherited means that Sender has got the file with another's directory, and has not shown that it knows the file.
	IsInherited bool `json:"inherited,omitempty"`
}

// Key implements appendfile.Record.
func (r Receipt) Key() string { return r.Name }

// From returns who has delivered the file.
func (r Receipt) From() tree.Sender {
	if r.Origin == UnknownSender {
		return tree.Sender{ID: r.Sender}
	}
	return tree.Sender{ID: r.Sender, Origin: r.Origin}
}

// IsTombstone reports whether the name is free: nothing was delivered, or it was deleted since.
func (r Receipt) IsTombstone() bool { return r.Sender == "" && r.SHA256 == "" }

// Covers reports whether a file with that digest is as it was delivered.
func (r Receipt) Covers(digest engine.SHA256) bool {
	text := digest.String()
	return text == r.SHA256 || text == r.Before
}

// MayBeLink reports whether what was delivered is a symbolic link.
func (r Receipt) MayBeLink() bool {
	return treeentry.IsLinkHex(r.SHA256) || treeentry.IsLinkHex(r.Before)
}

// Digest returns the SHA-256 of what was delivered, or zero if it is unknown.
func (r Receipt) Digest() (digest engine.SHA256) {
	decoded, _ := hex.DecodeString(r.SHA256) // a damaged digest matches no file
	copy(digest[:], decoded)
	return digest
}

// Receipts record who delivered each file of a directory, and with which content. They are safe
// for concurrent use.
type Receipts struct {
	log    *appendfile.Log[Receipt]
	root   *os.Root // the directory; log owns it
	finder *Finder

	mu      sync.Mutex
	commits map[string]*commit // guarded by mu; the latest commit in progress for each name
}

// Open reads the receipts file with the given name in dir, or creates it.
//
// Receipts written by version 0.1.0 have no digests, so first supplies them: the oldest version of
// each file in the store's journal is assumed to be the delivered one. This misses an edit that
// replaced the file or restored its timestamp, if the journal was compacted afterwards.
func Open(dir, name string, first map[string]engine.SHA256) (*Receipts, error) {
	log, err := appendfile.Open(dir, name, func(r Receipt) Receipt {
		if r.SHA256 == "" {
			r.SHA256 = first[r.Name].String()
		}
		return r
	})
	if err != nil {
		return nil, err
	}
	return &Receipts{log: log, root: log.Root(), finder: NewFinder(log.Root()), commits: map[string]*commit{}}, nil
}

// Root returns the directory. Close closes it.
func (s *Receipts) Root() *os.Root { return s.root }

// Open opens a file in the directory for reading. It follows no link.
func (s *Receipts) Open(name string) (*os.File, error) {
	return s.finder.OpenFile(name, os.O_RDONLY, 0)
}

// Lstat is Finder.Lstat for the directory.
func (s *Receipts) Lstat(name string) (fs.FileInfo, error) { return s.finder.Lstat(name) }

// Get returns the receipt of a name, or a tombstone if the name is free.
//
//go:noinline // saves space
func (s *Receipts) Get(name string) Receipt {
	r, _ := s.log.Get(name)
	r.Name = name
	return r
}

// All returns the receipts, sorted by name.
func (s *Receipts) All() []Receipt { return s.log.All() }

// Names returns the names with a receipt that begin with prefix, in no order.
func (s *Receipts) Names(prefix string) []string { return s.log.Keys(prefix) }

// Put stores receipts, and returns once they would survive a power cut. Concurrent calls share one
// flush. A receipt with only a name frees that name.
func (s *Receipts) Put(receipts ...Receipt) error {
	for _, r := range receipts {
		if err := s.log.Queue(r); err != nil {
			return notSaved(err)
		}
	}
	return s.Flush()
}

// Flush returns once all receipts would survive a power cut.
func (s *Receipts) Flush() error { return notSaved(s.log.Sync()) }

func notSaved(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot save the sender's identity: %w", err)
}

// Damage returns the damage that Open found and repaired.
func (s *Receipts) Damage() appendfile.Damage { return s.log.Damage() }

// Close closes the file and the directory.
func (s *Receipts) Close() error {
	s.finder.Close()
	return s.log.Close()
}

// HasHardLinks reports whether a file has other names.
func (s *Receipts) HasHardLinks(name string) bool {
	info, err := s.Lstat(name)
	return err == nil && disk.HasHardLinks(info)
}

// Follow copies the receipts of renamed files to their new names. The old names keep theirs,
// because the rename may fail, and the sender may still delete them.
func (s *Receipts) Follow(rename Rename) error {
	var copies []Receipt
	for from, to := range rename.Files {
		r := s.Get(from)
		r.Name = to
		copies = append(copies, r)
	}
	return s.Put(copies...)
}

// Rename describes a rename that changes only the case of a name.
type Rename struct {
	// Cause is the old name of the incoming file.
	Cause string
	// Files maps old names to new ones. It has several entries if a directory is renamed.
	Files map[string]string
}

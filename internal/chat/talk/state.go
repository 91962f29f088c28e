package talk

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha3"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/meshdir"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/zyre"
)

// stateVersion is the version of the profile.
const stateVersion = 1

// The files in the state directory of one mesh.
const (
	identityFile = meshdir.IdentityFile
	profileFile  = meshdir.ProfileFile
	boxFile      = formats.DefaultBox
)

// An InUseError means that another chat has locked the state directory.
type InUseError struct {
	Dir string // the Dir of that chat
}

func (e *InUseError) Error() string { return "another chat is using " + e.Dir }

// A state is the state directory of one mesh, locked by this chat.
type state struct {
	dir  string
	mesh *meshdir.Dir
	lock *disk.Locked

	previous, inherited meshdir.Settings // see previousSettings
	origin              *meshdir.Dir     // see meshdir.Dir.Previous
	inheritedRooms      []string         // see inheritRooms
	hasSwitched         bool             // see HasSwitched

	saving sync.Mutex // held while files are written, and taken before the chat's mu

	// Guarded by the chat's mu.
	profileDirty   bool
	hasNotesBehind bool // see HasNotesBehind
	failing        bool // the last save has failed
}

// A profile is the state that a chat stores in addition to its messages.
type profile struct {
	Version        int                `json:"version"`
	Name           string             `json:"name,omitempty"`
	Rooms          []string           `json:"rooms"`
	InheritedRooms []string           `json:"inherited_rooms,omitempty"`
	Contacts       []*people.Contact  `json:"known,omitempty"`
	Owners         map[zyre.ID]string `json:"owners,omitempty"`
	Guests         []people.Guest     `json:"guests,omitempty"`
	Devices        []Device           `json:"devices,omitempty"`
	RecentWhispers []digest           `json:"seen,omitempty"`
	DeletedLetters []string           `json:"deleted_letters,omitempty"`
}

// openState loads the state directory into the chat and cfg. If that fails, it notifies the user, and the
// chat runs without storing anything. It returns an error only if it cannot tell which subdirectory belongs to
// the mesh, and for opt.Exclusive, opt.Embedded and opt.Keep.
func (c *Chat) openState(cfg *zyre.Config, opt Options) error {
	mesh, err := meshdir.Choose(opt.Dir, *cfg, opt.Embedded)
	if err != nil {
		return err
	}
	mesh.IsChosen = opt.IsChosen
	st := &state{dir: mesh.Path, mesh: mesh}
	if err = c.lockState(st); err == nil {
		err = c.loadState(st, cfg, opt)
	}
	if err == nil {
		c.state = st
		return nil
	}
	_ = st.close() // there is only a lock to release, if anything
	c.history.Unload()
	isInUse := errors.Is(err, disk.ErrInUse)
	switch {
	case isInUse && opt.Exclusive:
		return &InUseError{Dir: st.dir}
	case opt.Embedded:
		return fmt.Errorf("cannot use the directory %s: %w", opt.Dir, err)
	case opt.Keep != 0 && !isInUse:
		// Otherwise the user would rely on a setting that the stored messages do not have.
		return fmt.Errorf("--keep was not applied: %w", err)
	case opt.Keep != 0:
		return fmt.Errorf("--keep was not applied: %w; quit any other chat that uses %s, or choose another directory with --state", err, opt.Dir)
	case isInUse:
		c.notice("Another chat is using %s. This one has a new ID and stores nothing; use --state to give it its own directory. "+
			"To open the running chat, run zyre chat --open, with the same --state if you passed one.", opt.Dir)
	default:
		c.notice("This chat has a new ID and stores nothing: %v. Fix that, or choose another directory with --state.", err)
	}
	return nil
}

// lockState creates and locks the directory.
func (c *Chat) lockState(st *state) (err error) {
	if err := disk.MkdirAll(st.dir, 0o700); err != nil {
		return err
	}
	st.lock, err = disk.LockBeside(filepath.Join(st.dir, identityFile))
	if err != nil {
		return err
	}
	history.RemoveTemporary(st.dir)
	if err := c.claim(st.mesh); err != nil {
		return err
	}
	st.origin = st.mesh.Previous()
	st.previous, st.inherited = previousSettings(st.mesh)
	return nil
}

func (c *Chat) loadState(st *state, cfg *zyre.Config, opt Options) error {
	saved, err := jsonfile.Read[profile](st.dir, profileFile, stateVersion, nil)
	if errors.Is(err, disk.ErrDamaged) {
		c.notice("%v. Your name, your rooms and the list of offline people have been reset.", err)
	} else if err != nil {
		return err
	}
	if c.hasHistory() {
		effects, err := c.history.Load(st.dir)
		c.apply(effects)
		if err != nil {
			return err
		}
		if err := restoreLinkedFiles(st.dir, c.history); err != nil {
			c.notice("Some attachments may be unavailable, or stay on disk after their deletion: %v. Fix that, and restart the chat.", err)
		}
	}
	secret, err := c.readIdentity(filepath.Join(st.dir, identityFile))
	if err != nil {
		return err
	}
	st.inheritRooms(&saved, cfg.Groups, opt)
	c.resumes = opt.ResumesRooms && (saved.Version > 0 || len(saved.Rooms) > 0)
	if c.resumes {
		c.joined = nil
	}
	saved.Name = cmp.Or(st.inherited.Name, saved.Name)
	c.applyProfile(saved, cfg)
	return c.applyIdentity(secret, cfg)
}

// readIdentity returns the secret from which the ID and keys are derived. It creates one if the file is
// missing or damaged.
func (c *Chat) readIdentity(path string) ([]byte, error) {
	text, err := disk.ReadFile(path)
	if err == nil {
		if secret, err := hex.DecodeString(strings.TrimSpace(string(text))); err == nil && len(secret) == sha256.Size {
			return secret, nil
		}
		c.notice("%v. You have a new ID, so whispers that are waiting for the old one will not arrive.", disk.Damaged(path))
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	secret := make([]byte, sha256.Size)
	_, _ = rand.Read(secret) // never fails
	return secret, disk.SaveBytes(path, 0o600, []byte(hex.EncodeToString(secret)+"\n"))
}

// applyIdentity derives the node's ID and key from the secret, unless cfg already sets them.
func (c *Chat) applyIdentity(secret []byte, cfg *zyre.Config) error {
	derive := func(purpose string) []byte {
		sum := sha256.Sum256(append([]byte(purpose), secret...))
		return sum[:]
	}
	c.signer = ed25519.NewKeyFromSeed(derive("signer"))
	cfg.ID = cmp.Or(cfg.ID, zyre.ID(derive("node")))
	if cfg.Security == nil || cfg.Security.Cert != nil {
		return nil
	}
	security := *cfg.Security
	cfg.Security = &security
	var err error
	// curve.New rejects some keys and reads more bytes, so it needs an endless deterministic stream.
	further := sha3.NewSHAKE256()
	_, _ = further.Write(derive("further curves")) // never fails
	security.Cert, err = curve.New(io.MultiReader(bytes.NewReader(derive("curve")), further))
	return err
}

func (c *Chat) applyProfile(p profile, cfg *zyre.Config) {
	cfg.Name = cmp.Or(cfg.Name, model.ValidName(p.Name))
	if len(c.joined) == 0 || c.isEmbedded {
		saved := slices.DeleteFunc(p.Rooms, func(room string) bool { return room == "" || len(room) > model.MaxNameBytes })
		c.joined = unique(append(c.joined, saved...))
	}
	c.people.Restore(p.Contacts)
	c.people.RestoreOwners(p.Owners)
	for _, g := range p.Guests {
		if model.IsHex(g.ID, model.GuestDigits) {
			c.guests[g.ID] = &Seat{chat: c, guest: g.ID, name: model.ValidName(g.Name), lastSeen: g.Seen}
		}
	}
	c.restoreDevices(p.Devices)
	c.recentWhispers = p.RecentWhispers
	c.outbox.EraseLater(p.DeletedLetters...)
}

// currentProfile returns the profile as JSON. The caller must hold mu.
func (c *Chat) currentProfile() []byte {
	p := profile{Version: stateVersion, Rooms: c.joined, RecentWhispers: c.recentWhispers}
	p.InheritedRooms = c.state.inheritedRooms
	p.DeletedLetters = c.outbox.Unerased()
	if self := c.host.who(); !self.IsAuthenticated() { // the roster may give this key another name
		p.Name = self.Name
	}
	p.Contacts = c.people.Contacts()
	p.Owners = c.people.Owners()
	for _, s := range c.guests {
		if len(s.watchers) > 0 {
			s.lastSeen = c.now()
		}
		p.Guests = append(p.Guests, people.Guest{ID: s.guest, Name: s.name, Seen: s.lastSeen})
	}
	for _, d := range c.devices {
		p.Devices = append(p.Devices, d.Device)
	}
	return append(model.Encode(p), '\n')
}

// profileChanged schedules the profile to be saved. The caller must hold mu.
func (c *Chat) profileChanged() {
	if c.state != nil {
		c.state.profileDirty = true
		c.saveDue.raise()
	}
}

// close releases the lock. st may be nil.
func (st *state) close() error {
	if st == nil {
		return nil
	}
	return st.lock.Close()
}

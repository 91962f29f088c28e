package meshdir

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// ProfileFile is in every subdirectory in which a chat has run.
	ProfileFile = formats.ChatProfile
	// IdentityFile is written once, when a chat first runs in a subdirectory.
	IdentityFile  = formats.ChatIdentity
	recordVersion = 1
)

// A record describes the mesh of a subdirectory, as it was at the last start.
type record struct {
	Version int    `json:"version"`
	Kind    string `json:"kind,omitempty"` // see mesh.kind; empty if only release 0.5.0 or earlier has run here

	Own          curve.Key   `json:"own,omitzero"`
	List         string      `json:"list,omitempty"`
	RelativeList string      `json:"relative_list,omitempty"` // from the state directory, because both may move together
	Keys         []curve.Key `json:"keys,omitempty"`

	Family string    `json:"family,omitempty"` // directories with the same value pass on their notes and Settings
	Passed *Settings `json:"left,omitempty"`   // see Dir.Leave; nil if the directory has been used since
	// Follows names the directories that the user has left for this roster. It is nil until that is decided.
	Follows []string `json:"follows,omitzero"`
	// Rank is higher for a mesh that the user has chosen later. Release 0.8.0 and earlier do not store it.
	Rank int `json:"rank,omitempty"`
	// These outlast Passed, which any run clears. See the methods of Dir with the same names.
	WasLeft      bool `json:"was_left,omitempty"`
	MustWithhold bool `json:"must_withhold,omitempty"`
	// See switch.go.
	Standing string `json:"standing,omitempty"`
	Links    string `json:"links,omitempty"`
}

// Settings are the user's choices that follow a change of passphrase.
type Settings struct {
	Name string        `json:"name,omitempty"`
	Keep time.Duration `json:"keep,omitempty"`
}

// A Dir is the subdirectory of one mesh. Claim and Leave require its lock.
type Dir struct {
	Path string
	// IsNew means that no chat has run in it yet. It may not exist.
	IsNew bool
	// IsChosen makes Claim rank the directory above all others, as it does with a new one.
	IsChosen bool

	record  record
	profile profile
	saved   time.Time
	created time.Time
	passed  Settings

	hasEndedLinks bool

	// Choose sets these.
	mesh   *mesh
	others []*Dir
}

// A profile is the part of ProfileFile that has the name and the rooms, and shows which mesh a directory without a
// record is for.
type profile struct {
	Name      string   `json:"name"`
	Rooms     []string `json:"rooms"`
	Inherited []string `json:"inherited_rooms"`
	Contacts  []struct {
		Node   zyre.ID   `json:"node"`
		Key    curve.Key `json:"key"`
		Member string    `json:"member"`
	} `json:"known"`
}

// read treats a file that it cannot use as missing. The chat reports that when it opens the directory.
func read(path string) *Dir {
	d := &Dir{Path: path, IsNew: true}
	if info, err := os.Stat(filepath.Join(path, ProfileFile)); err == nil {
		d.IsNew = false
		d.saved = info.ModTime()
	}
	if info, err := os.Stat(filepath.Join(path, IdentityFile)); err == nil {
		d.created = info.ModTime()
	}
	d.record = readRecord(path)
	text, _ := disk.ReadFile(filepath.Join(path, ProfileFile))
	_ = json.Unmarshal(text, &d.profile)
	return d
}

func readRecord(path string) (r record) {
	text, _ := disk.ReadFile(filepath.Join(path, formats.ChatMesh))
	if json.Unmarshal(text, &r) != nil || r.Version > recordVersion {
		return record{}
	}
	return r
}

func (d *Dir) isRecorded() bool { return d.record.Kind != "" }

func (d *Dir) name() string { return filepath.Base(d.Path) }

// list returns the subdirectories that chats have used, most recently saved first.
func list(root string) (dirs []*Dir) {
	entries, _ := os.ReadDir(root) // the chat reports a directory that it cannot use
	for _, entry := range entries {
		if d := read(filepath.Join(root, entry.Name())); !d.IsNew || d.isRecorded() {
			dirs = append(dirs, d)
		}
	}
	slices.SortStableFunc(dirs, func(a, b *Dir) int { return b.saved.Compare(a.saved) })
	return dirs
}

// Used returns the paths of the subdirectories in which chats have run, most recently saved first.
func Used(root string) (paths []string) {
	for _, d := range list(root) {
		if !d.IsNew {
			paths = append(paths, d.Path)
		}
	}
	return paths
}

// Load reads the record again, now that the directory is locked. After an error that matches disk.ErrDamaged,
// Claim replaces the record. After any other, the directory must not be used.
func (d *Dir) Load() (err error) {
	d.record, err = jsonfile.Read(d.Path, formats.ChatMesh, recordVersion, func(r record) bool { return r.Version > 0 })
	return err
}

// Claim records that the result of Choose belongs to its mesh, and is in use.
func (d *Dir) Claim() error {
	if d.record.Passed != nil {
		d.passed = *d.record.Passed
	}
	m := d.mesh
	r := record{Kind: m.kind(), Own: m.own, Family: cmp.Or(d.record.Family, m.family())}
	r.Rank = d.rank()
	r.Follows = d.record.Follows
	if r.Follows == nil && m.owner != "" {
		r.Follows = d.chooseFollowed()
	}
	if m.dependsOnList() {
		r.List = m.list
		r.RelativeList = relative(filepath.Dir(d.Path), m.list)
		r.Keys = m.keys
	}
	isReturn, isCertain := d.isReturn()
	r.WasLeft = d.record.WasLeft || isReturn
	r.MustWithhold = d.record.MustWithhold || (isReturn && !d.IsPrivate())
	r.Standing = d.record.Standing
	r.Links = d.record.links(isCertain)
	d.hasEndedLinks = r.Links == linksEnded
	err := d.write(r)
	if err != nil {
		d.record = r // a full disk must not lift the marks
	}
	return err
}

// WasLeft reports whether the messages here are the earlier history of another mesh.
func (d *Dir) WasLeft() bool { return d.record.WasLeft }

// Resume clears WasLeft.
func (d *Dir) Resume() error {
	r := d.record
	r.WasLeft = false
	return d.write(r)
}

// MustWithhold reports whether this mesh admits everybody, and the user has left it for a private one since the last
// call of MarkWithheld.
func (d *Dir) MustWithhold() bool { return d.record.MustWithhold }

// MarkWithheld records that the stored messages have been saved as withheld.
func (d *Dir) MarkWithheld() error {
	r := d.record
	r.MustWithhold = false
	return d.write(r)
}

// relative returns "" if the path cannot be made relative, as between two drives.
func relative(root, path string) string {
	rel, _ := filepath.Rel(absolute(root), path)
	return filepath.ToSlash(rel)
}

func (d *Dir) write(r record) error {
	r.Version = recordVersion
	if len(r.Keys) == 0 {
		r.Keys = nil
	}
	if reflect.DeepEqual(r, d.record) {
		return nil
	}
	err := jsonfile.Write(d.Path, formats.ChatMesh, recordVersion, r)
	if err == nil {
		d.record = r
	}
	return err
}

// LastUsed returns the path of the most recently used directory other than the result of Choose, or "".
func (d *Dir) LastUsed() string {
	if len(d.others) == 0 {
		return ""
	}
	return d.others[0].Path
}

// UserName returns the name that the user had there before this start, or "" if it was that of their key.
func (d *Dir) UserName() string { return d.profile.Name }

// Rooms returns the rooms that the user was in there before this start, or nil if they are unknown.
func (d *Dir) Rooms() []string { return slices.Clone(d.profile.Rooms) }

// RoomsToPass is like Rooms, but begins with the inherited rooms that the user has not joined there yet.
func (d *Dir) RoomsToPass() []string { return slices.Concat(d.profile.Inherited, d.profile.Rooms) }

// Passed returns the argument of Leave, if the result of Choose had been left.
func (d *Dir) Passed() Settings { return d.passed }

// Join makes a predecessor part of the family of next, so that its notes return when it is used again. It needs no
// lock, because it changes only a directory in which no chat writes a record.
func (d *Dir) Join(next *Dir) error {
	if d.record.Family != "" {
		return nil
	}
	if err := d.Load(); err != nil && !errors.Is(err, disk.ErrDamaged) {
		return err
	}
	r := d.record
	r.Family = next.record.Family
	return d.write(r)
}

// Leave records that a predecessor has passed everything on, and which settings the next directory then had.
func (d *Dir) Leave(passed Settings) error {
	err := d.update(func(r *record) {
		r.Links = r.links(false) // only Remember ends them
		r.Passed = &passed
	})
	if err == nil {
		d.record.Passed = &passed
	}
	return err
}

package content

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// attributes are what an offer or a query says of a file, besides its name and digest.
type attributes struct {
	Size int64 `json:"size"`
	offeredModes
	// Time is the modification time: see framing.FileTime. Only a publisher of a whole tree sends it.
	Time *int64 `json:"mtime,omitempty"`
}

// offeredModes contains filemq.Entry.Modes. Group IDs have their own field, which a receiver may ignore.
type offeredModes struct {
	Plain      string `json:"modes,omitempty"`       // without group IDs
	WithGroups string `json:"group_modes,omitempty"` // only if it differs
}

func offerModes(modes string) offeredModes {
	if plain := framing.ModesWithoutGroups(modes); plain != modes {
		return offeredModes{plain, modes}
	}
	return offeredModes{Plain: modes}
}

func (m offeredModes) modes() string { return cmp.Or(m.WithGroups, m.Plain) }

// attributesOf returns the attributes of an entry of the outbox.
func (c *Content) attributesOf(e *filemq.Entry) attributes {
	a := attributes{Size: e.Size, offeredModes: offerModes(c.dirs.get().withParents(e.Path, c.dirs.ownModes(e)))}
	if c.isArchive() {
		a.Time = new(framing.FileTime(e.ModTime))
	}
	return a
}

// entry returns the entry of a file with these attributes.
func (a *attributes) entry(path string, digest filemq.SHA256) filemq.Entry {
	e := filemq.Entry{Path: path, Size: a.Size, SHA256: digest, Modes: a.modes()}
	if a.Time != nil {
		e.ModTime = framing.ParseFileTime(*a.Time)
	}
	return e
}

// describe implements hooks.Content.Describe.
func (c *Content) describe(ctx context.Context, f hooks.File) (text []byte) {
	out := c.outbox.get()
	name, err := storeName(f.Group, f.Name)
	if out == nil || err != nil {
		return nil
	}
	file, err := out.Open(ctx, name)
	if err != nil {
		return nil
	}
	defer file.Close() // opened read-only
	// The entry of a touched file may have an outdated mode.
	if e := file.Entry(); e.SHA256.String() == f.SHA256 && !isTouched(file) {
		text, _ = json.Marshal(c.attributesOf(&e)) // It has only numbers and strings.
	}
	return text
}

// applyDescription applies a result of describe, if there is one, to the sender's copy at name.
func (b *inbox) applyDescription(ctx context.Context, name string, f hooks.File, text []byte) error {
	const maxLength = 4 << 10 // The store keeps the modes in memory. Like FILEMQ, it ignores oversized ones.
	if len(text) == 0 || len(text) > maxLength || !b.owns(name) {
		return nil
	}
	var a *attributes
	if err := json.Unmarshal(text, &a); err != nil || a == nil || disk.AreDirModes(a.modes()) {
		return err
	}
	b.groupDir = strings.TrimSuffix(name, f.Name)
	b.isQuery = true
	return b.SetModes(ctx, a.entry(f.Name, fileguard.Receipt{SHA256: f.SHA256}.Digest()))
}

package talk

import (
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/talk/attachments"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// filesConfig returns the settings of the store in a state directory, or of a temporary store for "".
func (c *Chat) filesConfig(stateDir string, limits Limits) attachments.Config {
	cfg := attachments.Config{Limits: limits, Owners: c.fileOwners, EraseDue: c.saveDue}
	if stateDir != "" {
		cfg.Dir = filepath.Join(stateDir, "files")
		cfg.LinkDir = filepath.Join(stateDir, archiveDir, "files")
	}
	return cfg
}

// fileOwners returns the owner of every file that a message refers to, by digest.
func (c *Chat) fileOwners() map[string]attachments.Owner {
	owners := map[string]attachments.Owner{}
	c.mu.Lock()
	defer c.mu.Unlock()
	add := func(e *entry) {
		sum := e.File.SHA256
		switch {
		case sum == "":
		case c.host.wrote(e):
			owners[sum] = attachments.OwnedByHost
		case e.Outgoing, e.PrefetchedFor != "":
			owners[sum] = max(owners[sum], attachments.OwnedByGuest)
		case c.keep.Keep > retention && e.isShared():
			owners[sum] = max(owners[sum], attachments.KeptDownload)
		default:
			owners[sum] = max(owners[sum], attachments.OwnedByPeer)
		}
	}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			add(e)
		}
	}
	for _, entries := range c.archive.byFile {
		for _, e := range entries {
			add(e)
		}
	}
	for _, o := range c.offers { // a full room may not have stored the message
		owners[o.Record.File.SHA256] = max(owners[o.Record.File.SHA256], attachments.OwnedByPeer)
	}
	return owners
}

// Limits returns Options.Files with its defaults.
func (c *Chat) Limits() Limits { return c.files.Limits() }

// dropAttachment withdraws the file of a deleted message. The next save erases it, unless another message
// refers to it. The caller must hold mu.
func (c *Chat) dropAttachment(e *entry) {
	if e.File == (File{}) {
		return
	}
	c.offers = slices.DeleteFunc(c.offers, func(o offer) bool { return o.Record.File == e.File && o.Record.ID() == e.ID })
	c.files.Drop(e.File.SHA256)
}

// IsDeleted reports whether this chat has erased the message with an ID from a room.
func (c *Chat) IsDeleted(room, id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.rooms[room]
	return r != nil && slices.ContainsFunc(r.entries, func(e *entry) bool { return e.Matched && e.Deletes.String() == id })
}

// linkKeptFiles protects the attachments of kept messages from release 0.4.0.
func (c *Chat) linkKeptFiles() { c.files.Link(c.keptFiles) }

// keptFiles returns the digests of the attachments whose messages are in the archive's files.
func (c *Chat) keptFiles() map[string]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	kept := map[string]bool{}
	for sum := range c.archive.byFile {
		kept[sum] = true
	}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if e.segment != nil && e.File != (File{}) {
				kept[e.File.SHA256] = true
			}
		}
	}
	return kept
}

// warnOfFullStore warns before the quota of the store evicts attachments that the user keeps.
func (c *Chat) warnOfFullStore() {
	if !c.files.IsNearlyFull() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.keep.Keep > retention || len(c.archive.segments) > 0 {
		c.noticeOnce("store", "The space for attachments (%s) is more than 75%% full. When it is full, the oldest are deleted, even those of notes and kept messages: "+
			"first downloads, then your guests' files, then yours. Save what you need, or raise --max-upload.", usertext.Size(c.files.Quota()))
	}
}

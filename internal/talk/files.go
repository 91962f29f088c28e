package talk

import (
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/talk/attachments"
	"github.com/zyremesh/go-zyre/internal/talk/history"
	"github.com/zyremesh/go-zyre/internal/talk/retention"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// filesConfig returns the settings of the store in a state directory, or of a temporary store for "".
func (c *Chat) filesConfig(stateDir string, limits Limits) attachments.Config {
	cfg := attachments.Config{Limits: limits, Ranks: c.fileRanks, EraseDue: c.saveDue}
	if stateDir != "" {
		cfg.Dir = filepath.Join(stateDir, "files")
		cfg.LinkDir = filepath.Join(stateDir, history.ArchiveDir, "files")
	}
	return cfg
}

// fileRanks returns the rank of every file that a message refers to, by digest.
func (c *Chat) fileRanks() map[string]retention.Rank {
	ranks := map[string]retention.Rank{}
	c.mu.Lock()
	defer c.mu.Unlock()
	policy := c.history.Policy()
	for _, e := range c.history.Attachments() {
		// Until a whisper's own file has arrived, it may name another one, with a false size.
		isPaidFor := e.PrefetchedFor != "" && !e.Unopened
		rank := policy.Rank(retention.Attachment{
			IsHosts: c.host.wrote(e), IsGuests: e.Outgoing, IsUnopened: isPaidFor, IsFetched: e.Unopened, IsEphemeral: !e.IsShared(),
		})
		ranks[e.File.SHA256] = max(ranks[e.File.SHA256], rank)
	}
	for _, o := range c.offers { // a full room may not have stored the message
		ranks[o.Record.File.SHA256] = max(ranks[o.Record.File.SHA256], retention.Cached)
	}
	return ranks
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
	return c.history.HasRoom(room) && slices.ContainsFunc(c.room(room).Entries(), func(e *entry) bool { return e.Matched && e.Deletes.String() == id })
}

// linkKeptFiles protects the attachments of kept messages from release 0.4.0.
func (c *Chat) linkKeptFiles() {
	c.files.Link(func() map[string]bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.history.KeptFiles()
	})
}

// warnOfFullStore warns before the quota of the store evicts attachments that the user keeps.
func (c *Chat) warnOfFullStore() {
	if !c.files.IsNearlyFull() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.history.UsesArchive() {
		c.noticeOnce("store", "The space for attachments (%s) is more than 75%% full. When it is full, the oldest are deleted, even those of notes and kept messages: "+
			"first downloads, then your guests' files, then yours. Save what you need, or raise --max-upload.", usertext.Size(c.files.Quota()))
	}
}

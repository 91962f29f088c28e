package talk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// filesDir is the subdirectory of the state directory that contains the attachments.
const filesDir = "files"

// filesConfig returns the settings of the store in a state directory, or of a temporary store for "".
func (c *Chat) filesConfig(stateDir string, limits Limits) attachments.Config {
	cfg := attachments.Config{Limits: limits, Ranks: c.fileRanks, EraseDue: c.saveDue}
	if stateDir != "" {
		cfg.Dir = filepath.Join(stateDir, filesDir)
	}
	return cfg
}

// restoreLinkedFiles removes the directory in which releases 0.5.0 to 0.9.0 have stored a hard link to each kept
// attachment, because those links would outlast a deletion. It first restores the attachments of a loaded history
// that are only there. Each step can be repeated, so the next start completes what a crash has interrupted.
func restoreLinkedFiles(stateDir string, h *history.Store) error {
	linkDir := filepath.Join(stateDir, history.ArchiveDir, filesDir)
	links, err := os.ReadDir(linkDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	dir := filepath.Join(stateDir, filesDir)
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, link := range links {
		path := filepath.Join(dir, link.Name())
		_, err := os.Stat(path)
		if err == nil || len(h.WithFile(link.Name())) == 0 {
			continue
		}
		if err := disk.OS.Rename(filepath.Join(linkDir, link.Name()), path); err != nil {
			return err
		}
	}
	if err := disk.FlushDir(dir); err != nil {
		return err
	}
	return disk.OS.RemoveAll(linkDir)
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

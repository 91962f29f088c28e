package talk

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/talk/attachments"
	"github.com/zyremesh/go-zyre/internal/talk/history"
	"github.com/zyremesh/go-zyre/internal/talk/meshdir"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/talk/retention"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// A new passphrase is a new mesh, with its own directory. The user's name, retention and notes follow them there.
// Notes are moved, not copied, so that going back neither repeats a note nor restores a deleted one. Every step can
// be repeated, and the old directory is marked last, so the next start completes what a crash has interrupted.

// previousSettings returns the choices that the user had with the previous passphrase, and those of them that apply
// to a directory: the ones that it lacks, or that it had in common with the next one when it was left. Meshes that
// always had different settings keep them.
func previousSettings(dir *meshdir.Dir) (previous, inherited meshdir.Settings) {
	for _, old := range dir.Predecessors() {
		theirs := settingsOf(old)
		previous.Name = cmp.Or(previous.Name, theirs.Name)
		previous.Keep = cmp.Or(previous.Keep, theirs.Keep)
	}
	own := settingsOf(dir)
	if own.Name == "" || own.Name == dir.Passed().Name {
		inherited.Name = previous.Name
	}
	if own.Keep == 0 || own.Keep == dir.Passed().Keep {
		inherited.Keep = previous.Keep
	}
	return previous, inherited
}

// settingsOf returns the choices that are stored in a directory. It needs no lock.
func settingsOf(dir *meshdir.Dir) meshdir.Settings {
	return meshdir.Settings{Name: dir.UserName(), Keep: history.StoredKeep(dir.Path)}
}

// takeOver completes a change of passphrase, if there was one. The chat's goroutines must not be running yet.
func (c *Chat) takeOver(opt Options) {
	st := c.state
	if st == nil {
		return
	}
	predecessors := st.mesh.Predecessors()
	if len(predecessors) == 0 || !c.hasHistory() {
		if last := st.mesh.LastUsed(); st.mesh.IsNew && last != "" {
			c.notice("This chat has not run with this security and cluster before, so it has a new ID. "+
				"Your earlier history and queued whispers remain in %s, and open with the options that you used then.", last)
		}
		return
	}
	c.mu.Lock()
	if opt.Keep == 0 {
		c.inheritKeep()
	}
	passed := meshdir.Settings{Name: cmp.Or(st.inherited.Name, st.mesh.UserName()), Keep: c.history.Keep()}
	c.profileChanged()
	c.mu.Unlock()
	for _, old := range predecessors {
		waiting, err := c.moveNotes(old, passed, opt.Files)
		c.mu.Lock()
		c.reportMove(old.Path, waiting, err)
		c.mu.Unlock()
	}
	c.linkKeptFiles()
	c.files = attachments.New(c.filesConfig(st.dir, opt.Files)) // its quota depends on the kept files
}

// inheritKeep never shortens the retention of a directory that may have messages. The caller must hold mu.
func (c *Chat) inheritKeep() {
	st := c.state
	if keep := st.inherited.Keep; keep > c.history.Keep() || (keep > 0 && st.mesh.IsNew) {
		c.history.SetKeep(keep, c.readers()) // it deletes nothing, so there is nothing to report
	}
	if keep := st.previous.Keep; keep > 0 && keep != c.history.Keep() {
		c.notice("This chat still has its own setting for how long it keeps messages: %s. That of your previous chat was %s.",
			KeepText(c.history.Keep()), KeepText(keep))
	}
}

// moveNotes moves the host's notes from another directory to this chat, and counts the whispers that wait there.
func (c *Chat) moveNotes(old *meshdir.Dir, passed meshdir.Settings, limits Limits) (waiting int, _ error) {
	if err := old.Join(c.state.mesh); err != nil {
		return 0, err
	}
	lock, err := disk.LockBeside(filepath.Join(old.Path, identityFile))
	if err != nil {
		return 0, err
	}
	defer lock.Close()
	// A note that cannot be erased there would return after its deletion here.
	if err := disk.CheckSavable(filepath.Join(old.Path, history.JournalFile)); err != nil {
		return 0, err
	}
	source := history.New(c.now, newSignal())
	effects, err := source.Load(old.Path)
	c.mu.Lock()
	c.apply(history.Effects{Notices: effects.Notices})
	c.mu.Unlock()
	if err != nil {
		return 0, err
	}
	for e := range source.AllWhispers() {
		if e.Outgoing && e.State == Waiting && !e.IsDeletion() && e.To == e.FirstRecipient() {
			waiting++
		}
	}
	cfg := c.filesConfig(old.Path, limits)
	cfg.Ranks = func() map[string]retention.Rank { return referencedIn(source) }
	files := attachments.New(cfg)
	files.Link(source.KeptFiles) // restores what release 0.4.0 has deleted
	notes := hostNotes(source)
	if err := c.adoptNotes(notes, files); err != nil {
		return 0, err
	}
	if len(notes) > 0 {
		for _, e := range notes {
			source.Erase(e)
			files.Drop(e.File.SHA256)
		}
		files.EraseDropped()
		if err := source.Write(new(sync.Mutex), source.TakeChanges()); err != nil {
			return 0, err
		}
	}
	return waiting, old.Leave(passed)
}

func hostNotes(h *history.Store) (notes []*entry) {
	for e := range h.AllWhispers() {
		if e.IsNote() && e.Outgoing && e.From.Guest == "" && !e.IsDeletion() {
			notes = append(notes, e)
		}
	}
	return notes
}

func referencedIn(h *history.Store) map[string]retention.Rank {
	ranks := map[string]retention.Rank{}
	for _, e := range h.Attachments() {
		ranks[e.File.SHA256] = retention.HostsOwn
	}
	return ranks
}

// noteContent identifies a note, whatever the identity of its author.
func noteContent(e *entry) model.Digest {
	return model.HashOf([]string{e.Text, e.File.Name, e.File.SHA256}, e.Order, e.Time)
}

// adoptNotes stores copies of notes under this chat's identity, except for those that it has, and flushes them.
func (c *Chat) adoptNotes(notes []*entry, from *attachments.Store) error {
	for _, e := range notes {
		if e.File == (File{}) {
			continue
		}
		if err := c.files.Import(from, e.File); err != nil {
			return fmt.Errorf("cannot copy the attachment %q: %w", e.File.Name, err)
		}
	}
	c.mu.Lock()
	isHere := map[model.Digest]bool{}
	for _, e := range hostNotes(c.history) {
		isHere[noteContent(e)] = true
	}
	self := c.host.who()
	var copies []*entry
	for _, e := range slices.Backward(notes) {
		if isHere[noteContent(e)] {
			continue
		}
		r := e.Record
		r.From = self.Address
		r.To = self.Address
		r.Sign(c.signer)
		copies = append(copies, &entry{
			ID: r.ID(), Record: r, LocalTime: e.LocalTime, SortKey: e.SortKey, Member: self.Member, Receiver: self,
			FromAuthor: true, Outgoing: true, Incoming: true, Deletable: true, State: Delivered,
		})
	}
	c.history.AddNotes(copies)
	if devices := len(c.host.devices()); devices > 0 && len(copies) > 0 {
		c.noticeOnce("", "Your notes are now in this chat, where %s that you linked earlier can read them while the page for guests is running. "+
			"Remove any that you no longer have under Devices in your window.", usertext.Count(devices, "device"))
	}
	c.mu.Unlock()
	return c.save()
}

// reportMove tells the user what has come along from a directory, and what has not. The caller must hold mu.
func (c *Chat) reportMove(dir string, waiting int, err error) {
	previous := "your previous passphrase"
	remedy := "start the chat with that passphrase again"
	if filepath.Base(dir) == OpenMeshDir {
		previous = "your unencrypted chat"
		remedy = "run “zyre chat --open --secret-file=” with the same --state if you passed one"
	} else if !c.isEncrypted {
		previous = "your encrypted chat"
		remedy = "start the chat with its passphrase again"
	}
	if c.isEmbedded {
		remedy = "start the chat with the previous Config.Security"
	}
	switch {
	case errors.Is(err, disk.ErrInUse):
		c.notice("Your notes, earlier history and queued whispers are in %s, which another chat is using. "+
			"The notes come along when you start this chat after quitting that one.", dir)
	case err != nil:
		c.notice("Cannot move your notes from %s: %v. The next start tries again. To open that history, %s.", dir, err, remedy)
	default:
		rest := "The earlier history remains"
		if waiting > 0 {
			rest = "The earlier history and " + usertext.Count(waiting, "queued whisper") + " remain"
		}
		c.notice("Your notes and settings came along from %s. %s in %s. To open it, %s.", previous, rest, dir, remedy)
	}
}

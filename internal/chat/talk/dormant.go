package talk

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/meshdir"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// A dormant is the stored state of another mesh, opened without joining that mesh. Its lock must be held only
// briefly, because other processes take it for a running chat.
type dormant struct {
	*history.Store
	dir   *meshdir.Dir
	files *attachments.Store
	lock  *disk.Locked
}

// openDormant locks and loads a directory. The caller must close the lock, and must not hold mu.
func (c *Chat) openDormant(dir *meshdir.Dir) (*dormant, error) {
	lock, err := disk.LockBeside(filepath.Join(dir.Path, identityFile))
	if err != nil {
		return nil, err
	}
	history.RemoveTemporary(dir.Path)
	d := &dormant{Store: history.New(c.now, newSignal()), dir: dir, lock: lock}
	effects, err := d.Load(dir.Path)
	c.reportDormant(effects)
	if err == nil {
		err = restoreLinkedFiles(dir.Path, d.Store)
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	cfg := c.filesConfig(dir.Path, c.files.Limits())
	cfg.Ranks = d.referenced
	d.files = attachments.New(cfg)
	return d, nil
}

// reportDormant shows the notices of a dormant history.
func (c *Chat) reportDormant(effects history.Effects) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range effects.Notices {
		n.Format = "Earlier history: " + n.Format
		c.apply(history.Effects{Notices: []history.Notice{n}})
	}
}

func (d *dormant) referenced() map[string]retention.Rank {
	ranks := map[string]retention.Rank{}
	for _, e := range d.Attachments() {
		ranks[e.File.SHA256] = retention.HostsOwn
	}
	return ranks
}

// readers returns who could read the history when its chat last ran.
func (d *dormant) readers() history.Readers {
	readers := history.Readers{Rooms: d.dir.Rooms()}
	if readers.Rooms == nil { // a lost list must not expire anything
		readers.Rooms = d.RoomNames()
	}
	return readers
}

// save erases the other copies of dropped entries, and then writes the history.
func (d *dormant) save(dropped []*entry) (err error) {
	for _, e := range dropped {
		d.files.Drop(e.File.SHA256)
	}
	d.files.EraseDropped()
	if slices.ContainsFunc(dropped, func(e *entry) bool { return e.Letter != "" }) {
		err = d.removeBox()
	}
	d.BeginErase(true)
	return errors.Join(err, d.Write(new(sync.Mutex), d.TakeChanges()))
}

// removeBox removes the letters. A chat that runs there again queues its waiting whispers from the history.
func (d *dormant) removeBox() error {
	files, err := os.ReadDir(d.dir.Path)
	for _, f := range files {
		if strings.HasPrefix(f.Name(), boxFile) {
			err = errors.Join(err, disk.OS.Remove(filepath.Join(d.dir.Path, f.Name())))
		}
	}
	return err
}

// eraseAll erases the messages and attachments. Deletions remain, so that rejoining restores no deleted message.
func (d *dormant) eraseAll() error {
	for _, room := range d.RoomNames() {
		for _, e := range slices.Backward(d.All(room)) {
			if !e.IsDeletion() {
				d.Erase(e)
			}
		}
	}
	for sum := range d.files.Contents() {
		d.files.Drop(sum)
	}
	err := errors.Join(d.removeBox(), d.RemoveDamagedCopies(), d.save(nil))
	if err == nil && len(d.files.Contents()) > 0 {
		return errors.New("cannot delete some attachments in " + d.files.Path(""))
	}
	return err
}

//go:build long && linux

package powercut

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

const groupFiles = 100

// A delivery commits one version of groupFiles files concurrently, as a receiver does.
type delivery struct {
	version, previous string // previous is empty if the files are new
	isConfirmed       [groupFiles]atomic.Bool
}

func nameInGroup(i int) string { return fmt.Sprintf("tree/%d/%d", i%4, i) }

// The store runs in this process, so that its permission check can stop it between two renames.
func TestAPowerCutInTheMiddleOfAGroup(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	store, err := filestore.Open(filestore.Config{Dir: c.path("card")})
	c.must(err)
	defer store.Close()
	receipts, err := fileguard.Open(c.path("card"), ".senders", nil)
	c.must(err)
	defer receipts.Close()

	for _, d := range []*delivery{{version: "v1"}, {version: "v2", previous: "v1"}} {
		stopped, resume := make(chan struct{}), make(chan struct{})
		var renames atomic.Int32
		done := d.start(c, store, receipts, func() error {
			if renames.Add(1) == groupFiles/2 {
				close(stopped)
				<-resume
			}
			return nil
		})
		func() {
			defer close(resume)
			select {
			case <-stopped:
			case <-done:
				t.Fatal("the commits ended before half of the files had their names")
			}
			c.commitJournal()
			d.checkAfterCut(c, "during")
		}()
		<-done
		d.checkAfterCut(c, "after")
	}
}

// start writes all files, and commits them in the background. It closes done when all have their results.
func (d *delivery) start(c *card, store *filestore.Store, receipts *fileguard.Receipts, beforeRename func() error) (done chan struct{}) {
	ctx, terms := c.ctx, fileguard.Terms{Receipts: receipts, Permit: beforeRename}
	var parts []filestore.Partial
	for i := range groupFiles {
		p, err := store.CreateWith(filemq.Entry{Path: nameInGroup(i), Size: filemq.Unknown}, terms)
		c.must(err)
		_, err = p.WriteAt([]byte(d.version+nameInGroup(i)), 0)
		c.must(err)
		parts = append(parts, p)
	}
	var commits sync.WaitGroup
	for i, p := range parts {
		commits.Go(func() {
			is := filemq.Entry{Path: nameInGroup(i), Size: filemq.Unknown}
			_, err := terms.Commit(ctx, p, is, fileguard.Receipt{Sender: "office"}, func(next filemq.SHA256, _ bool) (filemq.SHA256, error) {
				return fileguard.Rule{Receipts: receipts}.Check(ctx, is.Path, next, receipts.ReadDigest)
			})
			if err != nil {
				c.Error(err)
			}
			d.isConfirmed[i].Store(err == nil)
		})
	}
	done = make(chan struct{})
	go func() {
		commits.Wait()
		close(done)
	}()
	return done
}

// commitJournal flushes an unrelated file, as any program may. That makes ext4 store all renames so far.
func (c *card) commitJournal() {
	other, err := os.CreateTemp(c.path(c.name), ".other")
	c.must(err)
	c.must(errors.Join(other.Sync(), other.Close()))
}

// checkAfterCut checks a copy of what has reached the block device.
func (d *delivery) checkAfterCut(c *card, when string) {
	var isConfirmed [groupFiles]bool
	for i := range isConfirmed {
		isConfirmed[i] = d.isConfirmed[i].Load()
	}
	cut := c.copyTo(when + "-" + d.version)
	receipts, err := fileguard.Open(c.path(cut.name), ".senders", nil)
	c.must(err)
	defer receipts.Close()
	renamed := 0
	for i := range groupFiles {
		name := nameInGroup(i)
		text, err := os.ReadFile(c.path(cut.name + "/" + name))
		isStillMissing := d.previous == "" && errors.Is(err, fs.ErrNotExist)
		isStillOld := d.previous != "" && string(text) == d.previous+name
		switch {
		case string(text) == d.version+name:
			renamed++
		case isConfirmed[i]:
			c.Fatalf("%s: %s was confirmed, but contains %q (%v)", cut.name, name, text, err)
		case !isStillMissing && !isStillOld:
			c.Fatalf("%s: %s contains %q (%v), which is neither version", cut.name, name, text, err)
		}
		if !isStillMissing && !receipts.Get(name).Covers(sha256.Sum256(text)) {
			c.Fatalf("%s: %s has no receipt for its content", cut.name, name)
		}
	}
	if renamed < groupFiles/2-1 {
		c.Errorf("%s: only %d files have their names, so the cut was not where it should be", cut.name, renamed)
	}
}

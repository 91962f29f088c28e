package track

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
)

// disksLifetime is how long the source's mount points are reused for the marks of new copies.
const disksLifetime = 100 * time.Millisecond

// maxPrunePause limits the pause between two comparisons of a large tree.
const maxPrunePause = 5 * time.Second

// A pruner deletes the copies that the source lacks, for --mirror.
type pruner struct {
	dst     *trackedCopy
	source  transfer.MirrorSource
	isDue   atomic.Bool  // directories may have been removed, or a copy has arrived
	deleted atomic.Int64 // files and links

	events *transfer.Queue // set before the first call of prune

	// Only one goroutine at a time may call prune, and use its results.
	err      error
	warnings []string
	planTime time.Duration

	mu      sync.Mutex
	disks   mirror.Disks // guarded by mu
	disksAt time.Time    // guarded by mu
}

// view returns the mirror's view of the copy. Its sender is the path of the source, so that a mistaken
// source deletes nothing.
func (p *pruner) view() *fileguard.Mirror {
	source, _ := filepath.Abs(p.source.Dir) // Without a working directory, nothing is copied either.
	return &fileguard.Mirror{
		Rule: p.dst.rule(), Store: p.dst.Store, Hooks: p.dst.Store,
		Tag: mirror.Tag(source), DiskOf: p.diskOf, Check: p.check, Deleting: p.deleting,
	}
}

func (p *pruner) diskOf(name string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.disksAt) > disksLifetime {
		p.disks = p.source.Disks()
		p.disksAt = time.Now()
	}
	return p.disks.Of(name)
}

func (p *pruner) isUnpublished(name string) bool { return !p.dst.isPublished(name) }

// mayClear reports whether these copies may give way to an entry of the other kind. They must come from this source
// and from a disk that is still mounted, and that entry must be readable.
func (p *pruner) mayClear(copies []string) bool {
	return !slices.ContainsFunc(copies, func(name string) bool {
		mark := p.dst.receipts.Get(name).Mirror
		isFromElsewhere := mark != "" && (mark != p.dst.mirror.MarkOf(name) || p.dst.mounts.Lost(name) != "")
		_, err := os.ReadDir(filepath.Join(p.source.Dir, filepath.FromSlash(name)))
		return isFromElsewhere || errors.Is(err, fs.ErrPermission)
	})
}

// check keeps the copy of a file that has reappeared.
func (p *pruner) check(name string) error {
	if p.isUnpublished(name) {
		return nil
	}
	return fileguard.ErrNotSurplus
}

func (p *pruner) deleting(_ context.Context, name string, remove func() error) error {
	err := remove()
	if err == nil {
		p.dst.forget(name)
		p.events.Notify(content.Event{Kind: content.Retracted, File: filemq.Entry{Path: name, Deleted: true}})
	}
	return err
}

func (p *pruner) digestOf(name string) string {
	if f, isPublished := p.dst.src.Load().Indexed(name); isPublished {
		return f.Entry.SHA256.String()
	}
	return ""
}

// prune marks and deletes copies. It waits for the reader of the events.
func (p *pruner) prune(ctx context.Context) {
	view, began := p.dst.mirror, time.Now()
	mayBeSurplusFile := func(name string) bool { return !strings.HasSuffix(name, "/") && p.isUnpublished(name) }
	plan, err := p.source.Plan(p.digestOf, view.Copies(ctx, "", mayBeSurplusFile))
	p.planTime = time.Since(began)
	err = cmp.Or(err, view.Mark(ctx, plan.Mark))
	result := view.Prune(ctx, plan.Delete)
	p.deleted.Add(int64(result.Deleted))
	for _, name := range plan.Delete { // The source's store reports a directory once, perhaps before its place was free.
		if info, err := p.dst.sourceInfo(strings.TrimSuffix(name, "/")); err == nil && info.IsDir() {
			p.dst.mirrorTree(strings.TrimSuffix(name, "/"))
		}
	}
	if result.Failure != "" {
		err = errors.New(console.Escape(console.WithoutPackages(result.Failure)))
	}
	p.err = err
	if ctx.Err() != nil {
		p.err = errors.New("stopped before all deletions were copied; run the command again to resume")
		return
	}
	warnings := transfer.DescribeKept(&plan, result, "", p.dst.log)
	for _, text := range warnings {
		if !slices.Contains(p.warnings, text) {
			p.dst.log.Warn(text)
		}
	}
	p.warnings = warnings
}

// follow prunes after each change of the source, until ctx is done.
func (p *pruner) follow(ctx context.Context) {
	var revision uint64
	problem := ""
	for clock.Sleep(ctx, min(max(checkInterval, busyPauseFactor*p.planTime), maxPrunePause)) == nil {
		if now := p.dst.src.Load().Status().Revision; p.isDue.Swap(false) || now != revision {
			revision = now
			p.prune(ctx)
		}
		if p.err == nil {
			problem = ""
		} else if p.err.Error() != problem && ctx.Err() == nil {
			problem = p.err.Error()
			p.dst.log.Warn("deletions are paused", "error", p.err)
		}
	}
}

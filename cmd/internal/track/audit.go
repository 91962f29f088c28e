package track

import (
	"context"
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/sendgate"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// An auditor compares the source with the receipts of its copies, and repairs the differences: see transfer.RunAudits.
// Its scan of the source also copies the directories, and wakes the pruner.
type auditor struct {
	src    *filestore.Store
	dst    *trackedCopy
	server *filemq.Server
	client *filemq.Client
	key    curve.Key // the client's
	failed sync.Map  // the names whose last change has failed; the client retries them by itself, if that can help

	history mirror.Audit
}

// noteEvent records the result of a transfer.
func (a *auditor) noteEvent(ev *filemq.Event) {
	switch ev.Kind {
	case filemq.Failed, filemq.Refused:
		a.failed.Store(ev.Entry.Path, true)
	case filemq.Delivered, filemq.Deleted:
		a.failed.Delete(ev.Entry.Path)
	default:
	}
}

// run audits the copy until ctx is done.
func (a *auditor) run(ctx context.Context) {
	due := make(chan struct{}, 1)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	watcher.Go(func() {
		for ctx.Err() == nil {
			clock.Wake(due)
			if _, err := a.src.Changes(ctx, filemq.Revision(a.src.Status().Revision)); err != nil {
				_ = clock.Sleep(ctx, checkInterval)
			}
		}
	})
	transfer.RunAudits(ctx, due, func() {
		if isSettled := a.audit(ctx); !isSettled {
			clock.Wake(due)
		}
	})
}

func (a *auditor) isCopying() bool {
	return a.server.Stats().Behind > 0 || len(hooks.Of(a.client).Pending()) > 0
}

// audit reports whether it has left nothing open.
func (a *auditor) audit(ctx context.Context) (isSettled bool) {
	if a.isCopying() {
		return false
	}
	originals, err := a.src.Survey(ctx)
	if err != nil || a.isCopying() {
		return false
	}
	found := map[mirror.Difference]bool{}
	for i := range originals {
		o := &originals[i]
		if defect, differs := a.defectOf(o); differs {
			_, hasFailed := a.failed.Load(o.Entry.Path)
			found[mirror.Difference{Name: o.Entry.Path, Defect: defect, Wanted: fmt.Sprint(o.Revision)}] = !hasFailed
		}
	}
	due, repaired := a.history.Note(found)
	if len(repaired) > 0 {
		a.dst.log.Warn(transfer.DescribeRepairs(repaired))
	}
	a.repair(ctx, due)
	for d := range found {
		if a.history.IsOpen(d) {
			return false
		}
	}
	return true
}

// defectOf compares an entry of the source with its copy. It reads no file.
func (a *auditor) defectOf(o *hooks.Surveyed[filemq.Entry]) (_ mirror.Defect, differs bool) {
	c, name := a.dst, o.Entry.Path
	r := c.receipts.Get(name)
	have, exists := c.Store.Indexed(name)
	switch {
	case r.IsTombstone():
		isUsersCopy := c.lastCopied(name) == o.Entry.SHA256 // The user may have removed it.
		return mirror.Outdated, !o.Entry.Deleted && !isUsersCopy && c.receipts.Missing(name)
	case !exists || !r.Covers(have.Entry.SHA256): // The user has removed or modified it.
		return 0, false
	case o.Entry.Deleted:
		return mirror.Surplus, c.pruner == nil && c.isOrphan(name)
	case have.Entry.SHA256 != o.Entry.SHA256:
		return mirror.Outdated, true
	}
	modes := disk.ParseModes(o.Modes)
	if followed, _ := c.followed.Load(name); len(modes) == 0 || followed == modes[0] {
		return 0, false
	}
	info, err := c.receipts.Lstat(name)
	if err != nil || !disk.HasModes || !info.Mode().IsRegular() {
		return 0, false
	}
	has := disk.AccessOf(info)
	return mirror.WrongMode, has.Mode.Perm()|0o600 != modes[0].ModeFor(has.Group)|0o600
}

func (a *auditor) repair(ctx context.Context, due []mirror.Difference) {
	var repeats []sendgate.Repeat
	for _, d := range due {
		a.dst.log.Info(transfer.Repairing, "file", d.Name)
		repeats = append(repeats, sendgate.Repeat{Key: a.key, Path: "/" + d.Name, OnlyModes: d.Defect == mirror.WrongMode})
	}
	a.repeat(ctx, repeats...)
}

// repeat sets the server's gate, and has it send some changes again.
func (a *auditor) repeat(ctx context.Context, repeats ...sendgate.Repeat) {
	isLost := func(string, curve.Key, string, string) bool { return transfer.IsLost(ctx) }
	hooks.Of(a.server).Restrict(sendgate.Gate{IsCurrent: isLost, Repeats: repeats})
}

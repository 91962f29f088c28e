package track

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
)

// Mirror keeps a copy of a directory up to date.
type Mirror struct {
	Source   string
	Dest     string        // created if it does not exist
	ReadOnly bool          // write no state to Source, so deletions between runs are not copied
	Limit    time.Duration // stop after this time; 0 means no limit
	Once     bool          // stop when Dest is up to date
	Archive  bool          // copy links and changed times, and write holes
	Prune    bool          // find deletions by comparing the trees, and write nothing to Source; needs Archive
	Exact    bool          // set the user's files aside where they differ from Source; needs Prune
	Adopt    bool          // identical files in Dest become copies
	Exclude  transfer.Exclusions
}

// isFinite reports whether the run ends automatically, so that its result must cover all files.
func (t *Mirror) isFinite() bool { return t.Limit > 0 || t.Once }

// check validates the directories, and creates Dest.
func (t *Mirror) check() error {
	info, err := os.Stat(t.Source)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a directory", t.Source)
	}
	if t.Prune {
		if err := mirror.CheckSource(t.Source); err != nil {
			return err
		}
	}
	if err := makeDest(t.Dest, disk.AccessOf(info)); err != nil {
		return err
	}
	src, err := disk.RealPath(t.Source)
	if err != nil {
		return err
	}
	dst, err := disk.RealPath(t.Dest)
	if err != nil {
		return err
	}
	if transfer.Contains(src, dst) || transfer.Contains(dst, src) {
		return console.Usagef("%s and %s must not be inside each other", t.Source, t.Dest)
	}
	return nil
}

// Run copies Source to Dest, and then every change, until Limit has passed or ctx is done. If
// either directory is moved or replaced, it continues with the directory that is now at that path.
// With a Limit or Once, it returns an error unless Dest has every file, even if ctx ends the run.
// log may be nil.
func (t *Mirror) Run(ctx context.Context, out *transfer.Printer, log *slog.Logger) error {
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	disks, _ := mounts.Open("") // Without a directory, it cannot fail.
	if t.Prune && !t.isFinite() {
		if err := t.awaitDirs(ctx, log, disks); err != nil || ctx.Err() != nil {
			return err
		}
	} else if err := t.check(); err != nil {
		return err
	}
	if err := cmp.Or(t.Exclude.CheckSyntax(t.Source), t.Exclude.Check(t.Source)); err != nil {
		return err
	}
	t.Exclude.WarnWith(func(text string) { log.Warn(text) })
	t.Exclude = t.Exclude.Below(t.Source)
	deadline := transfer.Deadline{Limit: t.Limit}
	for {
		moved, err := t.track(ctx, log, out, &deadline)
		if !moved {
			return err
		}
		if t.Once {
			return t.movedError()
		}
		if err != nil {
			log.Warn("a directory was moved or replaced", "error", err)
		}
		waiting, cancel := lifecycle.WithOptionalTimeout(ctx, deadline.Remaining())
		err = t.awaitDirs(waiting, log, disks)
		over := waiting.Err() != nil
		cancel()
		switch {
		case err != nil:
			return err
		case over && t.Limit == 0:
			return nil
		case over:
			return t.movedError()
		}
	}
}

func (t *Mirror) movedError() error {
	return fmt.Errorf("the copy may be incomplete, because %s or %s was moved, removed or unmounted before the run ended", t.Source, t.Dest)
}

func (t *Mirror) printReady(out *transfer.Printer) error {
	out.Object(map[string]string{"type": "READY", "source": t.Source, "path": t.Dest})
	out.Linef("%s %-9s %s mirrors %s", out.Clock(), "READY", t.Dest, t.Source)
	return out.Flush()
}

// checkInterval is how often Source and Dest are checked for having been moved or replaced.
const checkInterval = time.Second

// awaitDirs waits until Source exists, and recreates Dest if necessary.
func (t *Mirror) awaitDirs(ctx context.Context, log *slog.Logger, disks *mounts.Watch) error {
	for warned := false; ; warned = true {
		err := t.check()
		disks.Update()
		if source := disk.ResolveExisting(t.Source); disks.Lost(source) != "" && disk.IsEmptyDir(source) {
			err = errtext.New(t.Source+" is no longer mounted", fs.ErrNotExist)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if !warned {
			log.Warn("copying is paused until the directory exists again", "error", err)
		}
		if clock.Sleep(ctx, checkInterval) != nil {
			return nil
		}
	}
}

// track keeps Dest equal to Source until the run ends, or either directory is replaced, which it reports.
func (t *Mirror) track(ctx context.Context, log *slog.Logger, out *transfer.Printer, deadline *transfer.Deadline) (moved bool, err error) {
	events := transfer.NewQueue()
	dst, err := t.openCopy(log, events)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, dst.store.Close()) }()
	src, err := t.openSource(log, dst)
	if err != nil {
		return false, err
	}
	defer src.close()
	if err := t.printReady(out); err != nil {
		return false, err
	}
	isMoved := func() bool { return src.isMoved() || dst.store.Moved() != nil }
	here, movedNow := transfer.UntilMoved(context.WithoutCancel(ctx), time.Tick(checkInterval), isMoved)
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(here, cancel)()
	startClock := sync.OnceFunc(func() {
		if t.Limit > 0 {
			time.AfterFunc(deadline.Remaining(), cancel)
		}
	})
	if !t.Adopt { // An adoption must read both trees in full.
		startClock()
	}
	lines, ended := make(chan string), make(chan error)
	run := &trackRun{Mirror: t, src: src, dst: dst, lines: lines, startClock: startClock}
	go func() { ended <- run.run(limited, here) }()
	err = printUntil(ended, events.Events, lines, out, func() { moved = movedNow() })
	return movedNow() || moved || (err != nil && isMoved()), err
}

// printUntil prints events and lines until ended has a result, and returns that. If the output fails, it calls stop.
func printUntil(ended <-chan error, events <-chan content.Event, lines <-chan string, out *transfer.Printer, stop func()) (err error) {
	defer out.Batch(events)(&err)
	printQueued := func() {
		for range len(events) {
			printErr := out.PrintEvent(new(<-events))
			err = cmp.Or(err, printErr)
		}
		out.Clear()
	}
	for {
		select {
		case ev := <-events:
			printErr := out.PrintEvent(&ev)
			err = cmp.Or(err, printErr)
		case line := <-lines:
			printQueued()
			out.Linef("%s", line)
			err = cmp.Or(err, out.Flush())
		case result := <-ended:
			printQueued()
			return cmp.Or(err, result)
		}
		if err != nil {
			stop()
		}
	}
}

// makeDest creates the destination with the group and permissions of the source, unless it exists.
func makeDest(dest string, source disk.Access) error {
	if _, err := os.Lstat(dest); !errors.Is(err, fs.ErrNotExist) {
		return disk.MkdirAll(dest, 0o777) // fails unless it is a directory
	}
	if err := disk.MkdirAll(filepath.Dir(filepath.Clean(dest)), 0o777); err != nil {
		return err
	}
	// Avoid a chmod, which clears an inherited setgid bit unless the user is in the directory's group.
	if err := disk.MkdirAll(dest, source.Mode.Perm()&^source.GroupOnlyBits()|0o700); err != nil {
		return err
	}
	dir, err := os.Open(dest)
	if err != nil {
		return err
	}
	defer dir.Close() // opened read-only
	info, err := dir.Stat()
	if err == nil && disk.HasModes {
		has := disk.AccessOf(info)
		source.Mode |= 0o700
		_, _ = (&disk.Copy{Source: source, IsMirror: true, Replaced: &has, Dir: has}).Apply(dir, has) // FAT has no modes
	}
	return err
}

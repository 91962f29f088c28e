package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
)

// Mirror keeps a copy of a directory up to date.
type Mirror struct {
	Source   string
	Dest     string        // created if it does not exist
	ReadOnly bool          // write no journal to Source, so deletions between runs are not copied
	Limit    time.Duration // stop after this time; 0 means no limit
}

// check validates the directories, and creates Dest.
func (t *Mirror) check() error {
	if t.Limit < 0 {
		return console.Usagef("--for %v: must not be negative", t.Limit)
	}
	info, err := os.Stat(t.Source)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a directory", t.Source)
	}
	if err := makeDest(t.Dest, disk.AccessOf(info)); err != nil {
		return err
	}
	src, err := realPath(t.Source)
	if err != nil {
		return err
	}
	dst, err := realPath(t.Dest)
	if err != nil {
		return err
	}
	if contains(src, dst) || contains(dst, src) {
		return console.Usagef("%s and %s must not be inside each other", t.Source, t.Dest)
	}
	return nil
}

// realPath returns the absolute path of a directory, with symbolic links resolved.
func realPath(dir string) (string, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", err
	}
	return filepath.Abs(dir)
}

// contains reports whether inner is outer, or a directory below it.
func contains(outer, inner string) bool {
	rel, err := filepath.Rel(outer, inner)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

// Run copies Source to Dest, and then every change, until Limit has passed or ctx is done. If
// either directory is moved or replaced, it continues with the directory that is now at that path.
// With a Limit, it returns an error unless Dest has every file, even if ctx ends the run. log may be nil.
func (t *Mirror) Run(ctx context.Context, out *transfer.Printer, log *slog.Logger) error {
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	if err := t.check(); err != nil {
		return err
	}
	deadline := transfer.Deadline{Limit: t.Limit}
	for {
		moved, err := t.track(ctx, log, out, func(ctx context.Context, events <-chan content.Event) error {
			ctx, cancel := lifecycle.WithOptionalTimeout(ctx, deadline.Remaining())
			defer cancel()
			return t.printEvents(ctx, events, out)
		})
		if !moved {
			return err
		}
		if err != nil {
			log.Warn("a directory was moved or replaced", "error", err)
		}
		waiting, cancel := lifecycle.WithOptionalTimeout(ctx, deadline.Remaining())
		err = t.awaitDirs(waiting, log)
		over := waiting.Err() != nil
		cancel()
		switch {
		case err != nil:
			return err
		case over && t.Limit == 0:
			return nil
		case over:
			return fmt.Errorf("the copy may be incomplete, because %s or %s was moved before --for ended", t.Source, t.Dest)
		}
	}
}

// printEvents prints the READY line, and then the events until ctx is done.
func (t *Mirror) printEvents(ctx context.Context, events <-chan content.Event, out *transfer.Printer) error {
	out.Object(map[string]string{"type": "READY", "source": t.Source, "path": t.Dest})
	out.Linef("%s %-9s %s mirrors %s", out.Clock(), "READY", t.Dest, t.Source)
	if err := out.Flush(); err != nil {
		return err
	}
	return out.Follow(ctx, events)
}

// printRest prints the events that are left when the client has closed. The next run does not repeat them.
func printRest(events *transfer.Queue, out *transfer.Printer) (err error) {
	for _, ev := range events.Rest() {
		if ev.Kind != content.Progress {
			err = cmp.Or(err, out.PrintEvent(&ev))
		}
	}
	return err
}

// checkInterval is how often Source and Dest are checked for having been moved or replaced.
const checkInterval = time.Second

// awaitDirs waits until Source exists, and recreates Dest if necessary.
func (t *Mirror) awaitDirs(ctx context.Context, log *slog.Logger) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for warned := false; ; warned = true {
		err := t.check()
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if !warned {
			log.Warn("copying is paused until the directory exists again", "error", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// scanTimeout limits how long both directories are scanned before copying starts. Files that have
// not been hashed by then may be copied again.
const scanTimeout = time.Minute

// The limits of the interval at which a file that keeps changing is copied.
const (
	minSnapshotInterval = 2 * time.Second
	maxSnapshotInterval = 10 * time.Second
)

// snapshotInterval returns that interval. It is short enough for one copy before Limit ends the run.
func (t *Mirror) snapshotInterval() time.Duration {
	if t.Limit == 0 {
		return maxSnapshotInterval
	}
	return min(max(t.Limit, minSnapshotInterval), maxSnapshotInterval)
}

// ownClientTimeout is practically endless, because the client in this process is silent only while it waits for
// the reader of its events. After a reconnection, it could report files twice.
const ownClientTimeout = 365 * 24 * time.Hour

// track keeps Dest equal to Source while work runs. If either directory is replaced, it cancels
// work and returns true.
func (t *Mirror) track(ctx context.Context, log *slog.Logger, out *transfer.Printer, work func(context.Context, <-chan content.Event) error) (moved bool, err error) {
	closeCtx := context.Background() // writes that have begun are completed
	dst, err := openCopy(t.Dest, t.Source, log)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, dst.Close()) }()
	src, err := t.openSource(dst)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, src.Close()) }()

	keys, err := curve.Generate()
	if err != nil {
		return false, err
	}
	server, err := filemq.Serve(context.WithoutCancel(ctx), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: src}}, Curve: allowOnly(keys), Logger: log,
		Timeout: ownClientTimeout,
	})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, server.Close(closeCtx)) }()
	isScanned, err := t.scan(ctx, src, dst)
	if ctx.Err() != nil && t.Limit > 0 {
		return false, fmt.Errorf("stopped before %s was compared with %s; run the command again to resume", t.Dest, t.Source)
	}
	if err != nil && ctx.Err() == nil {
		return false, err
	}
	events := transfer.NewQueue()
	defer func() { err = cmp.Or(err, printRest(events, out)) }()
	client, err := filemq.Connect(filemq.ClientConfig{
		Endpoint: "tcp://" + server.Addr().String(), Curve: &link.Curve{Cert: keys}, PeerKey: keys.PublicKey(), Links: true, Logger: log,
		Notify: func(ev filemq.Event) { t.notify(events, &ev) },
	})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, client.Close(closeCtx)) }()
	defer close(events.Ended)
	if err := client.Subscribe("/", dst); err != nil {
		return false, err
	}
	here, movedNow := transfer.UntilMoved(ctx, time.Tick(checkInterval), func() bool { return dst.checkRoots(src) })
	err = work(here, events.Events)
	moved = movedNow()
	if err == nil && !moved && t.Limit > 0 {
		ctx := context.WithoutCancel(ctx) // A signal only ends the time early.
		err = t.finish(ctx, finishTime, src, dst, events.Events, out)
		if err == nil && !isScanned {
			err = t.checkScanned(ctx, src)
		}
	}
	return moved, err
}

// scan waits until both stores know their files, so that the client recognizes those that Dest already has
// when it subscribes. It reports false if that takes longer than scanTimeout.
func (t *Mirror) scan(ctx context.Context, src *dirstore.Store, dst *trackedCopy) (isComplete bool, err error) {
	if t.Limit > 0 {
		if err := t.noteOutdated(ctx, src, dst); err != nil {
			return false, err
		}
	}
	settle, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	if err = src.Settle(settle); err == nil {
		err = dst.Settle(settle)
	}
	if err != nil && settle.Err() == nil {
		return false, err
	}
	return err == nil, dst.compare(ctx, src)
}

// checkScanned returns an error if src has yet to read files. An edit that preserves the size and the time
// shows only then.
func (t *Mirror) checkScanned(ctx context.Context, src *dirstore.Store) error {
	settle, cancel := context.WithTimeout(ctx, finishTime)
	defer cancel()
	if src.Settle(settle) == nil {
		return nil
	}
	return fmt.Errorf("the copy may be outdated, because not all of %s has been read: run the command again with a longer --for", t.Source)
}

// openSource opens the source, whose store mirrors the directories to dst as it scans them.
func (t *Mirror) openSource(dst *trackedCopy) (*dirstore.Store, error) {
	dst.restrictRoot()
	cfg := dirstore.Config{Dir: t.Source, AllNames: true, Snapshot: t.snapshotInterval(), ReadOnly: t.ReadOnly, Logger: dst.log}
	hooks.Of(&cfg).AnnouncesModes = true
	hooks.Of(&cfg).OnDir = dst.mirrorDir
	store, err := dirstore.Open(cfg)
	if errors.Is(err, filemq.ErrBusy) {
		return nil, fmt.Errorf("%w; pass --read-only to copy it anyway", err)
	}
	return store, err
}

// allowOnly admits only the holder of keys, which is this process.
func allowOnly(keys *curve.Cert) *link.Curve {
	return &link.Curve{Cert: keys, Authorize: func(c link.Candidate) error {
		if c.Key != keys.PublicKey() {
			return errors.New("unknown client key")
		}
		return nil
	}}
}

// notify passes on the events of files.
func (t *Mirror) notify(to *transfer.Queue, ev *filemq.Event) {
	kinds := map[filemq.EventKind]content.Kind{
		filemq.Progress: content.Progress, filemq.Delivered: content.Delivered, filemq.Deleted: content.Retracted,
		filemq.Failed: content.Failed, filemq.Refused: content.Failed,
	}
	kind, ok := kinds[ev.Kind]
	if !ok {
		return
	}
	out := content.Event{Kind: kind, File: ev.Entry, Offset: ev.Offset, Reason: ev.Reason}
	if kind == content.Delivered {
		out.Path = filepath.Join(t.Dest, filepath.FromSlash(ev.Entry.Path))
	}
	to.Notify(out)
}

package track

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/sendgate"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
)

// Mirror keeps a copy of a directory up to date.
type Mirror struct {
	Source   string
	Dest     string        // created if it does not exist
	ReadOnly bool          // write no journal to Source, so deletions between runs are not copied
	Limit    time.Duration // stop after this time; 0 means no limit
	Once     bool          // stop when Dest is up to date
	Archive  bool          // copy links and changed times, and write holes
	Prune    bool          // find deletions by comparing the trees, and write nothing to Source; needs Archive
	Adopt    bool          // identical files in Dest become copies
	Exclude  transfer.Exclusions
}

// isFinite reports whether the run ends by itself, so that its result must cover all files.
func (t *Mirror) isFinite() bool { return t.Limit > 0 || t.Once }

// storeConfig returns the settings that both directories share.
func (t *Mirror) storeConfig(dir string, log *slog.Logger) filestore.Config {
	cfg := filestore.Config{Dir: dir, AllNames: true, Logger: log}
	cfg.Archive = t.Archive
	cfg.NeedsChangeTime = t.Prune
	cfg.Excludes = t.Exclude.Match
	if t.Once { // A commit checks whether the user has changed its file, and a stalled run scans the source again.
		cfg.NoWatch = true
		cfg.Scan = time.Hour
	}
	return cfg
}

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
		if err := transfer.CheckMirrorSource(t.Source); err != nil {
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
func (t *Mirror) awaitDirs(ctx context.Context, log *slog.Logger, disks *mounts.Watch) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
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
	if t.Once {
		return minSnapshotInterval
	}
	if t.Limit == 0 {
		return maxSnapshotInterval
	}
	return min(max(t.Limit, minSnapshotInterval), maxSnapshotInterval)
}

// ownClientTimeout is practically endless, because the client in this process is silent only while it waits for
// the reader of its events. After a reconnection, it could report files twice.
const ownClientTimeout = 365 * 24 * time.Hour

// onceWindow is how many bytes may be on their way with Once. More small files then share each flush.
const onceWindow = 1 << 20

// track keeps Dest equal to Source until the run ends, or either directory is replaced, which it reports.
func (t *Mirror) track(ctx context.Context, log *slog.Logger, out *transfer.Printer, deadline *transfer.Deadline) (moved bool, err error) {
	closeCtx := context.Background() // writes that have begun are completed
	dst, err := t.openCopy(log)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, dst.Close()) }()
	src, err := t.openSource(dst)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, src.Close()) }()

	if t.Once && !dst.isNew {
		dst.findSettled(ctx, src)
	}
	keys, err := curve.Generate()
	if err != nil {
		return false, err
	}
	serverCfg := t.serverConfig(ctx, unsettled{src, dst.differing}, keys, log)
	server, err := filemq.Serve(context.WithoutCancel(ctx), serverCfg)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, server.Close(closeCtx)) }()
	isScanned, err := t.scan(ctx, src, dst)
	if ctx.Err() != nil && t.isFinite() {
		return false, fmt.Errorf("stopped before %s was compared with %s; run the command again to resume", t.Dest, t.Source)
	}
	if err != nil && ctx.Err() == nil {
		return false, err
	}
	events := transfer.NewQueue()
	defer func() { err = cmp.Or(err, printRest(events, out)) }()
	audits := &auditor{src: src, dst: dst, server: server, key: keys.PublicKey()}
	audits.repeat(ctx)
	dst.request = func(name string) { audits.repeat(ctx, sendgate.Repeat{Key: audits.key, Path: "/" + name}) }
	clientCfg := t.clientConfig(audits, keys, events)
	clientCfg.Network = serverCfg.Network
	*hooks.Of(&clientCfg) = *hooks.Of(&serverCfg)
	client, err := filemq.Connect(clientCfg)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, client.Close(closeCtx)) }()
	defer close(events.Ended)
	if t.Prune {
		dst.pruner.events = events
	}
	audits.client = client
	run := &trackRun{Mirror: t, src: unsettled{src, dst.differing}, dst: dst, audits: audits, events: events.Events, out: out}
	return run.follow(ctx, client, deadline, isScanned)
}

func (t *Mirror) serverConfig(ctx context.Context, src filemq.Source, keys *curve.Cert, log *slog.Logger) filemq.ServerConfig {
	cfg := filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: src}}, Curve: allowOnly(keys), Logger: log,
		Timeout: ownClientTimeout,
	}
	cfg.Network, _ = virtual.Choose(ctx, nil) // Serve reports the error.
	cfg.Limits.CacheEntries = math.MaxInt32   // The only client is our own.
	*hooks.Of(&cfg) = hooks.FileConfig{IsNotifySafe: true, Results: verdict.Options{Archive: t.Archive, KeepsCopies: t.Prune}}
	return cfg
}

func (t *Mirror) clientConfig(a *auditor, keys *curve.Cert, events *transfer.Queue) filemq.ClientConfig {
	cfg := filemq.ClientConfig{
		Endpoint: "tcp://" + a.server.Addr().String(), Curve: &link.Curve{Cert: keys}, PeerKey: keys.PublicKey(), Links: true, Logger: a.dst.log,
		Notify: func(ev filemq.Event) {
			if errors.Is(ev.Err, filemq.ErrContent) {
				a.src.Reread(ev.Entry.Path)
			}
			a.noteEvent(&ev)
			t.notify(events, &ev)
		},
	}
	if t.Once {
		cfg.Limits.Window = onceWindow
	}
	return cfg
}

// scan waits until both stores know their files, so that the client recognizes those that Dest already has
// when it subscribes. It reports false if that takes longer than scanTimeout.
func (t *Mirror) scan(ctx context.Context, src *filestore.Store, dst *trackedCopy) (isComplete bool, err error) {
	if t.isFinite() {
		if err := t.noteOutdated(ctx, unsettled{src, dst.differing}, dst); err != nil {
			return false, err
		}
	}
	if t.Once && dst.isNew { // There is nothing to recognize, so copying can overlap with reading.
		return false, nil
	}
	settle, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	if isUnlimited := t.Once && t.Limit == 0; isUnlimited || t.Adopt {
		settle = ctx
	}
	if err = src.Settle(settle); err == nil {
		err = dst.Settle(settle)
	}
	if err != nil && settle.Err() == nil {
		return false, err
	}
	dst.checkOpenings() // The scans may have found that some copies stay.
	return err == nil, dst.compare(ctx, unsettled{src, dst.differing})
}

// checkScanned returns an error if src has yet to read files. An edit that preserves the size and the time
// shows only then.
func (t *Mirror) checkScanned(ctx context.Context, src *filestore.Store) error {
	settle, cancel := context.WithTimeout(ctx, finishTime)
	defer cancel()
	if src.Settle(settle) == nil {
		return nil
	}
	return fmt.Errorf("the copy may be outdated, because not all of %s has been read: run the command again with a longer --for", t.Source)
}

// openSource opens the source, whose store mirrors the directories to dst as it scans them.
func (t *Mirror) openSource(dst *trackedCopy) (*filestore.Store, error) {
	dst.restrictRoot()
	cfg := t.storeConfig(t.Source, dst.log)
	cfg.Snapshot = t.snapshotInterval()
	cfg.ReadOnly = t.ReadOnly || t.Prune
	if t.Prune {
		cfg.JournalIn = dst.receipts.Root()
		cfg.KeepsCopies = true
	}
	report := transfer.ReportSkipped(dst.log, t.Source, "pass --archive to copy links")
	cfg.OnSkipped = func(n filestore.Skipped) {
		dst.firstScan.end(n)
		report(n)
	}
	cfg.AnnouncesModes = true
	cfg.OnDir = func(name string) { dst.firstScan.addDir(name, dst.mirrorDir(name)) }
	store, err := filestore.Open(cfg)
	dst.src.Store(store)
	isUnwritable := !cfg.ReadOnly && (errors.Is(err, syscall.EROFS) || errors.Is(err, fs.ErrPermission))
	if isUnwritable || errors.Is(err, filemq.ErrBusy) {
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

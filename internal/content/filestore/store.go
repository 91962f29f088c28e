package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// Store implements filemq.Store for a directory. It is safe for concurrent use.
type Store struct {
	cfg      Config
	rules    nameRules
	log      *slog.Logger
	files    directory
	rootInfo fs.FileInfo     // identifies the directory of files
	partDir  directory       // partDirName, kept open to avoid looking up its path
	partFile *os.File        // the same directory, for renameAt; may be nil
	memory   *memstore.Store // stores received files if there is no directory; otherwise nil
	links    links
	lock     *disk.Locked // nil if read-only
	index    *index
	commits  commitQueue
	flushed  flushedDirs
	chmods   goroutine.KeyedMutex // by name, for SetModes: only one call at a time can separate a file

	partTracking   disk.Tracking // that of a file from partDir
	isFollowed     atomic.Bool   // Changes has been called
	hasAutoReserve bool          // cfg.Room.Reserve was computed from the size of the disk

	ready   chan struct{} // closed after the first scan
	closed  <-chan struct{}
	stop    context.CancelFunc
	scanner *scanner
	reading atomic.Pointer[readingFile] // the large file that is being hashed
	done    chan struct{}               // closed when the scanner has ended

	// names is locked while this store changes names in the directory, until the index has
	// the change.
	names     sync.Mutex
	caseExact map[string]bool // guarded by names; directories that exist with exactly this spelling

	ownedDirs        *appendfile.Log[ownedDir]    // nil in a source; changed with names held
	feeders          *appendfile.Log[tree.Feeder] // guarded by names; nil until a Tree needs it
	emptyDirs        int                          // guarded by names; records in ownedDirs with emptyMark
	probed           disk.Access                  // guarded by names; zero until probeAccess has found it
	openings         openings                     // guarded by names
	hasWarnedOfChmod bool                         // guarded by names
	rereads          map[string]reading           // guarded by names; the last call of reread for each name

	mu         sync.Mutex
	parts      map[string]*part   // guarded by mu; by path
	partCount  uint64             // guarded by mu; number of parts so far
	wasAmpleAt time.Time          // guarded by mu; when the disk last had ampleSpace
	direct     map[string]string  // guarded by mu; the paths that Link has set, by name
	toCheck    map[string]*record // guarded by mu; names to check: see requestCheck
	wake       chan struct{}      // holds one token: toCheck has names
	round      *publishRound      // guarded by mu; the next one to end
	isIdle     bool               // guarded by mu; all known files are published
	changing   []string           // guarded by mu; see hooks.StoreStatus

	timeWarnings loglimit.Limiter[string] // guarded by mu
}

var _ filemq.Store = (*Store)(nil)

var (
	errClosed   = fmt.Errorf("dirstore: store is closed: %w", fs.ErrClosed)
	errReadOnly = fmt.Errorf("dirstore: store is read-only: %w", fs.ErrPermission)
)

// errInUse matches filemq.ErrBusy, whose text is about a file.
var errInUse = errtext.New("it is in use: another program is receiving into it or publishing it", filemq.ErrBusy)

// Open opens a directory as a Store, and starts scanning it. Unless cfg.ReadOnly is set, the Store
// writes partial files and a journal of digests and deletions to the subdirectory .filemq. The
// error matches filemq.ErrBusy if another Store, in any process, has the directory open. The caller
// must call Close.
func Open(cfg Config) (*Store, error) {
	cfg = cfg.withDefaults()
	if cfg.AllNames && len(cfg.Links) > 0 {
		return nil, errors.New("dirstore: Links must be empty when AllNames is set, because AllNames publishes link files as ordinary files")
	}
	files, err := openDir(&cfg)
	if err != nil {
		return nil, fmt.Errorf("dirstore: %w", err)
	}
	dir := cfg.Dir
	ctx, stop := context.WithCancel(context.Background())
	s := &Store{
		cfg: cfg, rules: cfg.rules(), log: cfg.Logger.With("folder", dir), files: files, index: newIndex(cfg.Deletions),
		ready: make(chan struct{}), closed: ctx.Done(), stop: stop, done: make(chan struct{}), parts: map[string]*part{}, caseExact: map[string]bool{},
		openings: newOpenings(),
		direct:   map[string]string{}, toCheck: map[string]*record{}, wake: make(chan struct{}, 1), round: newPublishRound(),
		rereads: map[string]reading{},
	}
	if files.root == nil {
		s.memory = newMemory()
	}
	if files.root == nil || cfg.MissingSource != nil { // The directory means nothing to the user.
		s.log = cfg.Logger
	}
	points, mountErr := mounts.Open(dir)
	err = s.load()
	if err == nil && !cfg.ReadOnly { // Without a journal, no deletion depends on earlier mount points.
		err = mountErr
	}
	if err != nil {
		stop()
		return nil, disk.Explain(dir, fmt.Errorf("dirstore: directory %s: %w", dir, errors.Join(err, s.release())))
	}
	s.scanner = newScanner(s, points)
	go func() {
		defer close(s.done)
		s.scanner.run(ctx)
	}()
	return s, nil
}

// openDir opens cfg.Dir, and makes that path absolute.
func openDir(cfg *Config) (files directory, err error) {
	if cfg.InMemory {
		cfg.Dir = ""
		return files, nil
	}
	cfg.Dir, err = filepath.Abs(cfg.Dir)
	if err == nil {
		err = fileguard.CheckPath(cfg.Dir)
	}
	if err == nil {
		files.root, err = os.OpenRoot(cfg.Dir)
		err = disk.Explain(cfg.Dir, err)
	}
	if err == nil {
		files.finder = fileguard.NewFinder(files.root)
		files.hasLinks = cfg.Archive
	}
	return files, err
}

// load opens the store's own files.
func (s *Store) load() error {
	var err error
	if s.files.root != nil {
		s.rootInfo, err = s.files.root.Stat(".")
		if err != nil {
			return err
		}
	}
	s.links, err = openLinks(s.cfg.Links)
	if err != nil || s.cfg.ReadOnly || s.memory != nil {
		return err
	}
	for _, dir := range []string{ownDir, partDirName} {
		err := disk.Mkdir(s.files.root, filepath.FromSlash(dir), 0o700)
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
			return fmt.Errorf("the directory is not writable (open it read-only if you only publish): %w", err)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		if !s.files.isDirectory(dir) {
			return fmt.Errorf("%s exists and is not a directory: %w", dir, fs.ErrExist)
		}
		if err == nil {
			_ = s.files.sync(path.Dir(dir)) // a failing disk is reported by the first delivery
		}
	}
	if s.cfg.Archive { // The directory may be a work tree. After an error, git merely lists our state.
		_ = s.files.root.WriteFile(ownDir+"/.gitignore", []byte("*\n"), ownerFileBits)
	}
	return s.loadState()
}

// loadState opens the journal and the partial files.
func (s *Store) loadState() (err error) {
	s.applyReserve()
	s.partDir.root, err = s.files.root.OpenRoot(filepath.FromSlash(partDirName))
	if err != nil {
		return err
	}
	s.partFile = s.partDir.openForRenames(".")
	s.lock, err = disk.OpenLockFile(s.files.root, filepath.FromSlash(lockName), nonblock)
	if errors.Is(err, disk.ErrInUse) {
		return errInUse
	}
	if err != nil {
		return err
	}
	if err := s.loadJournal(); err != nil {
		return err
	}
	s.partTracking = disk.TrackMappings(s.index.journal.file, false)
	s.loadModes()
	if err := s.loadOwnedDirs(); err != nil {
		return err
	}
	return s.loadParts()
}

// loadJournal fills the index.
func (s *Store) loadJournal() (err error) {
	isTrackable, now := sync.OnceValue(s.files.isTrackable), time.Now()
	if info, err := s.files.lstat(journalName); err == nil {
		s.index.reserve(int(min(info.Size()/usualFrame, maxReserved)))
	}
	s.index.journal, err = openJournal(s.files.root, s.log, func(r *record) {
		if r.tracking == disk.Presumed && (r.at.stamp.isRecent(now) || !isTrackable()) {
			r.exact = false // It could also miss the next write.
		}
		noteFirstDigest(s.cfg.FirstDigests, r)
		// A Store with other settings may have written it. Such a file must not count as deleted.
		isOtherKind := r.at.stamp.isLink && !s.files.hasLinks
		isOtherName := s.rules != anyName && s.rules.check(r.entry.Path) != nil
		if isOtherKind || isOtherName || s.excludes(r.entry.Path) {
			s.index.drop(r.entry.Path)
		} else {
			s.index.set(r)
		}
	})
	return err
}

// release closes what load opened.
func (s *Store) release() error {
	err := s.index.close()
	if s.ownedDirs != nil {
		err = errors.Join(err, s.ownedDirs.Close())
	}
	if s.feeders != nil {
		err = errors.Join(err, s.feeders.Close())
	}
	err = errors.Join(err, s.lock.Close())
	if s.partDir.root != nil {
		err = errors.Join(err, s.partDir.root.Close())
	}
	if s.partFile != nil {
		err = errors.Join(err, s.partFile.Close())
	}
	if s.files.root != nil {
		s.files.finder.Close()
		err = errors.Join(err, s.files.root.Close())
	}
	return err
}

// Close closes the store and every open Partial. Blocked and later calls return an error that
// matches fs.ErrClosed.
func (s *Store) Close() error {
	s.mu.Lock()
	select {
	case <-s.closed:
		s.mu.Unlock()
		<-s.done
		return nil
	default:
	}
	s.stop()
	var open []*partial
	for _, p := range s.parts {
		if p.writer != nil {
			open = append(open, p.writer)
		}
	}
	s.mu.Unlock()
	<-s.done
	var err error
	for _, p := range open {
		err = errors.Join(err, p.Close())
	}
	s.names.Lock() // waits for a rename in progress
	defer s.names.Unlock()
	return errors.Join(err, s.release())
}

// ErrMoved means that Config.Dir no longer refers to the directory that the Store has open.
var ErrMoved = errors.New("dirstore: directory was moved or replaced")

// Moved returns nil as long as Config.Dir refers to the directory that the Store has open. It
// returns an error that matches ErrMoved if the directory was renamed or replaced, or a disk was
// mounted over it. The Store then keeps publishing the original directory, but receives no more
// files. To use the new directory, close the Store and call Open again.
func (s *Store) Moved() error {
	if s.files.root == nil {
		return nil
	}
	now, err := os.Stat(s.cfg.Dir)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrMoved, err)
	case !os.SameFile(s.rootInfo, now):
		return fmt.Errorf("%w: %s is now a different directory", ErrMoved, s.cfg.Dir)
	}
	return nil
}

// pathOf returns the path of a name, for a lookup that need not be confined to the directory.
func (s *Store) pathOf(name string) string {
	return s.cfg.Dir + string(filepath.Separator) + filepath.FromSlash(name)
}

// checkOpen returns an error if the store is closed.
func (s *Store) checkOpen() error {
	select {
	case <-s.closed:
		return errClosed
	default:
		return nil
	}
}

// Snapshot implements filemq.Source. It waits for the first scan. Files that changed while no Store
// was open may be reported later, by Changes.
func (s *Store) Snapshot(ctx context.Context) (filemq.State, error) {
	if err := s.wait(ctx); err != nil {
		return filemq.State{}, err
	}
	defer s.awaitGroup() // A client reports these files to its server as stored.
	return s.index.snapshot(), nil
}

// Changes implements filemq.Source.
func (s *Store) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	if err := s.wait(ctx); err != nil {
		return filemq.State{}, err
	}
	s.isFollowed.Store(true)
	return s.index.changes(ctx, after, s.closed)
}

// wait waits until the store is ready.
func (s *Store) wait(ctx context.Context) error {
	if err := s.checkOpen(); err != nil {
		return err
	}
	select {
	case <-s.ready:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-s.closed:
		return errClosed
	}
}

// Delete implements filemq.Store. For a linked file, it removes only the link. Concurrent calls share
// flushes.
func (s *Store) Delete(ctx context.Context, name string, at time.Time) error {
	if s.memory != nil {
		return s.deleteInMemory(ctx, name, at)
	}
	return s.DeleteWith(name, at, fileguard.Terms{})
}

// DeleteWith is like Delete, on the terms of a sender.
func (s *Store) DeleteWith(name string, at time.Time, terms fileguard.Terms) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	if s.cfg.ReadOnly {
		return errReadOnly
	}
	wasSeen, err := s.askGuard(terms.Guard, name, filemq.SHA256{})
	if err != nil {
		return wrap(name, err)
	}
	s.claimFile(name)
	tombstone, err := s.remove(name, at, wasSeen)
	if err != nil || tombstone == nil {
		return err
	}
	return wrap(name, s.flushName(name, tombstone))
}

// remove is Delete without the flush. It returns the tombstone, even an earlier one, or nil for an unknown name.
func (s *Store) remove(name string, at time.Time, wasSeen func(stamp) bool) (*record, error) {
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return nil, err
	}
	r := s.index.get(name)
	if r == nil || r.entry.Deleted {
		return r, nil
	}
	file := name
	if r.at.link != "" {
		file += linkSuffix
	}
	if err := s.recheck(name, wasSeen); err != nil {
		return nil, wrap(name, err)
	}
	// The lookup comes first, because Remove would follow a link that has replaced a directory.
	if _, err := s.files.stamp(file); !errors.Is(err, fs.ErrNotExist) {
		if err := s.files.discard(file); err != nil {
			return nil, fmt.Errorf("dirstore: cannot delete %q: %w", name, err)
		}
	}
	r = &record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: at}}
	s.index.put(r)
	for _, dir := range s.files.prune(name, s.keepsDir) {
		delete(s.caseExact, dir)
		s.forgetDir(dir)
	}
	s.checkSoon(name) // the file may have hidden a link
	return r, nil
}

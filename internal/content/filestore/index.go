package filestore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// fileState identifies the content of a file without reading it. The zero value means
// that there is no file.
type fileState struct {
	link  string // the path in a link file; "" for a file of the directory itself
	stamp stamp
}

// missing is the state of a file that does not exist.
var missing fileState

// record is the state of one name: a file or a tombstone.
type record struct {
	entry    filemq.Entry
	at       fileState
	exact    bool          // the digests are valid while at stays the same: see stamp.isFinal
	tracking disk.Tracking // whether exact also holds for writes through a memory mapping; see setTracking
	growing  bool          // entry describes the first Size bytes of a file that is still being written
	// isClaimed means that the name has the spelling of a sender: see form.
	isClaimed bool
	rev       filemq.Revision
	lastScan  uint64 // number of the last scan that found it
	// isUnflushed means that the name or the content has changed since Open, and was not flushed since.
	isUnflushed bool
}

// size returns the bytes of the file, or 0 if r is nil or a deletion.
func (r *record) size() int64 {
	if r == nil || r.entry.Deleted {
		return 0
	}
	return max(r.entry.Size, 0)
}

// index contains the records of a store, and the order in which they changed.
type index struct {
	deletions int // maximum number of remembered deletions

	mu      sync.Mutex
	records map[string]*record // guarded by mu, like all fields below; records are replaced, and only tracking and their fields from lastScan on change
	forms   map[string]form    // by the name in normalization form C
	log     []logged           // one element for each change; later ones may supersede it
	rev     filemq.Revision    // revision of the last change
	oldest  filemq.Revision    // changes up to this revision were forgotten
	files   int                // number of records that are not deletions
	size    int64              // bytes of all files
	changed clock.Signal
	isBatch bool     // see batch
	journal *journal // nil if the store is read-only

	mayHaveUntracked bool // false if all records are disk.Tracked
}

// logged records that a name changed at a revision.
type logged struct {
	rev  filemq.Revision
	path string
}

func newIndex(deletions int) *index {
	return &index{deletions: deletions, records: map[string]*record{}, forms: map[string]form{}, rev: 1, oldest: 1}
}

// reserve makes room for records in an index that is still empty and unused.
func (x *index) reserve(records int) {
	x.records = make(map[string]*record, records)
	x.log = make([]logged, 0, records)
}

// get returns the record of a name, or nil. It belongs to the index.
func (x *index) get(path string) *record {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.records[path]
}

// has reports whether there is a file of that name.
func (x *index) has(path string) bool {
	r := x.get(path)
	return r != nil && !r.entry.Deleted
}

// markSeen records that a scan has found a file, and returns its record.
func (x *index) markSeen(path string, scan uint64) *record {
	x.mu.Lock()
	defer x.mu.Unlock()
	r := x.records[path]
	if r != nil {
		r.lastScan = scan
	}
	return r
}

// find returns the names of the files whose records match. matches is called with mu held.
func (x *index) find(matches func(*record) bool) (paths []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for path, r := range x.records {
		if !r.entry.Deleted && matches(r) {
			paths = append(paths, path)
		}
	}
	return paths
}

// below returns the files in the given directories and their subdirectories.
func (x *index) below(directories map[string]bool) []string {
	if len(directories) == 0 {
		return nil
	}
	return x.find(func(r *record) bool { return within(r.entry.Path, directories) })
}

// within reports whether a file is in one of the directories, or below it.
func within(name string, directories map[string]bool) bool {
	for i := range len(name) {
		if name[i] == '/' && directories[name[:i]] {
			return true
		}
	}
	return directories["."]
}

// count returns the number of files.
func (x *index) count() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.files
}

// bytes returns the size of all files except one.
func (x *index) bytes(except string) int64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.size - x.records[except].size()
}

// put sets the record of a name. It counts as a change only if the entry differs.
func (x *index) put(r *record) {
	x.mu.Lock()
	defer x.mu.Unlock()
	r.isUnflushed = true
	x.set(r)
	if x.journal != nil {
		x.journal.append(r, x.records)
	}
	x.save()
}

// save writes the journal, unless that is postponed. The caller must hold mu.
func (x *index) save() {
	if x.journal != nil && !x.isBatch {
		x.journal.save()
	}
}

// batch postpones writes to the journal until end is called. The caller must hold Store.names.
func (x *index) batch() (end func()) {
	set := func(isBatch bool) {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.isBatch = isBatch
		x.save()
	}
	set(true)
	return func() { set(false) }
}

// isUnflushed returns the field of that name, or false if r is nil.
func (x *index) isUnflushed(r *record) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return r != nil && r.isUnflushed
}

// markFlushed records that the state that r describes would survive a power cut. r may be nil.
func (x *index) markFlushed(r *record) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if r != nil {
		r.isUnflushed = false
	}
}

// drop removes the record of a file, without a change that followers would see.
func (x *index) drop(path string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if r := x.records[path]; r != nil && !r.entry.Deleted {
		x.files--
		x.size -= r.size()
		x.dropForm(path)
		delete(x.records, path)
	}
}

// rewrite makes the journal, if any, forget the records that were dropped.
func (x *index) rewrite() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.journal == nil {
		return nil
	}
	return x.journal.rewrite(x.records)
}

// close closes the journal.
func (x *index) close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.journal == nil {
		return nil
	}
	err := x.journal.close(x.records)
	x.journal = nil
	return err
}

// set is like put, without the journal. The caller must hold mu.
func (x *index) set(r *record) {
	path := r.entry.Path
	old := x.records[path]
	if old != nil && !old.entry.Deleted {
		x.files--
	}
	if !r.entry.Deleted {
		x.files++
	}
	x.size += r.size() - old.size()
	x.mayHaveUntracked = x.mayHaveUntracked || r.tracking != disk.Tracked
	x.noteForm(r)
	x.records[path] = r
	if old != nil && sameEntry(&old.entry, &r.entry) {
		r.rev = old.rev
		r.lastScan = old.lastScan
		return
	}
	x.rev++
	r.rev = x.rev
	x.log = append(x.log, logged{r.rev, path})
	if len(x.records)-x.files > x.deletions {
		x.forget()
	}
	if len(x.log) > 2*len(x.records)+batch {
		x.log = slices.DeleteFunc(x.log, func(l logged) bool { return !x.current(l) })
	}
	x.changed.Broadcast()
}

// sameEntry reports whether two entries are equal. It compares times with Equal.
func sameEntry(a, b *filemq.Entry) bool {
	c := *b
	c.ModTime = a.ModTime
	return *a == c && a.ModTime.Equal(b.ModTime)
}

// current reports whether l is the last change of its name. The caller must hold mu.
func (x *index) current(l logged) bool {
	r := x.records[l.path]
	return r != nil && r.rev == l.rev
}

// forget drops the oldest tenth of the deletions. A follower that has not received them
// needs a snapshot. The caller must hold mu.
func (x *index) forget() {
	excess := len(x.records) - x.files - x.deletions*9/10
	for _, l := range x.log {
		if excess <= 0 {
			return
		}
		if x.current(l) && x.records[l.path].entry.Deleted {
			delete(x.records, l.path)
			x.oldest = max(x.oldest, l.rev)
			excess--
		}
	}
}

// Outdate makes Changes fail for all earlier revisions, so that its callers take a new snapshot.
func (s *Store) Outdate() {
	x := s.index
	x.mu.Lock()
	defer x.mu.Unlock()
	x.rev++
	x.oldest = x.rev
	x.changed.Broadcast()
}

// snapshot returns the records, sorted by path.
func (x *index) snapshot() filemq.State {
	x.mu.Lock()
	st := filemq.State{Revision: x.rev}
	records := slices.AppendSeq(make([]*record, 0, len(x.records)), maps.Values(x.records))
	x.mu.Unlock()
	order.Sort(records, func(a, b *record) int { return cmp.Compare(a.entry.Path, b.entry.Path) })
	st.Entries = make([]filemq.Entry, len(records))
	for i, r := range records {
		st.Entries[i] = r.entry
	}
	return st
}

// changes waits for changes after a revision, until ctx ends or the store is closed.
func (x *index) changes(ctx context.Context, after filemq.Revision, closed <-chan struct{}) (filemq.State, error) {
	for {
		st, changed, err := x.since(after)
		if err != nil || len(st.Entries) > 0 {
			return st, err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return filemq.State{}, ctx.Err()
		case <-closed:
			return filemq.State{}, errClosed
		}
	}
}

// since returns the changes after a revision, and a channel that is closed with the next
// one.
func (x *index) since(after filemq.Revision) (filemq.State, <-chan struct{}, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if after < x.oldest || after > x.rev {
		return filemq.State{}, nil, filemq.ErrRevision
	}
	st := filemq.State{Revision: x.rev}
	i, _ := slices.BinarySearchFunc(x.log, after+1, func(l logged, rev filemq.Revision) int { return cmp.Compare(l.rev, rev) })
	for _, l := range x.log[i:] {
		if x.current(l) {
			st.Entries = append(st.Entries, x.records[l.path].entry)
		}
	}
	return st, x.changed.Next(), nil
}

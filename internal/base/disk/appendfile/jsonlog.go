package appendfile

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A Record is one line of a Log. It must be a struct that encoding/json can encode.
type Record interface {
	comparable
	// Key identifies the row of the table that the record replaces.
	Key() string
	// IsTombstone reports whether the record deletes its row.
	IsTombstone() bool
}

// A Seal is a Record that marks the other records as complete. Open removes such records from a
// damaged file as it repairs it, so that a crash after the repair cannot hide the loss.
type Seal interface {
	IsSeal() bool
}

// A Log is a table of records and the file that stores it. It is safe for concurrent use, but
// the caller must ensure that no other Log has the same file open.
type Log[R Record] struct {
	logFile
	records map[string]R // guarded by mu; by key, without tombstones
}

func newLog[R Record](root *os.Root, name string) *Log[R] {
	l := &Log[R]{root: root, name: name, records: map[string]R{}}
	l.table = l
	l.flush = disk.Flush
	return l
}

// Open reads and compacts the file with the given name in dir, or creates it. If upgrade is not
// nil, it converts each live record to the current format first. It must not change the key.
func Open[R Record](dir, name string, upgrade func(R) R) (*Log[R], error) {
	root, err := disk.OS.OpenRoot(dir)
	if err != nil {
		return nil, disk.Explain(dir, err)
	}
	l := newLog[R](root, name)
	if err := l.load(upgrade); err != nil {
		_ = l.file.Close() // it is usually nil
		path := filepath.Join(dir, name)
		return nil, errors.Join(disk.InFile(path, disk.Explain(path, err)), root.Close())
	}
	return l, nil
}

func (l *Log[R]) load(upgrade func(R) R) error {
	skipped, isCompact, err := l.read()
	if err != nil {
		return err
	}
	if skipped > 0 {
		l.damage = Damage{Path: filepath.Join(l.root.Name(), l.name), Bytes: skipped}
		l.damage.Copy, _ = disk.CopyAside(l.root, l.name) // a program must start on a full disk
		maps.DeleteFunc(l.records, func(_ string, r R) bool {
			seal, ok := any(r).(Seal)
			return ok && seal.IsSeal()
		})
	}
	if upgrade != nil {
		for key, r := range l.records {
			if next := upgrade(r); next != r {
				l.records[key] = next
				isCompact = false
			}
		}
	}
	return l.openForAppending(isCompact)
}

func (l *Log[R]) writeAll(to io.Writer) error {
	enc := json.NewEncoder(to)
	for _, r := range l.sorted() {
		if err := enc.Encode(r); err != nil {
			return err
		}
	}
	return nil
}

func (l *Log[R]) apply(r R) {
	if r.IsTombstone() {
		delete(l.records, r.Key())
	} else {
		l.records[r.Key()] = r
	}
}

func (l *Log[R]) applyJSON(text []byte) (liveKey string, ok bool) {
	var r R
	if json.Unmarshal(text, &r) != nil {
		return "", false
	}
	l.apply(r)
	if r.IsTombstone() {
		return "", true
	}
	return r.Key(), true
}

func (l *Log[R]) sorted() []R {
	all := make([]R, 0, len(l.records))
	for _, key := range slices.Sorted(maps.Keys(l.records)) {
		all = append(all, l.records[key])
	}
	return all
}

// Get returns the record with the given key, and whether there is one.
func (l *Log[R]) Get(key string) (R, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.records[key]
	return r, ok
}

// All returns the live records, sorted by key.
func (l *Log[R]) All() []R {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sorted()
}

// Keys returns the keys of the live records that begin with prefix, in no order.
func (l *Log[R]) Keys(prefix string) (keys []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key := range l.records {
		if strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}
	return keys
}

// Put appends a record, unless it would change nothing. After an error the table is unchanged,
// and the Log remains usable.
func (l *Log[R]) Put(r R) error { return l.put(r, 0) }

// Queue is like Put, but may leave the write to the next Sync, so that many records share one.
func (l *Log[R]) Queue(r R) error { return l.put(r, maxQueued) }

func (l *Log[R]) put(r R, mayQueue int) error {
	mustCompact, err := l.append(r, mayQueue)
	if mustCompact {
		_ = l.compact() // the old file gets the record too
	}
	return err
}

func (l *Log[R]) append(r R, mayQueue int) (mustCompact bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old, exists := l.records[r.Key()]
	deletesNothing := !exists && r.IsTombstone()
	if old == r || deletesNothing {
		return false, nil
	}
	line, err := json.Marshal(r)
	if err != nil {
		return false, err
	}
	if err := l.writeAfterQueue(append(line, '\n'), mayQueue); err != nil {
		return false, err
	}
	l.apply(r)
	l.appended++
	if l.appended <= 2*len(l.records)+compactionSlack {
		return false, nil
	}
	l.appended = 0
	return true, nil
}

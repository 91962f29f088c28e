package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// Store stores and queries log records. It is safe for concurrent use. Its errors wrap the Err
// values of this package, so test them with errors.Is; context errors are returned unchanged.
type Store interface {
	// Append stores records atomically: all of them, or none if it returns an error. Once it
	// returns nil, they survive a crash of the process. The records must be valid as described for
	// zrelog.Record, and are not retained. A batch of thousands costs little more than a single
	// record.
	Append(ctx context.Context, records []zrelog.Record) error
	// Last returns the largest Seq ever stored for a node's run, or 0, even after Prune. A
	// collector uses it to detect duplicates and gaps.
	Last(ctx context.Context, node zre.ID, run int64) (seq uint64, err error)
	// Query returns the first page of records that match f. It sees every record appended before
	// the call.
	Query(ctx context.Context, f Filter) (Page, error)
	// Nodes returns all nodes that are in the log, as reporters or as peers, sorted by
	// ID.
	Nodes(ctx context.Context) ([]Node, error)
	// Stats returns statistics about the stored records.
	Stats(ctx context.Context) (Stats, error)
	// Snapshot returns the nodes that were online at the given time, according to the records.
	Snapshot(ctx context.Context, at time.Time) (Snapshot, error)
	// Counts divides the time from since to until into equal steps, and counts the records in each.
	// steps must be between 1 and MaxSteps, and each step must be at least a microsecond long.
	Counts(ctx context.Context, since, until time.Time, steps int) ([]Bin, error)
	// Prune removes old records until the log satisfies r, and returns how many it removed. It works
	// incrementally, so reads and appends can proceed meanwhile, and cancellation does not undo
	// earlier removals. It remembers the newest MaxIdle runs, groups and nodes that no longer have
	// records, so that Last and Nodes still return them.
	Prune(ctx context.Context, r Retention) (removed int64, err error)
	// Close waits for running calls and closes the store.
	Close() error
}

// Entry is a record and its position in the store.
type Entry struct {
	Place Cursor
	zrelog.Record
}

// Retention specifies which records to keep. A zero field means no limit.
type Retention struct {
	// Before removes the records whose filing time is earlier than this.
	Before time.Time
	// Keep removes records that are older than this at the time Now. Clock jumps do not age
	// records; see Cutoff.
	Keep time.Duration
	Now  time.Time
	// Bytes limits Stats.Bytes. Records are removed in order of arrival, but every node keeps a
	// share; see Removal.
	Bytes int64
}

// MaxIdle is how many nodes, runs or groups without records a store keeps.
const MaxIdle = 2000

// Cursor is the position of a record in a store, and is valid only for that store. The zero Cursor
// refers to no record.
type Cursor struct{ At, Seq int64 }

// cursorBytes is the size of an encoded Cursor. Its text has twice as many characters.
const cursorBytes = 16

// IsZero reports whether c is the zero Cursor.
func (c Cursor) IsZero() bool { return c == Cursor{} }

// Compare returns -1 if c is older than d, 1 if it is newer, and 0 if they are equal.
func (c Cursor) Compare(d Cursor) int {
	if c.At != d.At {
		return cmp.Compare(c.At, d.At)
	}
	return cmp.Compare(c.Seq, d.Seq)
}

// String returns 32 hex digits, which ParseCursor reads.
func (c Cursor) String() string {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, cursorBytes), uint64(c.At))
	return hex.EncodeToString(binary.BigEndian.AppendUint64(b, uint64(c.Seq)))
}

// ParseCursor parses the result of String. It returns the zero Cursor for "".
func ParseCursor(s string) (Cursor, error) {
	if s == "" {
		return Cursor{}, nil
	}
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != cursorBytes {
		return Cursor{}, fmt.Errorf("%w: %.40q is not a cursor: use one from an earlier response", ErrFilter, s)
	}
	return Cursor{int64(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[8:]))}, nil
}

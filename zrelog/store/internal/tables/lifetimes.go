package tables

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// A lifetime summarizes the records by and about one node, so that a snapshot can skip the nodes that
// had ended without reading their records. It does not depend on the order of the records, and outlasts
// their removal. Times are in Unix nanoseconds.
//
// Lifetimes are an index, not part of the format: they are stored in extra columns of the table nodes,
// which earlier releases ignore. A node that such a release has added has no value in first_filed. It
// is never skipped, and makes the next writer rebuild the lifetimes.
type lifetime struct {
	firstFiled int64 // the first record by or about the node
	// A sign of life is a record by the node, or an Enter about it. Backdated lines do not count at all.
	aliveFiled, aliveReceived int64
	exitReceived              int64
	goodbye                   int64 // see goodbye.Created
	enters, exits             int64
}

// AddLifetimes adds the columns of lifetimes to a log that lacks them.
const AddLifetimes = `
ALTER TABLE nodes ADD COLUMN first_filed bigint;
ALTER TABLE nodes ADD COLUMN alive_filed bigint NOT NULL DEFAULT 0;
ALTER TABLE nodes ADD COLUMN alive_received bigint NOT NULL DEFAULT 0;
ALTER TABLE nodes ADD COLUMN exit_received bigint NOT NULL DEFAULT 0;
ALTER TABLE nodes ADD COLUMN goodbye bigint NOT NULL DEFAULT 0;
ALTER TABLE nodes ADD COLUMN enters bigint NOT NULL DEFAULT 0;
ALTER TABLE nodes ADD COLUMN exits bigint NOT NULL DEFAULT 0;
`

// These statements add a lifetime to the stored one. Most batches need only mergeSigns, which is faster.
// The stores have no common name for max.
const (
	setSigns = `UPDATE nodes SET
	first_filed = CASE WHEN first_filed < $2 THEN first_filed ELSE $2 END,
	alive_filed = CASE WHEN alive_filed > $3 THEN alive_filed ELSE $3 END,
	alive_received = CASE WHEN alive_received > $4 THEN alive_received ELSE $4 END`
	mergeSigns    = setSigns + " WHERE id = $1"
	mergeLifetime = setSigns + `,
	exit_received = CASE WHEN exit_received > $5 THEN exit_received ELSE $5 END,
	goodbye = CASE WHEN goodbye > $6 THEN goodbye ELSE $6 END,
	enters = enters + $7, exits = exits + $8 WHERE id = $1`
)

// crashMargin is how long a node that exited without a goodbye must be silent to count as ended.
const crashMargin = time.Hour

// These conditions test the node n for the time $1. $2 is crashMargin earlier, and $3 is goodbye.Grace.
const (
	// A reporter that is wrongly said to have exited refutes that with its next record.
	isReporter = "EXISTS (SELECT 1 FROM sources s WHERE s.node = n.id)"
	// Peers that end first never report a node's exit.
	mostSawExit = "2 * n.exits > n.enters"
	saidGoodbye = "n.alive_filed < n.goodbye AND n.goodbye < $1 AND (n.exits >= n.enters OR " + mostSawExit + " OR " + isReporter + ")"
	// wasShuttingDown covers last records that seem to follow the goodbye.
	wasShuttingDown = "n.exits >= n.enters AND n.goodbye > 0 AND (n.alive_filed - n.goodbye <= $3 OR n.alive_received - n.goodbye <= $3)"
	wasLost         = "n.alive_received < n.exit_received AND (n.exits >= n.enters OR " + mostSawExit + " AND " + isReporter + ")"
	isLongSilent    = "n.exit_received < $2 AND n.alive_filed < $1"
	hasEnded        = saidGoodbye + " OR " + isLongSilent + " AND (" + wasShuttingDown + " OR " + wasLost + ")"
	mayBePresent    = "n.first_filed IS NULL OR n.first_filed <= $1 AND NOT (" + hasEnded + ")"
)

// Lifetimes contains additions to the lifetimes of nodes, by row ID.
type Lifetimes map[int64]*lifetime

// add counts a record, given the row IDs of its node and its peer.
func (all Lifetimes) add(r *zrelog.Record, node, peer int64) {
	if goodbye.IsBackdated(r) {
		all.of(node) // Without a lifetime, the node would seem to come from an earlier release.
		return
	}
	all.mention(node, r).addSignOfLife(r)
	if peer == 0 {
		return
	}
	l := all.mention(peer, r)
	switch r.Event {
	case zrelog.Enter:
		l.enters++
		l.addSignOfLife(r)
	case zrelog.Exit:
		l.exits++
		l.exitReceived = max(l.exitReceived, r.Received)
		if goodbye.IsReported(r) {
			l.goodbye = max(l.goodbye, goodbye.Created(r))
		}
	}
}

func (all Lifetimes) of(node int64) *lifetime {
	if all[node] == nil {
		all[node] = &lifetime{firstFiled: math.MaxInt64}
	}
	return all[node]
}

// mention returns the lifetime of a node that occurs in r.
func (all Lifetimes) mention(node int64, r *zrelog.Record) *lifetime {
	l := all.of(node)
	l.firstFiled = min(l.firstFiled, store.Filed(r))
	return l
}

func (l *lifetime) addSignOfLife(r *zrelog.Record) {
	l.aliveFiled = max(l.aliveFiled, store.Filed(r))
	l.aliveReceived = max(l.aliveReceived, r.Received)
}

// An Exec runs a statement in the current transaction.
type Exec func(ctx context.Context, text string, args ...any) error

// Store merges the additions into the table nodes. It locks the rows in a fixed order, so that two
// collectors cannot deadlock.
func (all Lifetimes) Store(ctx context.Context, exec Exec) error {
	for _, node := range slices.Sorted(maps.Keys(all)) {
		l := all[node]
		text, args := mergeSigns, []any{node, l.firstFiled, l.aliveFiled, l.aliveReceived}
		if l.enters+l.exits > 0 {
			text = mergeLifetime
			args = append(args, l.exitReceived, l.goodbye, l.enters, l.exits)
		}
		if err := exec(ctx, text, args...); err != nil {
			return err
		}
	}
	return nil
}

// slowRebuild is the number of records from which a rebuild takes long enough to be announced.
const slowRebuild = 500_000

// RebuildLifetimes reads all records if an earlier release has written to the log. No other
// transaction may append meanwhile. log may be nil.
func RebuildLifetimes(ctx context.Context, db Reader, exec Exec, log *slog.Logger) error {
	unknown, err := List(ctx, db, "SELECT id FROM nodes WHERE first_filed IS NULL LIMIT 1")
	if err != nil || len(unknown) == 0 {
		return err
	}
	if records, err := CountRecords(ctx, db); err == nil && records >= slowRebuild {
		log.Warn("indexing the records that an earlier release has stored", "records", records)
	}
	all, err := readLifetimes(ctx, db)
	if err != nil {
		return err
	}
	// The stored times stay, because they may come from records that have been removed.
	if err := exec(ctx, "UPDATE nodes SET enters = 0, exits = 0, first_filed = $1", int64(math.MaxInt64)); err != nil {
		return err
	}
	return all.Store(ctx, exec)
}

// readLifetimes computes the lifetimes from all records.
func readLifetimes(ctx context.Context, db Reader) (Lifetimes, error) {
	all := Lifetimes{}
	saysGoodbye := map[string]any{zrelog.AttrReason: goodbye.Reason}
	text := fmt.Sprintf(`SELECT r.node, peer, event, time, received, coalesce(s.run, 0), `+
		`CASE WHEN event = %d AND CAST(attrs AS text) LIKE '%%%q:%q%%' THEN 1 ELSE 0 END FROM records r LEFT JOIN sources s ON s.id = r.source`,
		zrelog.Exit, zrelog.AttrReason, goodbye.Reason)
	var r zrelog.Record
	var node, peer, event, isGoodbye int64
	columns := []any{&node, &peer, &event, &r.Time, &r.Received, &r.Run, &isGoodbye}
	err := db.Each(ctx, text, nil, func(row Row) error {
		err := row.Scan(columns...)
		r.Event = zrelog.Event(event)
		r.Attrs = nil
		if isGoodbye == 1 {
			r.Attrs = saysGoodbye
		}
		all.add(&r, node, peer)
		return err
	})
	return all, err
}

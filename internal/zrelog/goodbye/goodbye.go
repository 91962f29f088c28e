// Package goodbye is part of zrelog: it decides whether a record contradicts a node's goodbye. Records
// reach the collector on separate connections, so a node's last ones can arrive after its peers have
// reported that it left.
package goodbye

import (
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// Reason is the reason of an Exit after a clean shutdown.
const Reason = "goodbye"

// Grace is how long after its goodbye a run may seem to create records, because it is still shutting
// down or its clock is ahead. A later record shows that the report of the goodbye was wrong.
const Grace = time.Minute

// IsReported reports whether r says that its peer has said goodbye.
func IsReported(r *zrelog.Record) bool {
	return r.Event == zrelog.Exit && r.Attrs[zrelog.AttrReason] == Reason
}

// Created returns when r was created, in Unix nanoseconds. Unlike its arrival, that does not depend on
// how late it was, and unlike its timestamp, it is never in the future.
func Created(r *zrelog.Record) int64 {
	if r.Received == 0 {
		return store.Filed(r)
	}
	return min(store.Filed(r), r.Received)
}

// IsOutlived reports whether a record of a run contradicts that run's goodbye. Both times come from Created.
func IsOutlived(goodbye, record int64) bool { return record-goodbye > int64(Grace) }

// IsBackdated reports whether r is a line that is older than its run, as "log write --original-time" sends them.
// It is not a sign of life: the node may have been offline at that time.
func IsBackdated(r *zrelog.Record) bool {
	return r.Event == zrelog.Text && r.Time > 0 && r.Time < r.Run
}

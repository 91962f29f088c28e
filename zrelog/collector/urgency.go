package collector

import (
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// commitInterval is the time from one call of the Sink to the next while only delayable lines arrive. A transaction
// writes about ten pages even for one line. With the 0.7 s for which "log write --parse" holds a line and the live
// page's interval, a line must still be visible within 2 s.
const commitInterval = 750 * time.Millisecond

// A spooler is a Sink that lets the collector delay records. Any other Sink gets them immediately, because a crash
// would lose them unless their reporter outlives it.
type spooler interface {
	// SpoolDelayed saves records where they survive a crash, until the next successful Append, which includes them.
	// After an error, Append is called next.
	SpoolDelayed(records []zrelog.Record) error
}

// isNotStatus reports whether a record makes the Sink commit. It may keep others in memory.
func isNotStatus(r zrelog.Record) bool { return r.Event != zrelog.Status }

// urgency is how soon records must reach the Sink. Several records have the urgency of the most urgent one.
type urgency int

const (
	// delayable is for lines that their reporter keeps until they are confirmed. It is also for Status records,
	// because the status reports of a mesh would otherwise end every group.
	delayable urgency = iota
	urgent
)

func urgencyOf(r *zrelog.Record, isKept bool) urgency {
	if isKept || r.Event == zrelog.Status {
		return delayable
	}
	return urgent
}

package collector

import (
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// commitInterval is the time from one call of the Sink to the next while only delayable lines arrive. A transaction
// writes about 50 KB even for one line. With the 0.7 s for which "log write --parse" holds a line and the live
// page's interval, a line must still be visible within 2 s.
const commitInterval = 750 * time.Millisecond

// urgency is how soon records must reach the Sink. Several records have the urgency of the most urgent one.
type urgency int

const (
	// routine is for Status records. They join the lines that are waiting, because the status reports of a
	// mesh would otherwise end every group. They do not start one.
	routine urgency = iota
	// delayable is for lines that their reporter keeps until they are confirmed.
	delayable
	urgent
)

func urgencyOf(r *zrelog.Record, isKept bool) urgency {
	switch {
	case isKept:
		return delayable
	case r.Event == zrelog.Status:
		return routine
	}
	return urgent
}

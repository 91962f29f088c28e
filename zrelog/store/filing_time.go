package store

import (
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// MaxSkew is the largest clock difference between a node and the collector for which records are
// filed under the node's time. It is large because a reporter replays old records after an outage.
const MaxSkew = 24 * time.Hour

// Filed returns the filing time of r in Unix nanoseconds, by the rule in r.Filing. Falling back to the
// time of arrival keeps records from a node with a wrong clock from being pruned immediately, or from
// staying the newest forever.
func Filed(r *zrelog.Record) int64 {
	if r.Received == 0 || r.Filing == zrelog.FileByTime {
		return r.Time
	}
	if r.Filing == zrelog.FileByArrival {
		return r.Received
	}
	if skew := r.Time - r.Received; r.Time <= 0 || skew > int64(MaxSkew) || skew < -int64(MaxSkew) {
		return r.Received
	}
	return r.Time
}

package collector

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// filingOf decides how a record that has just arrived is filed. keep is Config.Keep.
//
// Only the reporter knows whether an old time is a line's own, or comes from a wrong clock. Events never move to their
// arrival because of keep, where they would describe the present.
func filingOf(r *zrelog.Record, keep time.Duration) zrelog.Filing {
	if r.Event != zrelog.Text || r.Time <= 0 {
		return zrelog.FileByClock
	}
	limit := store.MaxSkew
	if r.Filing == zrelog.FileByTime {
		limit = logack.MaxOriginalAge
	}
	switch age := time.Duration(r.Received - r.Time); {
	case age > limit:
		return zrelog.FileByClock
	case keep > 0 && age > keep:
		return zrelog.FileByArrival
	case age > store.MaxSkew:
		return zrelog.FileByTime
	}
	return zrelog.FileByClock
}

// warnOfOldLines warns if Config.Keep has changed the filing of one of the records. The caller must hold turn.
func (c *Collector) warnOfOldLines(records []zrelog.Record) {
	i := slices.IndexFunc(records, func(r zrelog.Record) bool { return r.Filing == zrelog.FileByArrival })
	if i < 0 {
		return
	}
	if _, ok := c.oldLines.Allow(struct{}{}, time.Now()); ok {
		c.cfg.Logger.Warn("some lines are older than the log keeps records: they keep their time, but searches find them "+
			"under the time of their arrival", "reporter", records[i].Name, "keep", c.cfg.Keep)
	}
}

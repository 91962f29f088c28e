package logcmd

import (
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
)

// groupUnlessDurable lets the collector commit lines in groups, unless the log promises to survive a power failure.
// That failure can also end the writers, which have the only other copy of a delayed line.
func groupUnlessDurable(sink collector.Resumer, log store.Store, isSynced bool) collector.Resumer {
	if _, isPostgres := log.(*postgres.Store); isPostgres || isSynced {
		return sink
	}
	return groupingSink{sink}
}

type groupingSink struct{ collector.Resumer }

// AllowsDelay implements logack.GroupingSink.
func (groupingSink) AllowsDelay() {}

package logcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/logack"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestADurableLogDelaysNoLine(t *testing.T) {
	for name, tt := range map[string]struct {
		log                   store.Store
		isSynced, allowsDelay bool
	}{
		"SQLite":             {log: new(sqlite.Store), allowsDelay: true},
		"SQLite with --sync": {log: new(sqlite.Store), isSynced: true},
		"PostgreSQL":         {log: new(postgres.Store)},
	} {
		_, allowsDelay := groupUnlessDurable(tt.log, tt.log, tt.isSynced).(logack.GroupingSink)
		check.Equal(t, name+" allows a delay", allowsDelay, tt.allowsDelay)
	}
}

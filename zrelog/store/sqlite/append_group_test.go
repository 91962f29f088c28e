package sqlite

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func TestAKeyMayBeInUseAnywhereInAGroup(t *testing.T) {
	t.Parallel()
	s := check.Must(Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), Options{}))
	defer s.Close()
	for taken := range groupSize {
		group := make([]zrelog.Record, groupSize)
		word := fmt.Sprint("group", taken)
		for i := range group {
			group[i] = zrelog.Record{Time: int64(taken+1)*1e9 + int64(i)*1e3, Level: zrelog.Info, Text: word, Attrs: map[string]any{"i": int64(i)}}
		}
		check.NoError(t, s.Append(t.Context(), []zrelog.Record{{Time: group[taken].Time, Level: zrelog.Info}}))
		clear(s.w.next) // as after a restart
		check.NoError(t, s.Append(t.Context(), group))
		found := check.Must(s.Query(t.Context(), store.Filter{Text: word})).Entries
		check.Equal(t, "matches", len(found), groupSize)
		for i := range found {
			check.Equal(t, "attributes", found[i].Attrs, group[found[i].Time%1e9/1e3].Attrs)
		}
	}
	var rows int
	check.NoError(t, s.read.QueryRow("SELECT count(*) FROM records").Scan(&rows))
	check.Equal(t, "rows", rows, groupSize*(groupSize+1))
}

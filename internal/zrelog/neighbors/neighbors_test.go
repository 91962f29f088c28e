package neighbors

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

type countingStore struct {
	store.Store

	queries int
}

func (s *countingStore) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	s.queries++
	return s.Store.Query(ctx, f)
}

// randomLog has two runs of one name, two nodes without a name, and records without a node.
func randomLog(t *testing.T) (*countingStore, []store.Entry) {
	s := check.Must(sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), sqlite.Options{}))
	t.Cleanup(func() { _ = s.Close() })
	rng := rand.New(rand.NewPCG(1, 2))
	records := make([]zrelog.Record, 400)
	for i := range records {
		node := rng.IntN(5)
		records[i] = zrelog.Record{
			Time: int64(i+1) * 1000, Seq: uint64(i), Node: zre.ID{byte(node)}, Name: []string{"old", "job", "job", "", ""}[node],
			Event: []zrelog.Event{zrelog.Text, zrelog.Text, zrelog.Join, zrelog.Status}[rng.IntN(4)],
		}
	}
	check.NoError(t, s.Append(t.Context(), records))
	return &countingStore{Store: s}, check.Must(s.Query(t.Context(), store.Filter{Oldest: true, Limit: len(records)})).Entries
}

func TestTheReaderAgreesWithAList(t *testing.T) {
	s, all := randomLog(t)
	for _, c := range []struct {
		count, every    int
		asked, included []zrelog.Event
	}{
		{1, 17, nil, WithoutStatus},
		{3, 29, nil, WithoutStatus},
		{2, 3, nil, WithoutStatus},
		{2, 1, nil, WithoutStatus},
		{2, 7, []zrelog.Event{zrelog.Text}, []zrelog.Event{zrelog.Text}},
		{2, 7, []zrelog.Event{zrelog.Join}, WithoutStatus},
		{2, 7, []zrelog.Event{zrelog.Status}, []zrelog.Event{zrelog.Text, zrelog.Join, zrelog.Status}},
	} {
		var got, want []uint64
		s.queries = 0
		r := NewReader(s, c.count, c.asked)
		for i := 0; i < len(all); i += c.every {
			match := &all[i]
			if c.asked != nil && match.Event != c.asked[0] {
				continue
			}
			for _, e := range check.Must(r.Around(t.Context(), match)) {
				got = append(got, e.Seq)
			}
			want = append(want, match.Seq)
			for _, step := range []int{-1, 1} {
				for k, left := i+step, c.count; k >= 0 && k < len(all) && left > 0; k += step {
					e := &all[k]
					if e.Name == match.Name && (e.Name != "" || e.Node == match.Node) && slices.Contains(c.included, e.Event) {
						want = append(want, e.Seq)
						left--
					}
				}
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		check.Equal(t, fmt.Sprint("the records for ", c), got, slices.Compact(want))
		if s.queries > len(all)/4 {
			t.Errorf("%v: %d queries", c, s.queries)
		}
	}
}

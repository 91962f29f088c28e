package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
	"github.com/zyremesh/go-zyre/zrelog/store/storetest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// server returns the database for the schemas of tests.
func server(t *testing.T) (dsn string) {
	t.Helper()
	dsn = os.Getenv("ZYRE_TEST_POSTGRES")
	if dsn == "" {
		t.Skip("needs a PostgreSQL server: make postgres starts one, $ZYRE_TEST_POSTGRES names another")
	}
	return dsn
}

var schemas atomic.Int64

// schema returns the name of a new schema, which is removed after the test.
func schema(t *testing.T, dsn string) string {
	t.Helper()
	name := fmt.Sprintf("zyre \"test\" %d %d", os.Getpid(), schemas.Add(1))
	t.Cleanup(func() { plain(t, dsn, "DROP SCHEMA IF EXISTS "+pgx.Identifier{name}.Sanitize()+" CASCADE") })
	return name
}

// plain runs SQL.
func plain(t *testing.T, dsn string, statements ...string) {
	t.Helper()
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)
	for _, s := range statements {
		if _, err := conn.Exec(ctx, s); err != nil {
			t.Errorf("%s: %v", s, err)
		}
	}
}

func open(t *testing.T, dsn string, o postgres.Options) *postgres.Store {
	t.Helper()
	s, err := postgres.Open(t.Context(), dsn, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestStore(t *testing.T) {
	dsn := server(t)
	storetest.Run(t, func(t *testing.T) store.Store { return open(t, dsn, postgres.Options{Schema: schema(t, dsn)}) })
}

func TestOpenRejectsADatabaseThatIsNotALog(t *testing.T) {
	dsn := server(t)
	none, other, newer := schema(t, dsn), schema(t, dsn), schema(t, dsn)
	plain(t, dsn, "CREATE SCHEMA "+pgx.Identifier{other}.Sanitize(), "CREATE TABLE "+pgx.Identifier{other, "recipes"}.Sanitize()+"(id int)")
	_ = open(t, dsn, postgres.Options{Schema: newer}).Close()
	plain(t, dsn, "UPDATE "+pgx.Identifier{newer, "version"}.Sanitize()+" SET version = 99")
	for _, c := range []struct {
		o    postgres.Options
		want error
	}{
		{postgres.Options{Schema: none, Existing: true}, store.ErrMissing},
		{postgres.Options{Schema: none, ReadOnly: true}, store.ErrMissing},
		{postgres.Options{Schema: other}, store.ErrForeign},
		{postgres.Options{Schema: newer}, store.ErrNewer},
		{postgres.Options{Schema: newer, ReadOnly: true}, store.ErrNewer},
	} {
		if _, err := postgres.Open(t.Context(), dsn, c.o); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v, want %v", c.o, err, c.want)
		}
	}
	if _, err := postgres.Open(t.Context(), dsn+" dbname=nobody_made_this", postgres.Options{}); !errors.Is(err, store.ErrMissing) {
		t.Errorf("a database that there is not: %v", err)
	}
}

func TestANumberIsFoundByItsValue(t *testing.T) {
	dsn := server(t)
	s := open(t, dsn, postgres.Options{Schema: schema(t, dsn)})
	if err := s.Append(t.Context(), []zrelog.Record{
		{Time: 1e18, Text: "paid", Attrs: map[string]any{"a": 1234567.5, "b": 19.9, "c": 2e6}},
		{Time: 1e18, Text: "19 2e 2345675e"},
	}); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{"a=1234567.5": 1, "19.90 paid": 1, "2000000": 1, "19.90 90": 0, "b=1234567.5": 0} {
		if page, err := s.Query(t.Context(), store.Filter{Text: text}); err != nil || len(page.Entries) != want {
			t.Errorf("%s finds %d records, want %d: %v", text, len(page.Entries), want, err)
		}
	}
}

func TestReaderCannotWrite(t *testing.T) {
	dsn := server(t)
	name := schema(t, dsn)
	w := open(t, dsn, postgres.Options{Schema: name})
	if err := w.Append(t.Context(), []zrelog.Record{{Time: 1e18, Text: "one"}}); err != nil {
		t.Fatal(err)
	}
	r := open(t, dsn, postgres.Options{Schema: name, ReadOnly: true})
	if st, err := r.Stats(t.Context()); err != nil || st.Records != 1 {
		t.Errorf("%+v, %v", st, err)
	}
	_, pruned := r.Prune(t.Context(), store.Retention{Bytes: 1})
	for _, err := range []error{r.Append(t.Context(), []zrelog.Record{{}}), pruned} {
		if !errors.Is(err, store.ErrReadOnly) {
			t.Error(err)
		}
	}
}

// TestCollectorsShareASchema makes two stores add the same new nodes at the same time.
func TestCollectorsShareASchema(t *testing.T) {
	dsn := server(t)
	o := postgres.Options{Schema: schema(t, dsn)}
	a, b := open(t, dsn, o), open(t, dsn, o)
	done := make(chan error)
	for _, s := range []*postgres.Store{a, b} {
		go func() {
			var errs []error
			for i := range 20 {
				var batch []zrelog.Record
				for k := range 20 {
					batch = append(batch, zrelog.Record{Time: 1e18, Node: [16]byte{byte(i), byte(k)}, Group: fmt.Sprint(i), Level: zrelog.Info})
				}
				errs = append(errs, s.Append(t.Context(), batch))
			}
			done <- errors.Join(errs...)
		}()
	}
	for range 2 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	if st, err := a.Stats(t.Context()); err != nil || st.Records != 800 || len(st.Nodes) != 400 {
		t.Errorf("%d records of %d nodes, %v", st.Records, len(st.Nodes), err)
	}
}

func TestUnreachableServer(t *testing.T) {
	_, err := postgres.Open(t.Context(), "host="+t.TempDir()+" user=zyre password=s3cret dbname=log", postgres.Options{})
	if err == nil || strings.Contains(err.Error(), "s3cret") || !strings.Contains(err.Error(), "postgres: ") {
		t.Errorf("%v", err)
	}
	if _, err = postgres.Open(t.Context(), "postgres://zyre:s3cret@host:port/log", postgres.Options{}); err == nil || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("%v", err)
	}
}

// TestPruningBesideACollector makes one store remove nodes whose numbers another has
// cached.
func TestPruningBesideACollector(t *testing.T) {
	dsn := server(t)
	o := postgres.Options{Schema: schema(t, dsn)}
	a, b := open(t, dsn, o), open(t, dsn, o)
	peer := func(n int) (id [16]byte) { return [16]byte{0xB0, byte(n >> 16), byte(n >> 8), byte(n)} }
	record := func(second, n int) zrelog.Record {
		return zrelog.Record{Time: 1e18 + int64(second)*1e9, Node: peer(n), Peer: peer(n + 1), Group: fmt.Sprint("G", n), Level: zrelog.Info}
	}
	if err := a.Append(t.Context(), []zrelog.Record{record(0, 0)}); err != nil {
		t.Fatal(err)
	}
	var crowd []zrelog.Record
	for n := range store.MaxIdle + 100 {
		crowd = append(crowd, record(0, 10+n))
	}
	if err := b.Append(t.Context(), crowd); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Prune(t.Context(), store.Retention{Before: time.Unix(1e9+1, 0)}); err != nil {
		t.Fatal(err)
	}
	if err := a.Append(t.Context(), []zrelog.Record{record(5, 0)}); err != nil {
		t.Fatal(err)
	}
	page, err := b.Query(t.Context(), store.Filter{Nodes: []zre.ID{peer(0)}, Peers: []zre.ID{peer(1)}, Groups: []string{"G0"}})
	if err != nil || len(page.Entries) != 1 {
		t.Errorf("found %+v, %v", page.Entries, err)
	}
}

// TestCollectorsPruneSideBySide makes two stores append and prune at the same time, and
// checks that no record loses its node or peer.
func TestCollectorsPruneSideBySide(t *testing.T) {
	dsn := server(t)
	o := postgres.Options{Schema: schema(t, dsn)}
	length := time.Second
	if s := os.Getenv("ZYRE_TEST_POSTGRES_FOR"); s != "" { // minutes, by hand
		var err error
		if length, err = time.ParseDuration(s); err != nil {
			t.Fatal(err)
		}
	}
	end := time.Now().Add(length)
	var work sync.WaitGroup
	for c := range 2 {
		s := open(t, dsn, o)
		work.Go(func() {
			for i := 0; i < 3 || time.Now().Before(end); i++ {
				var batch []zrelog.Record
				for k := range 500 {
					n := i*250 + k // half of them are seen again
					batch = append(batch, zrelog.Record{
						Time: 1e18 + int64(i)*1e9, Received: 1e18 + int64(i)*1e9, Node: [16]byte{1, byte(n >> 8), byte(n)}, Run: int64(c + 1), Seq: uint64(i + 1),
						Peer: [16]byte{2, byte(n >> 8), byte(n)}, Group: fmt.Sprint(n), Level: zrelog.Info, Event: zrelog.Enter,
					})
				}
				if err := s.Append(context.Background(), batch); err != nil {
					t.Error(err)
				}
				if _, err := s.Prune(context.Background(), store.Retention{Bytes: 4 << 20}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	work.Wait()
	s := open(t, dsn, o)
	n := int64(0)
	for e, err := range store.All(t.Context(), s, store.Filter{}) {
		if err != nil {
			t.Fatal(err)
		}
		if n++; e.Node[0] != 1 || e.Peer[0] != 2 || e.Node[1] != e.Peer[1] || e.Group == "" {
			t.Fatalf("a record without a node: %+v", e)
		}
	}
	if st, err := s.Stats(t.Context()); err != nil || st.Records != n || n == 0 {
		t.Errorf("%d records, %d are counted: %v", n, st.Records, err)
	}
	t.Logf("%d records are left", n)
}

func TestOldSchemaIsMigrated(t *testing.T) {
	dsn := server(t)
	o := postgres.Options{Schema: schema(t, dsn)}
	s := open(t, dsn, o)
	var records []zrelog.Record
	for i := range 100 {
		records = append(records, zrelog.Record{Time: 1e18 + int64(i)*3600e9, Received: 1e18 + int64(i)*3600e9, Node: [16]byte{1}, Seq: uint64(i + 1), Level: zrelog.Info})
	}
	if err := errors.Join(s.Append(t.Context(), records), s.Close()); err != nil {
		t.Fatal(err)
	}
	in := pgx.Identifier{o.Schema}.Sanitize()
	plain(t, dsn, "DROP TABLE "+in+".arrivals", "UPDATE "+in+".version SET version = 1") // as version 1 has it
	s = open(t, dsn, o)
	n, err := s.Prune(t.Context(), store.Retention{Keep: 10 * time.Hour, Now: time.Unix(1e9+100*3600, 0)})
	if err != nil || n != 90 {
		t.Errorf("removed %d records, want 90: %v", n, err)
	}
}

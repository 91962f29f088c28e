package collector

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestRecordsArriveInOrderAndOnce(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	var sink memory
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	a.Log(zrelog.Error, "early", map[string]any{"k": "v"})
	c := collect(t, cfg, Config{Sink: &sink})
	bob, b := node(t, cfg, "bob", zrelog.Options{})
	early := sink.text(t, alice, "early")
	if age := time.Now().UnixNano() - early.Received; !early.Replayed || early.Attrs["k"] != "v" || age < 0 || age > int64(time.Minute) || early.Name != "alice" {
		t.Errorf("the first is %+v", early)
	}
	const count = 3000
	for i := range count {
		a.Log(zrelog.Info, fmt.Sprint("a", i), nil)
		b.Log(zrelog.Info, fmt.Sprint("b", i), nil)
	}
	for _, n := range []*zyre.Node{alice, bob} {
		sink.text(t, n, fmt.Sprintf("%c%d", n.Name()[0], count-1))
		seqs := sink.numbers(n)
		for i, seq := range seqs {
			if seq != uint64(i+1) {
				t.Fatalf("record %d of %s has the number %d", i, n.Name(), seq)
			}
		}
	}
	// The collector's own events are stored too.
	sink.find(t, "what the collector sees", func(r *zrelog.Record) bool {
		return r.Node == c.Node().ID() && r.Event == zrelog.Enter && r.Peer == bob.ID() && r.Received > 0
	})
	stop(t, c)
	st := c.Stats()
	if st.Received < 2*count || st.Stored != uint64(len(sink.all())) || st.Gaps != 0 || st.Waiting != 0 || st.Reporters != 0 {
		t.Errorf("%+v", st)
	}
}

func TestSeveralCollectorsGetTheSameRecords(t *testing.T) {
	cfg := mesh(t)
	sinks := make([]memory, 3)
	for i := range sinks {
		cfg.Name = fmt.Sprint("collector", i)
		collect(t, cfg, Config{Sink: &sinks[i]})
	}
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	for i := range 100 {
		a.Log(zrelog.Info, fmt.Sprint(i), nil)
	}
	for i := range sinks {
		sinks[i].text(t, alice, "99")
		if seqs := sinks[i].numbers(alice); !slices.IsSorted(seqs) || len(seqs) < 100 || seqs[len(seqs)-1] != uint64(len(seqs)) {
			t.Errorf("collector %d has %v", i, seqs)
		}
		// Each collector reports its events to the others.
		sinks[i].find(t, "what another collector sees", func(r *zrelog.Record) bool {
			return r.Event == zrelog.Enter && r.Text == "alice" && r.Name == fmt.Sprint("collector", (i+1)%len(sinks))
		})
	}
}

// After a collector is killed, the next one stores no record twice, and gets those that
// the reporter still has.
func TestARestartedCollectorResumes(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	var sink memory
	alice, a := node(t, cfg, "alice", zrelog.Options{Records: 64})
	for round := range 4 {
		c := collect(t, cfg, Config{Sink: &sink})
		last := fmt.Sprint("round ", round)
		a.Log(zrelog.Info, last, nil)
		sink.text(t, alice, last)
		stop(t, c)
		for i := range 10 {
			a.Log(zrelog.Info, fmt.Sprint("meanwhile ", i), nil)
		}
	}
	seqs := sink.numbers(alice)
	for i, seq := range seqs {
		if seq != uint64(i+1) {
			t.Fatalf("stored are %v", seqs)
		}
	}
	// These are more than the reporter keeps, so the next collector reports a gap.
	for i := range 200 {
		a.Log(zrelog.Info, fmt.Sprint("storm ", i), nil)
	}
	c := collect(t, cfg, Config{Sink: &sink})
	sink.text(t, alice, "storm 199")
	gap := sink.find(t, "a gap", func(r *zrelog.Record) bool { return r.Event == zrelog.Gap })
	after := sink.find(t, "what follows it", func(r *zrelog.Record) bool { return r.Seq > uint64(len(seqs)) && r.Node == alice.ID() })
	missing := int64(after.Seq) - int64(len(seqs)) - 1
	if missing < 100 || gap.Node != alice.ID() || gap.Attrs[zrelog.AttrLost] != missing || gap.Attrs[zrelog.AttrFirst] != int64(len(seqs)+1) ||
		gap.Level != zrelog.Warning || gap.Text != fmt.Sprintf("%d records are missing", missing) {
		t.Errorf("%d are missing, the gap says %+v", missing, gap)
	}
	if st := c.Stats(); st.Gaps != 1 || st.Lost != uint64(missing) {
		t.Errorf("%+v", st)
	}
}

func TestAFailingSinkIsRetried(t *testing.T) {
	cfg := mesh(t)
	sink := memory{fail: errDisk}
	c := collect(t, cfg, Config{Sink: &sink, Batch: 7})
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	for i := range 50 {
		a.Log(zrelog.Info, fmt.Sprint(i), nil)
	}
	check.Eventually(t, "two failures", func() bool { return c.Stats().Failures >= 2 })
	if st := c.Stats(); st.Stored != 0 {
		t.Errorf("%+v", st)
	}
	sink.set(func(m *memory) { m.fail = nil })
	sink.text(t, alice, "49")
	if seqs := sink.numbers(alice); len(seqs) < 50 || seqs[len(seqs)-1] != uint64(len(seqs)) {
		t.Errorf("stored are %v", seqs)
	}
}

// A Sink that blocks delays neither the mesh nor Close.
func TestABlockedSink(t *testing.T) {
	long.Only(t)
	t.Parallel()
	cfg := mesh(t)
	block := make(chan struct{})
	sink := memory{block: block}
	c := collect(t, cfg, Config{Sink: &sink, Records: 100})
	alice, a := node(t, cfg, "alice", zrelog.Options{Records: 1024})
	filler := strings.Repeat("x", 20_000)
	check.Eventually(t, "records are dropped at the node", func() bool {
		a.Log(zrelog.Info, filler, nil)
		return a.Stats().Dropped > 0
	})
	waiting := c.Stats()
	if waiting.Waiting < 1 || waiting.Waiting > 2000 || waiting.WaitingBytes > DefaultBytes+1<<20 {
		t.Errorf("%+v", waiting)
	}
	if _, ok := alice.Peer(c.Node().ID()); !ok {
		t.Error("the collector is no longer there")
	}
	close(block)
	a.Log(zrelog.Info, "the last", nil)
	sink.text(t, alice, "the last")
	gap := sink.find(t, "a gap", func(r *zrelog.Record) bool { return r.Event == zrelog.Gap })
	sink.find(t, "a warning of the node", func(r *zrelog.Record) bool {
		return r.Level == zrelog.Warning && r.Peer == c.Node().ID() && r.Attrs[zrelog.AttrLost] != nil && r.Event == zrelog.Text
	})
	if lost := int64(a.Stats().Dropped); gap.Attrs[zrelog.AttrLost].(int64) > lost {
		t.Errorf("the gap is %+v, the node has dropped %d", gap, lost)
	}
}

func TestCloseDoesNotWaitForASinkForever(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	sink := memory{fail: errDisk}
	c := collect(t, cfg, Config{Sink: &sink, Records: 10})
	_, a := node(t, cfg, "alice", zrelog.Options{})
	for i := range 5000 {
		a.Log(zrelog.Info, fmt.Sprint(i), nil)
	}
	check.Eventually(t, "a reader waits", func() bool { return c.Stats().Waiting >= 10 })
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	if err := c.Close(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Close: %v", err)
	}
	sink.set(func(m *memory) { m.fail = nil })
	c.unstored.Store(false) // the Close of the cleanup checks it too
}

func TestInvalidCollectorConfigs(t *testing.T) {
	ctx := context.Background()
	if _, err := Start(ctx, Config{}); err == nil || !strings.Contains(err.Error(), "Config.Sink") {
		t.Errorf("without a Sink: %v", err)
	}
	if _, err := Start(ctx, Config{Sink: &memory{}, Advertise: "udp://x"}); err == nil || !strings.Contains(err.Error(), "Config.Advertise") {
		t.Errorf("with a bad endpoint: %v", err)
	}
	cfg := mesh(t)
	cfg.Name = strings.Repeat("x", 300)
	if _, err := Start(ctx, Config{Sink: &memory{}, Node: cfg}); err == nil {
		t.Error("with a bad node")
	}
	cfg = mesh(t)
	if _, err := Start(ctx, Config{Sink: &memory{}, Node: cfg, Listen: "1.2.3.4:0"}); err == nil {
		t.Error("at an address of another host")
	}
	cfg.Security = &zyre.Security{}
	if _, err := Start(ctx, Config{Sink: &memory{}, Node: cfg}); err == nil {
		t.Error("with a bad security")
	}
}

// In a secure mesh, records are encrypted, and a node can't report for another one.
func TestASecureMeshEncryptsReports(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	cfg.Security = &zyre.Security{Secret: "five random words or more"}
	var sink memory
	c := collect(t, cfg, Config{Sink: &sink})
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	a.Log(zrelog.Info, "secret", nil)
	sink.text(t, alice, "secret")
	outsider := cfg
	outsider.Security = &zyre.Security{Secret: "another one altogether"}
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	outsider.Security.Cert = cert
	mallory, m := node(t, outsider, "mallory", zrelog.Options{})
	m.Log(zrelog.Info, "false", nil)
	a.Log(zrelog.Info, "later", nil)
	sink.text(t, alice, "later")
	if st := c.Stats(); st.Reporters != 1 || len(sink.numbers(mallory)) > 0 {
		t.Errorf("%+v", st)
	}
}

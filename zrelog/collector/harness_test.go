package collector

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

// waitTimeout limits a wait that should end much sooner.
const waitTimeout = time.Minute

// memory is a Sink and Resumer in memory.
type memory struct {
	mu      sync.Mutex
	records []zrelog.Record
	fail    error         // what Append returns, if set
	block   chan struct{} // Append waits until it is closed; nil: it does not wait
	calls   int
}

func (m *memory) Append(ctx context.Context, records []zrelog.Record) error {
	m.mu.Lock()
	block := m.block
	m.calls++
	m.mu.Unlock()
	if block != nil {
		select {
		case <-block:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail != nil {
		return m.fail
	}
	m.records = append(m.records, records...)
	return nil
}

func (*memory) SpoolDelayed([]zrelog.Record) error { return nil }

func (m *memory) Last(_ context.Context, node zre.ID, run int64) (seq uint64, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.records {
		if r := &m.records[i]; r.Node == node && r.Run == run {
			seq = max(seq, r.Seq)
		}
	}
	return seq, nil
}

func (m *memory) all() []zrelog.Record {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.records)
}

func (m *memory) set(change func(*memory)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(m)
}

var errDisk = errors.New("disk full")

// mesh returns the configuration of nodes on loopback that discover only each other.
func mesh(t testing.TB) zyre.Config {
	t.Helper()
	c, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return zyre.Config{Interface: "lo", BeaconPort: c.LocalAddr().(*net.UDPAddr).Port}
}

// node starts a node with a reporter, and closes both with the test.
func node(t testing.TB, cfg zyre.Config, name string, o zrelog.Options) (*zyre.Node, *zrelog.Reporter) {
	t.Helper()
	cfg.Name = name
	n, err := zyre.Start(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	r := zrelog.Attach(n, o)
	t.Cleanup(func() {
		r.Close()
		_ = n.Close(context.Background())
	})
	return n, r
}

// collect starts a Collector, and closes it with the test.
func collect(t testing.TB, mesh zyre.Config, cfg Config) *Collector {
	t.Helper()
	cfg.Node = mesh
	if cfg.Node.Name == "" {
		cfg.Node.Name = "collector"
	}
	c, err := Start(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(t, c) })
	return c
}

func stop(t testing.TB, c *Collector) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := c.Close(ctx); err != nil {
		t.Error(err)
	}
}

// find waits until a record of node n satisfies want, and returns it.
func (m *memory) find(t testing.TB, what string, want func(*zrelog.Record) bool) (found zrelog.Record) {
	t.Helper()
	check.Eventually(t, what+" is collected", func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		i := slices.IndexFunc(m.records, func(r zrelog.Record) bool { return want(&r) })
		if i >= 0 {
			found = m.records[i]
		}
		return i >= 0
	})
	return found
}

func (m *memory) text(t testing.TB, n *zyre.Node, text string) zrelog.Record {
	t.Helper()
	return m.find(t, fmt.Sprintf("%q of %s", text, n.Name()), func(r *zrelog.Record) bool { return r.Node == n.ID() && r.Text == text })
}

// numbers returns the Seqs of a node's records, in order.
func (m *memory) numbers(n *zyre.Node) (seqs []uint64) {
	for _, r := range m.all() {
		if r.Node == n.ID() && r.Seq > 0 {
			seqs = append(seqs, r.Seq)
		}
	}
	return seqs
}

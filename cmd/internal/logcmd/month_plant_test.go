//go:build long

package logcmd

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// A plant makes the records of a mesh in which nodes come and go.
type plant struct {
	random  *rand.Rand
	now     time.Time
	running []*plantNode
	records []zrelog.Record
}

type plantNode struct {
	id     zre.ID
	name   string
	run    int64
	seq    uint64
	isMute bool          // it does not report
	ahead  time.Duration // how far its clock is ahead
	delay  time.Duration // how late its records arrive
}

func newPlant(seed uint64, start time.Time) *plant {
	return &plant{random: rand.New(rand.NewPCG(seed, 0)), now: start}
}

// start connects a node, which gets a new ID unless it has one.
func (p *plant) start(n plantNode) *plantNode {
	if n.id.IsZero() {
		binary.BigEndian.PutUint64(n.id[:], p.random.Uint64())
	}
	n.run = p.now.Add(n.ahead).UnixNano()
	n.seq = 0
	address := map[string]any{zrelog.AttrEndpoint: "tcp://10.0.0.7:41000"}
	for _, other := range p.running {
		p.report(other, zrelog.Record{Event: zrelog.Enter, Peer: n.id, Text: n.name, Attrs: address})
		p.report(&n, zrelog.Record{Event: zrelog.Enter, Peer: other.id, Text: other.name, Attrs: address})
		p.report(&n, zrelog.Record{Event: zrelog.Join, Peer: other.id, Text: other.name, Group: "plant"})
	}
	p.running = append(p.running, &n)
	return &n
}

func (p *plant) stop(n *plantNode, reason string) {
	p.running = slices.DeleteFunc(p.running, func(other *plantNode) bool { return other == n })
	for _, other := range p.running {
		p.report(other, zrelog.Record{Event: zrelog.Exit, Peer: n.id, Text: n.name, Attrs: map[string]any{zrelog.AttrReason: reason}})
	}
}

func (p *plant) reportStatus() {
	for _, n := range p.running {
		attrs := map[string]any{zrelog.AttrPeers: int64(len(p.running) - 1), zrelog.AttrSent: int64(n.seq), zrelog.AttrRTT: int64(200)}
		p.report(n, zrelog.Record{Event: zrelog.Status, Text: n.name, Attrs: attrs})
	}
}

func (p *plant) report(by *plantNode, r zrelog.Record) {
	if by.isMute {
		return
	}
	p.now = p.now.Add(time.Millisecond)
	by.seq++
	r.Time = p.now.Add(by.ahead).UnixNano()
	r.Received = p.now.Add(by.delay).UnixNano()
	r.Node = by.id
	r.Name = by.name
	r.Run = by.run
	r.Seq = by.seq
	r.Level = cmp.Or(r.Level, zrelog.Info)
	p.records = append(p.records, r)
}

// deliver stores the records in the order of their arrival, and returns them.
func (p *plant) deliver(t testing.TB, s store.Store, batch int) []zrelog.Record {
	records := p.records
	p.records = nil
	slices.SortStableFunc(records, func(a, b zrelog.Record) int { return cmp.Compare(a.Received, b.Received) })
	for part := range slices.Chunk(records, batch) {
		check.NoError(t, s.Append(t.Context(), part))
	}
	return records
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

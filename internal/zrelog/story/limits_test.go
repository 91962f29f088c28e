package story

import (
	"math"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestOnlyLogLinesKeepLongTexts(t *testing.T) {
	long := strings.Repeat("x", zrelog.MaxText)
	attrs := map[string]any{zrelog.AttrEndpoint: long, zrelog.AttrReason: long}
	for event, want := range map[zrelog.Event]int{zrelog.Enter: 2 * maxField, zrelog.Exit: 2 * maxField, zrelog.Text: len(long)} {
		c, _ := ChangeOf(&zrelog.Record{Event: event, Text: long, Attrs: attrs})
		if got := len(c.Text) + len(c.Endpoint) + len(c.Reason); got != want {
			t.Errorf("%v keeps %d bytes, want %d", event, got, want)
		}
	}
}

func TestAFloodOfStatusRecordsIsBounded(t *testing.T) {
	var s samples
	for range maxRTTs + 10 {
		s.add(begin, new(Change), &Change{RTT: 5})
	}
	if len(s.rtts) != maxRTTs || s.list[0].RTT != 5 {
		t.Errorf("%d round trips are kept, with a median of %d", len(s.rtts), s.list[0].RTT)
	}
}

func TestHugeLostCountsDoNotOverflow(t *testing.T) {
	var s samples
	s.lose(begin, math.MaxInt64)
	s.lose(begin, math.MaxInt64)
	if lost := s.list[0].Lost; lost != 2*math.MaxInt32 {
		t.Errorf("the sum is %d", lost)
	}
}

func TestIsolatedNodesCostQuadraticWork(t *testing.T) {
	const count = 200
	var nodes []*node
	for range count {
		nodes = append(nodes, new(node))
	}
	comparisons := 0
	parts := partitionsOf(nodes, func(a, b *node) bool {
		comparisons++
		return a != b
	})
	if len(parts) != count || comparisons > 2*count*count {
		t.Errorf("%d partitions after %d comparisons", len(parts), comparisons)
	}
}

func TestChangesPayForJudging(t *testing.T) {
	const nodes, changes = 100, 400
	s := New()
	for n := range nodes {
		s.Add(&Change{At: begin, Node: id(n), Event: zrelog.Status})
	}
	s.debt = maxDebt
	judgements := 0
	for i := range int64(changes) {
		before := s.judged
		s.Add(&Change{At: begin + (i+1)*judgeEvery, Node: id(0), Peer: id(1), Event: zrelog.Enter})
		if s.judged != before {
			judgements++
		}
	}
	if want := changes * pairsPerChange / (nodes * nodes); judgements < want || judgements > want+1 {
		t.Errorf("%d judgements, want %d", judgements, want)
	}
	s.Settle(s.now)
	if s.dirty {
		t.Error("Settle has left states out of date")
	}
}

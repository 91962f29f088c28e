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

package collector

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// silentResumer stores records, but never says which one is the last.
type silentResumer struct {
	memory
	asked func()
}

func (s *silentResumer) Last(ctx context.Context, _ zre.ID, _ int64) (uint64, error) {
	s.asked()
	<-ctx.Done()
	return 0, ctx.Err()
}

func TestCloseDuringASinkQuery(t *testing.T) {
	asked, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	var log strings.Builder
	c, err := Start(t.Context(), Config{Node: mesh(t), Sink: &silentResumer{asked: cancel}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	dial(t, c, link.Config{}).send(line(stranger, 1, 1, "dropped"))
	<-asked.Done()
	if err := c.Close(asked); !errors.Is(err, context.Canceled) || strings.Contains(log.String(), "twice") {
		t.Errorf("got %v, and the log %q", err, log.String())
	}
}

func TestJumpsInTheSequenceCannotOverflowTheLostCount(t *testing.T) {
	t.Parallel()
	var sink memory
	c := collect(t, mesh(t), Config{Sink: &sink})
	dial(t, c, link.Config{}).send(line(stranger, 1, 1, "first"), line(stranger, 1, 1<<63, "middle"), line(stranger, 1, math.MaxUint64, "last"))
	sink.find(t, "the last record", func(r *zrelog.Record) bool { return r.Text == "last" })
	var lost int64
	for _, r := range sink.all() {
		if r.Event == zrelog.Gap {
			lost += r.Attrs[zrelog.AttrLost].(int64)
		}
	}
	if counted := c.Stats().Lost; lost != 2*maxGap || counted != 2*maxGap {
		t.Errorf("the gaps add up to %d, and Stats counts %d, want two gaps of %d", lost, counted, maxGap)
	}
}

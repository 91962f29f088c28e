//go:build long

package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
)

// meshLog checks that each line of a member that still runs is stored once. The first host runs
// the collector, and meshLog is its store.
type meshLog struct {
	logged map[*member]int

	mu     sync.Mutex
	stored map[string]int    // by text
	last   map[string]uint64 // by node and run
}

const collectorName = "collector"

func newMeshLog() layer {
	return &meshLog{logged: map[*member]int{}, stored: map[string]int{}, last: map[string]uint64{}}
}

func (l *meshLog) start(m *member) error {
	if m.host == 0 {
		cfg := collector.Config{Sink: l, Node: zyre.Config{Name: collectorName}, Logger: m.log}
		if m.config != nil {
			m.config(len(m.members), &cfg.Node)
		}
		c, err := collector.Start(m.ctx, cfg)
		if err != nil {
			return err
		}
		m.atEnd(c.Close)
	}
	reporter := zrelog.Attach(m.node, zrelog.Options{Logger: m.log})
	m.atEnd(func(context.Context) error {
		reporter.Close()
		return nil
	})
	m.every(2, func(_ *rand.Rand, n int) {
		reporter.Log(zrelog.Info, fmt.Sprint(m.run, "/", n), nil)
		m.note(func() { l.logged[m] = n })
	})
	return nil
}

func (l *meshLog) Append(_ context.Context, records []zrelog.Record) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range records {
		l.stored[r.Text]++
		run := fmt.Sprint(r.Node, r.Run)
		l.last[run] = max(l.last[run], r.Seq)
	}
	return nil
}

func (*meshLog) SpoolDelayed([]zrelog.Record) error { return nil }

func (l *meshLog) Last(_ context.Context, node zyre.ID, run int64) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last[fmt.Sprint(node, run)], nil
}

func (l *meshLog) unsettled(w *world) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range w.members {
		for n := range l.logged[m] {
			if text := fmt.Sprint(m.run, "/", n+1); l.stored[text] != 1 {
				return fmt.Errorf("the line %s is stored %d times", text, l.stored[text])
			}
		}
	}
	return nil
}

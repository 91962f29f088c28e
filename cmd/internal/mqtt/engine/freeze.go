package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// While a bridge is frozen, the broker queues its imports, and another bridge may import the same
// messages. A bridge that wakes therefore holds its imports back until it knows whether that has happened.
// Otherwise, old commands would run again after newer ones.

const (
	// minFreeze is the shortest gap between two inputs that counts as a freeze.
	minFreeze = 5 * time.Second
	// wakeTime is how long the backlog and the exits of expired peers take to arrive after a freeze.
	wakeTime = 2 * time.Second

	reasonTakenOver = "this bridge was frozen, and another one was responsible for them"
)

type freeze struct {
	runningAt mono.Time
	holdUntil mono.Time // zero unless imports are held back
	others    []*bridge // the bridges of this broker whose session ended while imports were held back
}

func (f *freeze) isHolding() bool { return f.holdUntil != 0 }

// Running records that the process is running. The driver calls it before every input.
func (e *Engine) Running(now mono.Time) {
	f := &e.freeze
	switch {
	case now.Sub(f.runningAt) > minFreeze:
		f.holdUntil = now.Add(wakeTime)
	case f.isHolding() && now >= f.holdUntil:
		e.dropTakenOver()
		*f = freeze{}
	}
	f.runningAt = now
}

// dropTakenOver drops the imports that another bridge was responsible for. Values stay, because they end with the
// current one anyway.
func (e *Engine) dropTakenOver() {
	e.imports.keep(func(m queued) bool {
		imports := func(b *bridge) bool { return matchesAny(b.Import, m.Topic) }
		isTakenOver := !m.IsValue && slices.ContainsFunc(e.freeze.others, imports)
		if isTakenOver {
			e.Drop(Import, m.Topic, reasonTakenOver, 1)
		}
		return !isTakenOver
	})
}

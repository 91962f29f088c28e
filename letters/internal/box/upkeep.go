package box

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	// lookEvery is the time between two looks at the file and the wall clock.
	lookEvery = time.Second
	// tidyEvery is the time between two searches for letters to forget.
	tidyEvery = time.Hour
	// keepTime is how long a settled letter stays in the file.
	keepTime = 30 * day
	// Promptly is the wait up to which the file need not record when a letter was settled.
	Promptly = time.Minute
	// maxStep is the largest step of the wall clock that counts as time that has passed.
	maxStep = 5 * time.Second
	// misdated is how long a letter may be overdue before that counts as a sign of a wrong
	// clock. A closed box cannot tell a jump of the clock from time that has passed.
	misdated = 180 * day
	// ExpireAtOnce bounds the letters that expire in one transaction.
	ExpireAtOnce = 10_000
)

// A View is what the driver reads at each look. It reads the wall clock last.
type View struct {
	Newest  int64  // the highest number of a letter
	Added   int64  // changes when another program adds a letter
	Cancels int64  // changes when another program cancels a letter
	Due     Millis // when the next letter expires
	Wall    Millis
}

// A Chore is one transaction of upkeep, with the steps in the order of the fields. The search
// for chains follows it, also if it has failed.
type Chore struct {
	Wall     Millis
	Receipts []Receipt
	Names    []Name

	// Jump is how far the wall clock has jumped. The times of the letters up to Known move with
	// it, but not past Wall. Later letters are new, and count as posted at Wall.
	Jump  Millis
	Known int64

	// Letters that are overdue by more than Misdated count as posted at Wall. With Expire that
	// applies to those that wait, and then others that are due expire. With Tidy it applies to
	// all, and to those as far in the future. Then letters settled before Forget are deleted.
	Misdated Millis
	Expire   bool
	Tidy     bool
	Forget   Millis

	ForgetLanes int // number of lanes to delete, the longest unused first

	Scan  bool  // find the chains that have a waiting letter whose number is above After
	After int64 // zero if letters may also have ended without the engine's knowledge
}

// Writes reports whether the chore needs a transaction.
func (c *Chore) Writes() bool {
	return len(c.Receipts) > 0 || len(c.Names) > 0 || c.Jump != 0 || c.Expire || c.Tidy || c.ForgetLanes > 0
}

// Done is the result of a chore.
type Done struct {
	Written bool  // the transaction is on disk, or there was none
	Newest  int64 // the highest number of a letter in a transaction with a Jump
	Expired int
	Scanned bool
	Chains  []string // those that the search has found
}

// upkeep is the state of the looks at the file.
type upkeep struct {
	busy     bool // a look or its chore is under way
	nextLook mono.Time
	nextTidy mono.Time
	offset   Millis // the wall clock at time zero, as the times in the file have it
	known    int64  // letters up to this number have times that fit offset
	seen     View   // the view at the last successful search
	scanAll  bool

	view View      // the view of the chore under way
	at   mono.Time // when view was taken
}

func millis(t mono.Time) Millis { return time.Duration(t).Milliseconds() }

func isJump(step Millis) bool { return max(step, -step) > maxStep.Milliseconds() }

// wall returns the time on the scale of the file.
func (u *upkeep) wall(now mono.Time) Millis { return u.offset + millis(now) }

// checkClock has a chore follow a jump of the wall clock.
func (u *upkeep) checkClock(now mono.Time, c *Chore) {
	if step := c.Wall - u.wall(now); isJump(step) {
		c.Jump = step
		c.Known = u.known
	}
}

func (e *Engine) startLook(now mono.Time) {
	u := &e.upkeep
	if !u.busy && now >= u.nextLook {
		u.busy = true
		u.nextLook = now.Add(lookEvery)
		e.fx.Look = true
	}
}

// LookFailed reports that the file could not be read.
func (e *Engine) LookFailed() { e.upkeep.busy = false }

// Looked reports a view of the file.
func (e *Engine) Looked(now mono.Time, v View) {
	if e.closed {
		return
	}
	u := &e.upkeep
	u.view = v
	u.at = now
	c := &Chore{
		Wall:        v.Wall,
		Receipts:    e.receipts.pending(),
		Names:       e.pendingNames(now),
		Misdated:    misdated.Milliseconds(),
		Expire:      v.Due <= v.Wall,
		Tidy:        now >= u.nextTidy,
		Forget:      v.Wall - (keepTime + Promptly).Milliseconds(),
		ForgetLanes: e.receipts.surplus(),
	}
	u.checkClock(now, c)
	switch {
	case u.scanAll || v.Cancels != u.seen.Cancels:
		c.Scan = true
	case v.Added != u.seen.Added:
		c.Scan = true
		c.After = u.seen.Newest
	}
	u.scanAll = false
	e.saveAgain()
	if !c.Writes() && !c.Scan {
		e.Did(now, c, Done{Written: true})
		return
	}
	e.fx.Chore = c
}

// Did reports the result of a chore. What has failed is part of the next one.
func (e *Engine) Did(now mono.Time, c *Chore, d Done) {
	u := &e.upkeep
	u.busy = false
	if d.Written {
		u.offset = c.Wall - millis(u.at)
		u.known = max(u.view.Newest, d.Newest)
		if c.Tidy {
			u.nextTidy = now.Add(tidyEvery)
		}
		if d.Expired == ExpireAtOnce {
			u.nextLook = now
		}
		e.receipts.written(c)
		e.names.written(c.Names)
	}
	if c.Scan {
		e.scanned(c, d)
	}
}

func (e *Engine) scanned(c *Chore, d Done) {
	u := &e.upkeep
	if !d.Scanned {
		u.scanAll = true
		return
	}
	u.seen = u.view
	if c.After > 0 {
		for _, chain := range d.Chains {
			e.Posted(chain)
		}
		return
	}
	all := slices.Clone(d.Chains)
	for chain := range e.outbox.chains { // in any order
		all = append(all, chain)
	}
	slices.Sort(all)
	for _, chain := range slices.Compact(all) {
		e.Changed(chain)
	}
}

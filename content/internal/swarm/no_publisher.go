package swarm

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Patience is the idle timeout of a Fetch that has no publisher.
const Patience = 30 * time.Second

// Lonely is the timeout of a Fetch that has no source at all. It gives other receivers time to
// connect.
const Lonely = 5 * time.Second

// maxExtraSources is the largest number of extra sources for a late piece when there is no
// publisher.
const maxExtraSources = 8

// refusal is a piece that a source does not have and does not expect.
type refusal struct{ source, piece int }

// Alone reports whether no publisher is left. The file can still arrive if the other
// receivers have all of its pieces.
func (f *Fetch) Alone() bool {
	return !slices.ContainsFunc(f.sources, func(s source) bool { return s.publishes && s.state != lost })
}

// Stuck reports whether the download has timed out and should be abandoned.
func (f *Fetch) Stuck(now mono.Time) bool {
	idleTimeout := Patience
	if !slices.ContainsFunc(f.sources, func(s source) bool { return s.state != lost }) {
		idleTimeout = Lonely
	}
	return f.Alone() && now >= f.progressAt.Add(idleTimeout)
}

// queryHolders asks every source which pieces it has, and adds the other known receivers.
func (f *Fetch) queryHolders(now mono.Time, fx *Effects) {
	f.Meet(now, f.peers, fx)
	f.peers = nil
	for i := range f.sources {
		if f.sources[i].state == up {
			fx.Looks = append(fx.Looks, i)
		}
	}
}

// redialHolders gives each lost holder another try, because it may now have the only copy of a piece.
func (f *Fetch) redialHolders(fx *Effects) {
	for i := range len(f.sources) {
		if s := &f.sources[i]; s.state == lost && !s.publishes && f.latestSource(s.Holder) == i {
			f.dial(s.Holder, fx)
		}
	}
}

// Peers adds other receivers of the file. They are used when there is no publisher.
func (f *Fetch) Peers(now mono.Time, holders []Holder, fx *Effects) {
	if f.Alone() {
		f.Meet(now, holders, fx)
	} else if len(f.peers) < maxKnown {
		f.peers = append(f.peers, holders...)
	}
}

// maxKnown limits Fetch.peers, although the last message may exceed it.
const maxKnown = 256

// Meet adds peers that have requested pieces from this one. Call it when no publisher is left,
// because they may have the missing pieces.
func (f *Fetch) Meet(now mono.Time, holders []Holder, fx *Effects) {
	for _, h := range holders {
		f.addHolder(h, fx)
	}
}

// Has reports which pieces a source has.
func (f *Fetch) Has(now mono.Time, i int, pieces Set, fx *Effects) {
	s := &f.sources[i]
	if s.state != up || !f.Alone() {
		return
	}
	for _, p := range f.order {
		if state := &f.pieces[p]; !state.present && pieces.Has(p) && !slices.Contains(state.holders, i) {
			state.holders = append(state.holders, i)
			s.todo.push(p)
			if state.namedAt == 0 {
				state.namedAt = now
			}
		}
	}
	f.requestMore(now, fx)
}

// Lacks reports that a source does not have a requested piece and does not expect it,
// because it has no publisher.
func (f *Fetch) Lacks(now mono.Time, i, p int, fx *Effects) {
	if !f.answered(now, i, p) {
		return
	}
	state := &f.pieces[p]
	state.holders = slices.DeleteFunc(state.holders, func(at int) bool { return at == i })
	f.refused = append(f.refused, refusal{i, p})
	f.requestMore(now, fx)
}

// retryRefused requests refused pieces from other sources. Lacks does not do this immediately,
// because the source that lost its publisher may just be the first to notice.
func (f *Fetch) retryRefused(now mono.Time, fx *Effects) {
	if f.Alone() {
		f.queryHolders(now, fx)
	}
	for _, r := range f.refused {
		for to := range f.sources {
			if l := (Loss{to, f.sources[r.source].Holder}); f.sources[to].publishes && f.sources[to].state == up && !slices.Contains(fx.Losses, l) {
				fx.Losses = append(fx.Losses, l)
			}
		}
		f.queue(r.piece)
	}
	f.refused = f.refused[:0]
}

// Set is a set of pieces, with a bit for each. The lowest bit of byte 0 is piece 0.
type Set []byte

// SetOf returns the set of pieces i for which present[i] is true.
func SetOf(present []bool) Set {
	s := make(Set, (len(present)+7)/8)
	for i, yes := range present {
		if yes {
			s[i/8] |= 1 << (i % 8)
		}
	}
	return s
}

// Has reports whether a piece is in the set.
func (s Set) Has(piece int) bool { return piece/8 < len(s) && s[piece/8]&(1<<(piece%8)) != 0 }

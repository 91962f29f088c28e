package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	gapTime   = 10 * time.Second // shouts wait for the next of the missing ones before them
	firstTime = 3 * time.Second  // the same for a run that is new to this bridge
	askTime   = 5 * time.Second  // between two questions about gaps
	idleTime  = 10 * time.Minute // after which a run is forgotten
	askMargin = 10 * time.Second // a dead link is noticed late
	maxRuns   = 4096
	maxAhead  = 65536 // shouts of a run that wait for a missing one
)

// run is what came of one bridge and group.
type run struct {
	next  uint64 // everything before it has come; 0: nothing has
	ahead map[uint64]Shout
	gap   mono.Time // since when the next one is missing
	used  mono.Time
}

// runs remembers numbers, so that nothing is taken twice.
type runs struct {
	all      map[string]*run // by site and id
	catching mono.Time       // until then, unknown runs may have begun while this bridge was away
	asked    mono.Time
}

func newRuns() runs { return runs{all: map[string]*run{}, catching: -1, asked: -mono.Time(askTime)} }

func runKey(site, id string) string { return site + "." + id }

func (r *runs) has(s *Shout) bool {
	run := r.all[runKey(Encode(s.Site), s.Run)]
	return run != nil && s.Number < run.next
}

func (r *runs) add(now mono.Time, site, id string) *run {
	added := &run{ahead: map[uint64]Shout{}, gap: now, used: now}
	r.all[runKey(Encode(site), id)] = added
	return added
}

// receive returns the shouts that are complete up to their number, and whether some are
// missing.
func (r *runs) receive(now, serverTime mono.Time, s Shout) (ready []Shout, gap bool) {
	key := runKey(Encode(s.Site), s.Run)
	known := r.all[key]
	catching := serverTime < r.catching
	if known == nil {
		if s.again && !catching || len(r.all) >= maxRuns {
			return nil, false
		}
		known = r.add(now, s.Site, s.Run)
		if !catching || s.Number == 1 {
			known.next = s.Number
		}
	}
	known.used = now
	if known.next == 0 && s.again {
		known.next = s.Number // answers come in order
	}
	if known.next == 0 {
		known.ahead[s.Number] = s
		return nil, false
	}
	if s.Number < known.next || len(known.ahead) >= maxAhead {
		return nil, false
	}
	if s.Number > known.next {
		if len(known.ahead) == 0 {
			known.gap = now
		}
		known.ahead[s.Number] = s
		return nil, true
	}
	known.next++
	known.gap = now
	if s.again {
		r.asked = now // the answer is still arriving
	}
	return known.follow([]Shout{s}), false
}

// follow appends what waited for the last one.
func (r *run) follow(ready []Shout) []Shout {
	for len(r.ahead) > 0 {
		s, ok := r.ahead[r.next]
		if !ok {
			break
		}
		delete(r.ahead, r.next)
		ready = append(ready, s)
		r.next++
	}
	return ready
}

// overdue gives up what is missing for too long, and returns what waited for it.
func (r *runs) overdue(now, serverTime mono.Time) (ready []Shout) {
	for _, key := range r.sorted() {
		run := r.all[key]
		if serverTime.Sub(run.used) > idleTime {
			delete(r.all, key)
		}
		wait := gapTime
		if run.next == 0 {
			wait = firstTime
		}
		if len(run.ahead) == 0 || serverTime.Sub(run.gap) < wait {
			continue
		}
		first := uint64(0)
		for n := range run.ahead { // in any order
			if n < run.next {
				delete(run.ahead, n)
			} else if first == 0 || n < first {
				first = n
			}
		}
		if first == 0 {
			continue
		}
		run.next, run.gap = first, now
		ready = run.follow(ready)
	}
	return ready
}

func (r *runs) sorted() []string {
	keys := make([]string, 0, len(r.all))
	for key := range r.all { // in any order
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// Ask is a question for what a site has missed.
type Ask struct {
	Ago  time.Duration     // since when
	Have map[string]uint64 // by site, a dot and run: up to which number nothing is missing
}

// ask asks for what this bridge has missed, once it has caught up. For gaps it does not ask
// too often.
func (e *Engine) ask(now mono.Time) {
	since := e.gap
	if e.missed != mono.Never {
		since = e.missed
		e.runs.catching = now.Add(gapTime)
		e.since = now // what is held may have been handled: the answer tells
	}
	if since == mono.Never || e.behind || e.missed == mono.Never && !e.reached(now, e.runs.asked.Add(askTime)) {
		return
	}
	e.missed, e.gap, e.runs.asked = mono.Never, mono.Never, now
	a := &Ask{Ago: now.Sub(since) + askMargin, Have: map[string]uint64{}}
	for key, run := range e.runs.all { // in any order
		if now.Sub(run.used) < 2*keepTime {
			a.Have[key] = max(run.next, 1) - 1
		}
	}
	e.fx.Ask = a
}

// Asked answers the question of a bridge.
func (e *Engine) Asked(now mono.Time, site string, a Ask) {
	for _, s := range e.kept.since(now, a.Ago) {
		if s.Number > a.Have[runKey(Encode(s.Site), s.Run)] {
			e.fx.Again = append(e.fx.Again, Again{site, s})
			e.published = now
		}
	}
}

// kept has the latest shouts of this site that reached the server.
type kept struct {
	all   []keptShout
	bytes int
}

type keptShout struct {
	at mono.Time
	Shout
}

// add keeps a shout, unless another bridge has kept it already.
func (k *kept) add(now mono.Time, s *Shout) {
	if s.again {
		return
	}
	k.all = append(k.all, keptShout{now, *s})
	k.bytes += s.size()
	k.expire(now)
}

func (k *kept) expire(now mono.Time) {
	for len(k.all) > 0 && (k.bytes > keepBytes || now.Sub(k.all[0].at) > keepTime) {
		k.bytes -= k.all[0].size()
		k.all[0] = keptShout{}
		k.all = k.all[1:]
	}
}

func (k *kept) since(now mono.Time, ago time.Duration) []Shout {
	var all []Shout
	for _, s := range k.all {
		if now.Sub(s.at) <= ago {
			all = append(all, s.Shout)
		}
	}
	return all
}

// sent reports whether this run sent the same shortly before.
func (k *kept) sent(now mono.Time, run, key string) bool {
	for i := len(k.all) - 1; i >= 0 && now.Sub(k.all[i].at) < stuckTime; i-- {
		if s := &k.all[i].Shout; s.Run == run && strings.HasPrefix(key, string(s.Peer[:])) && contentKey(s) == key {
			return true
		}
	}
	return false
}

package story

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// maxFacts limits the runs, connections and group memberships in a Replays.
const maxFacts = 100_000

// Replays remembers the connections and groups in the records that nodes have sent again, and that the collector has
// discarded as duplicates. A rotated log has no other source for them. It is safe for concurrent use.
type Replays struct {
	mu   sync.Mutex
	runs map[runID]*replay
	size int // see maxFacts
}

type runID struct {
	node zre.ID
	run  int64
}

// A replay summarizes consecutive records of one run.
type replay struct {
	skipped uint64 // the Seq before the first of them
	last    uint64 // the Seq of the last of them
	facts   map[factKey]*fact
}

// A factKey is a peer of the reporter, or one of its own groups.
type factKey struct {
	peer  zre.ID
	group string
}

// A fact is an Enter or a Join that was true between two records.
type fact struct {
	Change
	from, until uint64 // their Seqs; until is 0 while it lasts
}

// AddDuplicate notes a record that the collector has discarded.
func (p *Replays) AddDuplicate(r *zrelog.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	id := runID{r.Node, r.Run}
	run := p.runs[id]
	if run == nil {
		if p.size >= maxFacts {
			return
		}
		if p.runs == nil {
			p.runs = map[runID]*replay{}
		}
		run = &replay{facts: map[factKey]*fact{}}
		p.runs[id] = run
		p.size++
	}
	if r.Seq <= run.last {
		return
	}
	if r.Seq > run.last+1 { // The missing records may have ended any of them.
		p.size -= len(run.facts)
		clear(run.facts)
		run.skipped = r.Seq - 1
	}
	run.advance(r)
	key := keyOf(r)
	old := run.facts[key]
	switch {
	case r.Event == zrelog.Enter, r.Event == zrelog.Join && r.Peer.IsZero():
		if old == nil && p.size >= maxFacts {
			return
		}
		if old == nil {
			p.size++
		}
		c, _ := ChangeOf(r)
		run.facts[key] = &fact{Change: c, from: r.Seq}
	case old == nil:
	case r.Event == zrelog.Heard:
		old.from = r.Seq
		old.until = 0
	case r.Event == zrelog.Exit && !old.Collector: // Every short command would leave one behind.
		delete(run.facts, key)
		p.size--
	}
}

// AddStored notes new records, which may end what the duplicates have shown.
func (p *Replays) AddStored(records []zrelog.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range records {
		r := &records[i]
		if run := p.runs[runID{r.Node, r.Run}]; run != nil && r.Seq == run.last+1 {
			run.advance(r)
		}
	}
}

func keyOf(r *zrelog.Record) factKey { return factKey{r.Peer, r.Group} }

// advance makes r the last record, and ends the fact that it contradicts.
func (run *replay) advance(r *zrelog.Record) {
	run.last = r.Seq
	if r.Event != zrelog.Exit && r.Event != zrelog.Silent && r.Event != zrelog.Leave {
		return
	}
	if f := run.facts[keyOf(r)]; f != nil {
		f.until = cmp.Or(f.until, r.Seq)
	}
}

// before returns the Enters and Joins of the reporter of c that were still true just before c. isPartial is true
// if the reporter had dropped older ones from its buffer. p may be nil.
func (p *Replays) before(c *Change) (changes []Change, isPartial bool) {
	if p == nil {
		return nil, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.runs[runID{c.Node, c.Run}]
	if run == nil || c.seq > run.last+1 {
		return nil, false
	}
	for _, f := range slices.SortedFunc(maps.Values(run.facts), func(a, b *fact) int { return cmp.Compare(a.from, b.from) }) {
		hasEnded := f.until != 0 && f.until < c.seq
		if f.from < c.seq && !hasEnded {
			changes = append(changes, f.Change)
		}
	}
	return changes, run.skipped > 0 && c.seq > run.skipped
}

// UseReplays makes the Story take from p the connections and groups that began before its first changes.
func (s *Story) UseReplays(p *Replays) { s.replays = p }

// recall adds the peers and groups that n had just before c, unless the Story knows better. They are not news, and
// not signs of life.
func (s *Story) recall(n *node, c *Change) {
	changes, isPartial := s.replays.before(c)
	n.partial = n.partial || isPartial // until its next Status
	n.hasRecalled = len(changes) > 0
	for _, earlier := range changes {
		if earlier.Event == zrelog.Join {
			n.join(earlier.Group)
			continue
		}
		if _, met := n.sees[s.nodes[earlier.Peer]]; met || s.staysRetired(earlier.Peer, 0) {
			continue
		}
		peer := s.node(earlier.Peer)
		if peer == nil {
			continue
		}
		n.describe(peer, &earlier)
		n.sees[peer] = view{state: Connected, at: s.timeOf(c), began: s.timeOf(c)}
		n.predatesLog = n.predatesLog || n.known == 0
		peer.predatesLog = peer.predatesLog || peer.known == 0
		s.dirty = true
	}
}

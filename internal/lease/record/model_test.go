package record

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// A model has terms that compare and set one number, over a network that delays, repeats and loses messages.
type model struct {
	enginetest.Agenda
	rules
	rng     *rand.Rand
	ids     []zre.ID
	copies  map[zre.ID]*Copy
	boots   map[zre.ID]int // a request does not reach a later run of its voter
	terms   []*term
	epoch   uint64
	clock   int64
	history []porcupine.Operation
	waits   int     // how often a term has found the record lost
	backup  *Change // the newest copy that any voter has had
}

type rules struct {
	voters      int
	termsExpire bool // a term stops before the next begins, and voters may lose their disks
	losesQuorum bool // they may lose any number of disks, and an operator restores the record after a while
	hasNoFence  bool
}

type term struct {
	*Holder
	isOver  bool
	pending []*porcupine.Operation // by the number of the transaction, from 1
}

type swap struct{ old, next int64 }

var register = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, _ any) (bool, any) { return state == input.(swap).old, input.(swap).next },
}

// play reports whether the history of a seed is linearizable, how many transactions were confirmed, and how often
// the record was found lost.
func play(r rules, seed uint64) (isLinearizable bool, confirmed, waits int) {
	m := &model{rules: r, rng: rand.New(rand.NewPCG(seed, 0)), copies: map[zre.ID]*Copy{}, boots: map[zre.ID]int{}, backup: new(Change)}
	for i := range r.voters {
		m.ids = append(m.ids, zre.ID{byte(i + 1)})
		m.copies[m.ids[i]] = new(Copy)
	}
	for range 150 {
		m.After(m.upTo(time.Minute), m.transact)
	}
	for range 10 {
		m.After(m.upTo(time.Minute), m.begin)
		m.After(m.upTo(time.Minute), m.loseDisk)
	}
	for m.begin(); m.Step(mono.Time(70 * time.Second)); {
	}
	confirmed = len(m.history)
	// Each number is written once, so the writes in doubt that matter are those from which a confirmed transaction descends.
	inDoubt := map[int64]*porcupine.Operation{}
	for _, t := range m.terms {
		for _, op := range t.pending[t.confirmed:] {
			if s := op.Input.(swap); s.next != s.old {
				inDoubt[s.next] = op
			}
		}
	}
	for i := 0; i < len(m.history); i++ {
		if old := m.history[i].Input.(swap).old; inDoubt[old] != nil {
			m.history = append(m.history, *inDoubt[old])
			delete(inDoubt, old)
		}
	}
	return porcupine.CheckOperations(register, m.history), confirmed, m.waits
}

func (m *model) upTo(d time.Duration) time.Duration { return time.Duration(m.rng.Int64N(int64(d))) }

// begin begins a term. Its epoch may repeat an earlier one, or be lower.
func (m *model) begin() {
	for _, t := range m.terms {
		t.isOver = t.isOver || m.termsExpire
	}
	m.epoch++
	ballot := Ballot{max(1, m.epoch-uint64(m.rng.IntN(6)/4*min(int(m.epoch), 1+m.rng.IntN(2)))), m.rng.Uint64()}
	t := &term{Holder: NewHolder(ballot, m.ids[0], m.ids)}
	m.terms = append(m.terms, t)
	var tick func()
	tick = func() {
		if !t.isOver {
			m.perform(t, t.Tick(m.Now))
			m.After(100*time.Millisecond, tick)
		}
	}
	tick()
}

// loseQuorum wipes a quorum of voters, or more. They lose their state files too only if a copy remains as evidence.
func (m *model) loseQuorum() {
	order := m.rng.Perm(m.voters)
	lost := m.voters/2 + 1 + m.rng.IntN(m.voters/2+1)
	hasEvidence := slices.ContainsFunc(order[lost:], func(i int) bool { return m.copies[m.ids[i]].Version.Offset > Lost.Offset })
	for _, i := range order[:lost] {
		*m.copies[m.ids[i]] = Copy{Version: Lost}
		if hasEvidence {
			m.copies[m.ids[i]].Version.Offset = m.rng.Uint64N(2)
		}
		m.boots[m.ids[i]]++
	}
}

// restore does what an operator does: it stops all holders, and gives every voter one copy.
func (m *model) restore() {
	for _, id := range m.ids {
		*m.copies[id] = Copy{}
		m.copies[id].Apply(m.backup)
		m.boots[id]++
	}
	m.begin()
}

// loseDisk wipes a voter, unless too many are blank already.
func (m *model) loseDisk() {
	if m.losesQuorum && m.rng.IntN(4) == 0 {
		m.loseQuorum()
		return
	}
	blank := 1
	for _, c := range m.copies {
		if c.Version.IsBlank() {
			blank++
		}
	}
	if id := m.ids[m.rng.IntN(m.voters)]; m.termsExpire && blank <= m.voters/2 {
		*m.copies[id] = Copy{Version: Version{Offset: m.rng.Uint64N(2)}}
		m.boots[id]++
	}
}

func (m *model) transact() {
	t := m.terms[max(0, len(m.terms)-1-m.rng.IntN(5)/3*m.rng.IntN(3))]
	if t.isOver || !t.IsConfirmed(0) {
		return
	}
	m.clock++
	old, _ := strconv.ParseInt(t.Get("number"), 10, 64)
	s, lines := swap{old, old}, []byte(nil)
	if old != 0 && t.Get(fmt.Sprint("is", old)) == "" || len(t.values) > 3 {
		panic(fmt.Sprint("a transaction was not atomic: ", t.values))
	}
	if m.rng.IntN(3) > 0 {
		s.next = m.clock
		lines = AppendLine(lines, "number", fmt.Sprint(s.next))
		lines = AppendLine(AppendLine(lines, fmt.Sprint("is", old), ""), fmt.Sprint("is", s.next), "1")
		if old == 0 { // Without it, the whole content would always be shorter than the journal.
			lines = AppendLine(lines, "filler", fmt.Sprintf("%060d", 0))
		}
	}
	t.pending = append(t.pending, &porcupine.Operation{Input: s, Call: m.clock, Return: math.MaxInt64})
	_, fx := t.Commit(m.Now, lines)
	m.perform(t, fx)
}

func (m *model) perform(t *term, fx Effects) {
	for _, op := range t.pending[:t.confirmed] {
		if op.Return == math.MaxInt64 {
			m.clock++
			op.Return = m.clock
			m.history = append(m.history, *op)
		}
	}
	t.isOver = t.isOver || fx.IsFenced
	if fx.IsLost && !t.isOver {
		m.waits++
		if !strings.Contains(t.Reason(), LostText) {
			panic("the term does not say why it waits: " + t.Reason())
		}
		m.After(m.upTo(5*time.Second), m.restore)
	}
	for _, ask := range fx.Asks {
		if !t.isOver {
			m.send(t, ask)
		}
	}
}

func (m *model) delay() time.Duration {
	if m.rng.IntN(6) == 0 {
		return m.upTo(8 * time.Second)
	}
	return m.upTo(50 * time.Millisecond)
}

func (m *model) send(t *term, ask Ask) {
	boot, hasEnded := m.boots[ask.Voter], false
	end := func(result func() Effects) {
		if !hasEnded {
			hasEnded = true
			m.perform(t, result())
		}
	}
	m.After(m.upTo(5*time.Second), func() { end(func() Effects { return t.Failed(m.Now, ask.Voter, "timeout") }) })
	for range [...]int{0, 1, 1, 1, 1, 1, 1, 2}[m.rng.IntN(8)] {
		m.After(m.delay(), func() {
			c := m.copies[ask.Voter]
			if boot != m.boots[ask.Voter] {
				return
			}
			if m.hasNoFence && ask.Change.Ballot.Epoch >= c.Version.Epoch {
				c.Fence = ask.Change.Ballot
			}
			response := serve(c, ask)
			if !c.Version.IsBlank() && c.Version.Compare(m.backup.To) > 0 {
				m.backup = c.Whole()
			}
			m.After(m.delay(), func() { end(func() Effects { return t.Answered(m.Now, ask.Voter, response) }) })
		})
	}
}

func TestTheRecordIsLinearizable(t *testing.T) {
	for _, r := range []rules{
		{voters: 3}, {voters: 5}, {voters: 3, termsExpire: true}, {voters: 5, termsExpire: true},
		{voters: 3, termsExpire: true, losesQuorum: true}, {voters: 5, termsExpire: true, losesQuorum: true},
	} {
		seeds, total, allWaits := long.Pick[uint64](40, 1000), 0, 0
		for seed := range seeds {
			isLinearizable, confirmed, waits := play(r, seed)
			allWaits += waits
			if total += confirmed; !isLinearizable {
				t.Fatalf("%+v, seed %d: not linearizable", r, seed)
			}
		}
		if t.Logf("%+v: %d confirmed transactions", r, total); total < 15*int(seeds) {
			t.Errorf("%+v: too few", r)
		}
		if r.losesQuorum != (allWaits > 0) {
			t.Errorf("%+v: the record was found lost %d times", r, allWaits)
		}
	}
}

func TestTheModelFailsWithoutTheFence(t *testing.T) {
	for seed := range uint64(200) {
		if isLinearizable, _, _ := play(rules{voters: 3, hasNoFence: true}, seed); !isLinearizable {
			return
		}
	}
	t.Error("every history was linearizable")
}

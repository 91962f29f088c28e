//go:build long

package talk

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

// This file tests retention against a model, through the exported API. The model says what each chat must have and
// what it must not have, and leaves open what depends on the exact time of a room.

const (
	// modelStep is shorter than the longest pause that the time of a room counts.
	modelStep = 7*24*time.Hour - time.Hour
	// windowSteps is how many steps of a running chat certainly end the recent history.
	windowSteps = 7
)

var modelKeeps = []time.Duration{24 * time.Hour, DefaultKeep, 90 * 24 * time.Hour, Forever}

// A fact is a message, a note or a file that somebody has written. Its name is its text, or that of its file.
type fact struct {
	name, id  string
	room      string
	from, to  *resident // to is nil in a room
	isGuests  bool      // it is a note of from's guest
	isFile    bool
	written   time.Duration
	deletedAt map[*resident]bool // the chats that must know of its deletion; nil unless it was deleted
}

func (f *fact) isNote() bool { return f.from == f.to }

// A holding is what the model knows about a fact at one chat.
type holding struct {
	since     time.Duration // when its lifetime began
	firstStep int           // resident.steps at that time
	state     State
	mayBeGone bool
	isGone    bool
	hasFile   bool
}

// A resident is a chat in the model. The first is always online, and each has a guest who never returns.
type resident struct {
	*desk
	keep      time.Duration
	awayUntil time.Duration
	steps     int // in which it was online
	streak    int // like steps, since its last absence
	held      map[*fact]*holding
}

type yearsModel struct {
	t         *testing.T
	rand      *rand.Rand
	now       time.Duration
	residents []*resident
	facts     []*fact
}

func TestRetentionMatchesAModelOverYears(t *testing.T) {
	for seed := range long.Pick[uint64](1, 3) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				m := &yearsModel{t: t, rand: rand.New(rand.NewPCG(seed, 0))}
				for i, keep := range []time.Duration{DefaultKeep, Forever, Forever} {
					d := addDesk(t, lan, fmt.Sprint("chat", i), func(d *desk) { d.opt.Keep = keep })
					_, err := d.current().Admit(miaID, fmt.Sprint("guest", i))
					d.must(err)
					r := &resident{desk: d, keep: keep, held: map[*fact]*holding{}}
					m.residents = append(m.residents, r)
					m.write(&fact{from: r, to: r, isGuests: true})
				}
				for step := range long.Pick(106, 210) {
					m.step(step)
				}
				m.checkFiles()
			})
		})
	}
}

func (m *yearsModel) online() []*resident {
	return slices.DeleteFunc(slices.Clone(m.residents), func(r *resident) bool { return r.awayUntil > m.now })
}

func (m *yearsModel) step(number int) {
	const longAbsence = 20 // the step at which the last chat leaves for more than a year
	for i, r := range m.residents[1:] {
		away := []time.Duration{1, 1, 3, 8}[m.rand.IntN(4)]
		switch {
		case i == 1 && number == longAbsence:
			away = 64
		case r.awayUntil > m.now || m.rand.IntN(10) > 0:
			continue
		}
		r.Stop()
		r.awayUntil = m.now + (away+1)*modelStep
		r.streak = 0
	}
	m.now += modelStep
	for _, r := range m.residents { // together, or a chat would count the step again after learning it from another
		r.setSkew(m.now)
	}
	for _, r := range m.online() {
		m.wake(r)
	}
	time.Sleep(5 * time.Second)
	m.check()
	for _, r := range m.online() {
		m.act(r)
	}
	time.Sleep(2 * time.Second)
	m.check()
}

// wake brings a chat to the present, with or without a restart, and sometimes changes its setting.
func (m *yearsModel) wake(r *resident) {
	isStopped := r.streak == 0 || m.rand.IntN(10) == 0
	if isStopped {
		r.Stop()
	}
	r.SetClock(time.Now().Add(m.now))
	if isStopped {
		r.opt.Keep = 0 // the saved setting
		r.Start()
		time.Sleep(2 * time.Second)
	}
	r.steps++
	r.streak++
	check.Equal(m.t, "the setting", r.current().Keep(), r.keep)
	r.must(r.current().SetKeep(r.keep)) // cleans up, instead of waiting for an hour
	m.observe(r)
	for _, seen := range r.guest().Messages(FirstRoom, -1) {
		if age := time.Now().Add(m.now).Sub(seen.Time); r.streak > 1 && age > DefaultKeep+2*modelStep {
			m.t.Fatalf("the guest of %s sees a message that is %v old", r, age)
		}
	}
	if r == m.residents[2] || m.rand.IntN(15) > 0 {
		return
	}
	r.keep = modelKeeps[m.rand.IntN(len(modelKeeps))]
	want := len(r.visible()) - r.current().Expiring(r.keep)
	r.must(r.current().SetKeep(r.keep))
	if r.streak > 1 { // otherwise the clock has skipped, and more was due than was erased
		check.Equal(m.t, "messages after the announced number was erased", len(r.visible()), want)
	}
}

func (m *yearsModel) act(r *resident) {
	m.write(&fact{from: r, to: r}) // advances the time of the whispers
	if r == m.residents[0] {
		m.write(&fact{from: r, room: FirstRoom})
	}
	switch m.rand.IntN(5) {
	case 0, 1:
		m.write(&fact{from: r, room: FirstRoom, isFile: m.rand.IntN(2) == 0})
	case 2, 3:
		to := m.residents[(slices.Index(m.residents, r)+1+m.rand.IntN(2))%len(m.residents)]
		if _, err := r.seat().Find(to.cfg.Name); err == nil {
			m.write(&fact{from: r, to: to})
		}
	default:
		m.deleteSome(r)
	}
}

func (m *yearsModel) write(f *fact) {
	f.name = fmt.Sprint("fact ", len(m.facts))
	f.written = m.now
	m.facts = append(m.facts, f)
	ctx, s := m.t.Context(), f.from.seat()
	if f.isGuests {
		s = f.from.guest()
	}
	switch {
	case f.isFile:
		f.from.must(s.Attach(ctx, f.room, f.name, strings.NewReader(f.name)))
	case f.to == nil:
		f.from.must(s.Say(ctx, f.room, f.name))
	case f.isNote():
		f.from.must(s.Whisper(ctx, s.Self(), f.name))
	default:
		f.from.must(s.Whisper(ctx, f.to.seat().Self(), f.name))
	}
	f.id = f.from.visible()[f.name].ID
	f.from.held[f] = &holding{since: m.now, firstStep: f.from.steps, hasFile: f.isFile}
}

// deleteSome deletes about a third of the messages that a chat has written and still has.
func (m *yearsModel) deleteSome(r *resident) {
	visible := r.visible()
	for _, f := range m.facts {
		if _, has := visible[f.name]; has && f.from == r && !f.isNote() && m.rand.IntN(3) == 0 {
			r.must(r.seat().Delete(m.t.Context(), f.id))
			f.deletedAt = map[*resident]bool{r: true}
		}
	}
}

func (r *resident) guest() *Seat {
	s, isSeated := r.current().Guest(miaID)
	if !isSeated {
		r.t.Fatalf("%s has removed a guest who has a note", r)
	}
	return s
}

// visible returns what the host and the guest of a chat see, by fact.name.
func (r *resident) visible() map[string]Message {
	all := map[string]Message{}
	for _, m := range slices.Concat(r.seat().Messages(FirstRoom, -1), r.seat().Messages(Whispers, -1), r.guest().Messages(Whispers, -1)) {
		all[m.Text+m.File.Name] = m
	}
	return all
}

func (m *yearsModel) check() {
	online := m.online()
	for _, f := range m.facts {
		knows := func(r *resident) bool { return f.deletedAt[r] && (f.to == nil || r == f.from) }
		if slices.ContainsFunc(online, knows) {
			for _, r := range online {
				f.deletedAt[r] = true
			}
		}
	}
	for _, r := range online {
		m.observe(r)
	}
	for _, r := range online {
		for _, f := range m.facts {
			m.checkArrival(r, f)
		}
	}
}

// observe compares what a chat has with the model, and records what has arrived or expired.
func (m *yearsModel) observe(r *resident) {
	visible := r.visible()
	for _, f := range m.facts {
		seen, has := visible[f.name]
		h := r.held[f]
		if has && (h == nil || h.isGone) {
			h = &holding{since: f.written, firstStep: r.steps}
			r.held[f] = h
			if f.to == r {
				h.since = m.now
			}
		}
		if h == nil || h.isGone {
			continue
		}
		if f.to != nil && seen.State == Failed && h.state != Failed {
			h.since, h.firstStep, h.mayBeGone = m.now, r.steps, false
		}
		if seen.State == Waiting {
			h.firstStep = r.steps
		}
		isTooOld := !f.isNote() && m.now-h.since > r.keep-time.Hour
		h.mayBeGone = h.mayBeGone || isTooOld || f.deletedAt != nil
		isDue := isTooOld && r.streak > windowSteps && r.steps-h.firstStep > windowSteps
		switch {
		case !has && !h.mayBeGone:
			m.fail(r, f, "is lost")
		case !has && h.state == Waiting && f.deletedAt == nil && f.to.held[f] == nil && f.to.visible()[f.name].ID == "":
			m.fail(r, f, "was neither delivered nor shown as failed")
		case has && f.deletedAt[r]:
			m.fail(r, f, "has survived its deletion")
		case has && isDue && m.now-h.since > r.keep:
			m.fail(r, f, "has not expired")
		}
		h.isGone = !has
		h.state = seen.State
	}
}

// checkArrival checks that a chat has received a recent fact from its online author, and notes which files it
// must have downloaded.
func (m *yearsModel) checkArrival(r *resident, f *fact) {
	isRecent := m.now-f.written < min(r.keep, DefaultKeep)
	isOffered := f.from.awayUntil <= m.now && !f.from.held[f].isGone && f.deletedAt == nil
	if !isRecent || !isOffered || (f.to != nil && f.to != r) {
		return
	}
	h := r.held[f]
	if h == nil && (f.written == m.now || r.streak == 1) {
		m.fail(r, f, "has not arrived")
	}
	if h != nil && f.from.held[f].hasFile && r.keep > DefaultKeep {
		h.hasFile = true
	}
}

// checkFiles opens the files of each chat while no other chat runs.
func (m *yearsModel) checkFiles() {
	for _, r := range m.residents {
		r.Stop()
	}
	opened := 0
	for _, r := range m.residents {
		r.restart()
		visible := r.visible()
		for _, f := range m.facts {
			if h := r.held[f]; h == nil || !h.hasFile || visible[f.name].ID == "" {
				continue
			}
			file, err := r.seat().Fetch(m.t.Context(), f.id, nil)
			if err != nil {
				m.fail(r, f, "has lost its file: "+err.Error())
			}
			content, _ := io.ReadAll(file)
			r.must(file.Close())
			check.Equal(m.t, "the content", string(content), f.name)
			if f.from != r {
				opened++
			}
		}
		r.Stop()
	}
	check.Equal(m.t, "files of other chats were opened", opened > 0, true)
}

func (m *yearsModel) fail(r *resident, f *fact, problem string) {
	m.t.Helper()
	m.t.Fatalf("in step %d at %s, which keeps %s: %s (room %q, by %s in step %d) %s",
		m.now/modelStep, r, KeepText(r.keep), f.name, f.room, f.from, f.written/modelStep, problem)
}

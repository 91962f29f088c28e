//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// mail checks that each confirmed letter takes effect once and in order, and that its sender
// keeps the result. Handlers refuse every seventh letter, and fail once for every third.
type mail struct {
	boxes   map[*member]*letters.Box
	keys    map[route][]string // of the posted letters
	handled map[route]int
	tried   map[string]bool // by key

	jobs  map[string]*printJob // by body
	brief []string             // keys of letters that nobody receives

	exitsMu sync.Mutex    // is taken under the lock of a node
	exits   map[route]int // how often a sender has been disconnected from a peer
}

// A printJob is a letter for a service whose handler always fails on host 0.
type printJob struct {
	key   string
	exits map[route]int // the exit counts at the time of posting
	hosts []int         // the hosts that have handled it
}

// shortLifetime is the lifetime of the letters that nobody receives.
const shortLifetime = 20 * time.Second

type route struct{ from, to int }

func newMail() layer {
	return &mail{
		boxes:   map[*member]*letters.Box{},
		keys:    map[route][]string{},
		handled: map[route]int{},
		tried:   map[string]bool{},
		jobs:    map[string]*printJob{},
		exits:   map[route]int{},
	}
}

func isRefused(number int) bool { return number%7 == 0 }

func (l *mail) start(m *member) error {
	l.countExits(m)
	path := filepath.Join(m.dir, "box.db")
	box, err := letters.Open(m.mesh, path, letters.Options{Logger: m.log})
	if err != nil {
		return err
	}
	m.atEnd(box.Close)
	m.note(func() { l.boxes[m] = box })
	m.every(4, func(rng *rand.Rand, n int) {
		r := route{m.host, pick(rng, m.reachable(m.host)...)}
		var number int
		m.locked(func() { number = len(l.keys[r]) + 1 })
		post := box.Post
		if n%5 == 0 {
			post = func(ctx context.Context, l letters.Letter) (string, error) { return letters.Add(ctx, path, l) }
		}
		key, err := post(m.ctx, letters.Letter{To: hostID(r.to), Body: []byte(strconv.Itoa(number))})
		if err != nil {
			m.note(func() { m.broken("%s: %v", m.run, err) })
			return
		}
		m.locked(func() { l.keys[r] = append(l.keys[r], key) })
	})
	l.postBrief(m, box)
	if err := l.startPrinting(m, box); err != nil {
		return err
	}
	return box.Receive("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		clock.Sleep(ctx, 200*time.Millisecond)
		err := errors.New("the program has ended")
		m.note(func() { err = l.handle(m, d) })
		return d.Body, err
	})
}

// postBrief checks that letters expire on time, whatever the clock does meanwhile.
func (l *mail) postBrief(m *member, box *letters.Box) {
	m.every(20, func(*rand.Rand, int) {
		began := time.Now()
		key, err := box.Post(m.ctx, letters.Letter{Service: "nobody", Expires: virtual.Now(m.node.Network()).Add(shortLifetime)})
		if err == nil {
			m.note(func() { l.brief = append(l.brief, key) })
			_, err = box.Answer(m.ctx, key)
		}
		lived := time.Since(began)
		if onTime := lived > shortLifetime-time.Second && lived < shortLifetime+3*time.Second; !onTime || !errors.Is(err, letters.ErrExpired) {
			m.note(func() { m.broken("%s: a letter with a life of %v ends after %v: %v", m.run, shortLifetime, lived, err) })
		}
	})
}

// startPrinting checks that a letter for a service fails over from a node whose handler fails, and reaches a
// second working node only if its sender was disconnected from the first.
func (l *mail) startPrinting(m *member, box *letters.Box) error {
	m.every(15, func(_ *rand.Rand, n int) {
		body := fmt.Sprint(m.run, "/", n)
		job := &printJob{exits: l.exitsNow()}
		m.locked(func() { l.jobs[body] = job })
		key, err := box.Post(m.ctx, letters.Letter{Service: "print", Lane: letters.Unordered, Body: []byte(body)})
		m.note(func() {
			job.key = key
			if err != nil {
				m.broken("%s: %v", m.run, err)
			}
		})
	})
	return box.Receive("print", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		clock.Sleep(ctx, 3*time.Second)
		err := errors.New("no paper")
		if m.host != 0 {
			m.note(func() { err = l.print(m, d) })
		}
		return nil, err
	})
}

// countExits counts the exits that a member sees. Its start counts as an exit of all hosts.
func (l *mail) countExits(m *member) {
	count := func(host int) {
		l.exitsMu.Lock()
		defer l.exitsMu.Unlock()
		l.exits[route{m.host, host}]++
	}
	for host := range m.members {
		count(host)
	}
	m.node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Exit {
			count(int(ev.Peer[0]))
		}
	}})
}

func (l *mail) exitsNow() map[route]int {
	l.exitsMu.Lock()
	defer l.exitsMu.Unlock()
	return maps.Clone(l.exits)
}

func (l *mail) print(m *member, d *letters.Delivery) error {
	job := l.jobs[string(d.Body)]
	exits := l.exitsNow()
	for _, host := range job.hosts {
		r := route{int(d.From[0]), host}
		if host == m.host || exits[r] == job.exits[r] {
			m.broken("h%d handles the letter %s, which h%d has handled", m.host, d.Body, host)
		}
	}
	job.hosts = append(job.hosts, m.host)
	return nil
}

func (l *mail) handle(m *member, d *letters.Delivery) error {
	number, _ := strconv.Atoi(string(d.Body))
	switch {
	case isRefused(number):
		return service.Fail(404, "refused")
	case number%3 == 0 && !l.tried[d.Key]:
		l.tried[d.Key] = true
		return errors.New("try again")
	}
	r := route{int(d.From[0]), m.host}
	want := l.handled[r] + 1
	if isRefused(want) {
		want++
	}
	if number != want {
		m.broken("letter %d of %+v arrives, want %d", number, r, want)
	}
	l.handled[r] = number
	return nil
}

func (l *mail) unsettled(w *world) error {
	states := map[string]letters.State{}
	for _, m := range w.members {
		for status, err := range l.boxes[m].Letters(m.ctx) {
			if err != nil {
				return err
			}
			states[status.Key] = status.State
		}
	}
	for _, key := range l.brief {
		if states[key] != letters.Expired {
			return fmt.Errorf("the letter %s, which nobody takes, is %q", key, states[key])
		}
	}
	for body, job := range l.jobs {
		if job.key != "" && (states[job.key] != letters.Done || len(job.hosts) == 0) {
			return fmt.Errorf("the letter %s is %q, and %v have handled it", body, states[job.key], job.hosts)
		}
	}
	for r, keys := range l.keys {
		for i, key := range keys {
			want := letters.Done
			if isRefused(i + 1) {
				want = letters.Failed
			}
			if states[key] != want || want == letters.Done && l.handled[r] <= i {
				return fmt.Errorf("letter %d of %+v is %q, and the receiver has %d", i+1, r, states[key], l.handled[r])
			}
		}
	}
	return nil
}

package soak

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// mail checks that each confirmed letter has its effect once and in order, and that its sender
// keeps the result. Handlers refuse every seventh letter, and fail once for every third.
type mail struct {
	boxes   map[*member]*letters.Box
	keys    map[route][]string // of the posted letters
	handled map[route]int
	tried   map[string]bool // by key
}

type route struct{ from, to int }

func newMail() layer {
	return &mail{
		boxes:   map[*member]*letters.Box{},
		keys:    map[route][]string{},
		handled: map[route]int{},
		tried:   map[string]bool{},
	}
}

func isRefused(number int) bool { return number%7 == 0 }

func (l *mail) start(m *member) error {
	box, err := letters.Open(m.mesh, filepath.Join(m.dir, "box.db"), letters.Options{Logger: m.log})
	if err != nil {
		return err
	}
	m.atEnd(box.Close)
	m.note(func() { l.boxes[m] = box })
	m.every(4, func(rng *rand.Rand, _ int) {
		r := route{m.host, rng.IntN(len(m.members))}
		var number int
		m.locked(func() { number = len(l.keys[r]) + 1 })
		key, err := box.Post(m.ctx, letters.Letter{To: hostID(r.to), Body: []byte(strconv.Itoa(number))})
		if err != nil {
			m.note(func() { m.broken("%s: %v", m.run, err) })
			return
		}
		m.locked(func() { l.keys[r] = append(l.keys[r], key) })
	})
	return box.Receive("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		sleep(ctx, 200*time.Millisecond)
		err := errors.New("the program has ended")
		m.note(func() { err = l.handle(m, d) })
		return d.Body, err
	})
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

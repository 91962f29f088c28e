package filemq_test

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// cable connects a client to the server.
type cable struct {
	p        *inbox
	atClient engine.Link
	atServer engine.Link
}

// delayedAction is a frame in flight, or another delayed action.
type delayedAction struct {
	at mono.Time
	on *cable // nil if it can't be lost with a connection
	do func()
}

// later runs do in a few milliseconds, after earlier actions of the same cable.
func (w *world) later(on *cable, do func()) {
	at := w.now.Add(time.Duration(1+w.rng.IntN(5)) * time.Millisecond)
	for _, l := range w.mail {
		if on != nil && l.on == on {
			at = max(at, l.at)
		}
	}
	w.mail = append(w.mail, delayedAction{at, on, do})
}

// run lets time pass.
func (w *world) run(d time.Duration) {
	end := w.now.Add(d)
	for w.err == nil {
		at, act := end, func() {}
		first := -1
		for i, l := range w.mail {
			if l.at < at {
				at, first = l.at, i
			}
		}
		for _, p := range w.clients {
			if next := p.client.Next(); next < at {
				at, first = next, -1
				act = func() { p.step(&engine.Tick{}) }
			}
		}
		if w.server != nil && w.server.Next() < at {
			at, first = w.server.Next(), -1
			act = func() { w.stepServer(&engine.Tick{}) }
		}
		w.now = max(w.now, at)
		if at >= end {
			return
		}
		if first >= 0 {
			act = w.mail[first].do
			w.mail = slices.Delete(w.mail, first, first+1)
		}
		act()
	}
}

func (w *world) cut(c *cable) {
	w.wires = slices.DeleteFunc(w.wires, func(x *cable) bool { return x == c })
	w.lose(c)
	w.stepServer(&engine.Lost{Link: c.atServer, Why: "cut"})
	c.p.step(&engine.Lost{Link: c.atClient, Why: "cut"})
}

// lose drops everything that is in flight.
func (w *world) lose(c *cable) {
	w.mail = slices.DeleteFunc(w.mail, func(l delayedAction) bool { return l.on == c })
}

func (w *world) stepServer(in engine.Input) {
	if w.server != nil {
		w.server.Step(w.now, in, &w.fx)
		w.performServer()
	}
}

func (w *world) performServer() {
	fx := w.fx
	w.fx = engine.Effects{}
	for i := range fx.Sends {
		s := &fx.Sends[i]
		if c := w.cable(func(c *cable) bool { return c.atServer == s.Link }); c != nil {
			frame := s.Msg.Append(nil)
			w.later(c, func() {
				w.stepServer(&engine.Wrote{Link: c.atServer, Bytes: len(frame)})
				c.p.step(&engine.Read{Link: c.atClient, Msgs: []wire.Msg{parse(frame)}})
			})
		}
	}
	for i := range fx.Loads {
		if l := fx.Loads[i]; l.N > 0 {
			w.later(nil, w.load(w.server, l))
		}
	}
	for i := range fx.Closes {
		if c := w.cable(func(c *cable) bool { return c.atServer == fx.Closes[i].Link }); c != nil {
			w.cut(c)
		}
	}
}

// load reads for the server, unless that has crashed meanwhile.
func (w *world) load(server *engine.Server, l engine.Load) func() {
	return func() {
		if w.server != server {
			return
		}
		in := &engine.Loaded{Link: l.Link}
		name, _ := engine.Below(l.Entry.Path, mountPath)
		c, err := w.source.Open(always, name)
		if err == nil {
			defer c.Close()
			if now := c.Entry(); now.SHA256 != l.Entry.SHA256 {
				err = filemq.ErrChanged
			}
		}
		if w.faults && w.rng.IntN(20) == 0 {
			err = errors.New("cannot be read now")
		}
		if err != nil {
			in.Err = err
		} else {
			in.Data = make([]byte, l.N)
			_, _ = c.ReadAt(in.Data, l.Offset)
			if w.faults && w.rng.IntN(20) == 0 {
				in.Data[0]++ // an unnoticed change
			}
		}
		w.stepServer(in)
	}
}

func (w *world) cable(is func(*cable) bool) *cable {
	if i := slices.IndexFunc(w.wires, is); i >= 0 {
		return w.wires[i]
	}
	return nil
}

func parse(frame []byte) wire.Msg {
	m, err := wire.Parse(frame)
	if err != nil {
		panic(err)
	}
	return m
}

func (p *inbox) step(in engine.Input) {
	p.client.Step(p.w.now, in, &p.fx)
	p.perform()
	if _, ok := in.(*engine.Read); ok {
		p.client.Step(p.w.now, &engine.Stored{}, &p.fx)
		p.perform()
	}
}

// perform performs the effects of the client.
func (p *inbox) perform() {
	w, fx, me := p.w, p.fx, p.client
	p.fx = engine.Effects{}
	for _, d := range fx.Dials {
		w.later(nil, func() {
			if p.client == me {
				p.dial(d.Link)
			}
		})
	}
	for i := range fx.Keeps {
		p.keep(&fx.Keeps[i])
	}
	for i := range fx.Sends {
		s := &fx.Sends[i]
		if c := w.cable(func(c *cable) bool { return c.p == p && c.atClient == s.Link }); c != nil {
			frame := s.Msg.Append(nil)
			w.later(c, func() {
				w.stepServer(&engine.Read{Link: c.atServer, Msgs: []wire.Msg{parse(frame)}})
			})
		}
	}
	for _, prepare := range fx.Prepares {
		w.later(nil, func() {
			if p.client == me {
				p.prepare(prepare)
			}
		})
	}
	for i := range fx.Closes {
		if c := w.cable(func(c *cable) bool { return c.p == p && c.atClient == fx.Closes[i].Link }); c != nil {
			w.cut(c)
		}
	}
}

func (p *inbox) dial(link engine.Link) {
	w := p.w
	if w.server == nil {
		p.step(&engine.Lost{Link: link, Why: "refused"})
		return
	}
	c := &cable{p: p, atClient: link, atServer: w.next}
	w.next++
	w.wires = append(w.wires, c)
	w.stepServer(&engine.Accepted{Link: c.atServer})
	p.step(&engine.Up{Link: link})
}

func (p *inbox) prepare(prepare engine.Prepare) {
	st, _ := p.store.Snapshot(always)
	begun, _ := p.store.Partials(always)
	in := &engine.Prepared{Sub: prepare.Sub, Serial: prepare.Serial, Files: st.Entries}
	for _, b := range begun {
		if len(b.Have) > 0 && b.Have[0].Start == 0 {
			in.Begun = append(in.Begun, engine.Held{Entry: b.Entry, Bytes: b.Have[0].End})
		}
	}
	p.step(in)
}

// keep performs a Keep at once. It reports each failure once.
func (p *inbox) keep(k *engine.Keep) {
	if p.failed[k.Serial] {
		return
	}
	w, part := p.w, p.open[k.Serial]
	var err error
	in := &engine.Kept{Serial: k.Serial}
	notifyServer := false
	if w.faults && w.rng.IntN(40) == 0 && k.Op <= engine.KeepCommit {
		err = errors.New("disk is full")
	}
	switch {
	case err != nil:
	case k.Op == engine.KeepBegin:
		p.open[k.Serial], err = p.store.Create(always, k.Entry)
	case k.Op == engine.KeepWrite:
		_, err = part.WriteAt(k.Data, k.Offset)
	case k.Op == engine.KeepCommit:
		in.Entry, err = part.Commit(always, k.Entry)
		notifyServer = true
		if err == nil && !w.history[published{in.Entry.Path, in.Entry.SHA256}] {
			w.err = fmt.Errorf("delivered what was never published: %s", &in.Entry)
		}
	case k.Op == engine.KeepStop:
		err = part.Close()
	case k.Op == engine.KeepDiscard:
		err = part.Discard()
	case k.Op == engine.KeepDelete:
		err = p.store.Delete(always, k.Entry.Path, time.Unix(0, int64(w.now)))
		notifyServer = true
	}
	if err != nil {
		p.failed[k.Serial] = true
		in.Err = err
		if part != nil {
			_ = part.Close()
		}
	}
	if err != nil || notifyServer {
		w.later(nil, func() { p.step(in) })
	}
	if err != nil || k.Op >= engine.KeepCommit {
		delete(p.open, k.Serial)
	}
}

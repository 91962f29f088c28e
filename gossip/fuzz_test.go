package gossip

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
)

func FuzzParse(f *testing.F) {
	for _, v := range vectors {
		f.Add(unhex(f, v.frame))
	}
	f.Add(unhex(f, "aaa00201016bffffffff"))
	f.Fuzz(func(t *testing.T, frame []byte) {
		var m Msg
		var err error
		bound := 2*uint64(len(frame)) + 1024
		if n := hosttest.Allocated(bound, func() { m, err = Parse(frame) }); n > bound {
			t.Fatalf("%d bytes cost %d bytes of memory, want at most %d", len(frame), n, bound)
		}
		if err != nil {
			if !errors.Is(err, ErrMalformed) || m != (Msg{}) {
				t.Fatalf("%v, %v", &m, err)
			}
			return
		}
		again := m.Append(nil)
		if len(again) != m.Size() || len(again) > len(frame) {
			t.Fatalf("%x was read, %x written", frame, again)
		}
		if m2, err := Parse(again); err != nil || m2 != m {
			t.Fatalf("%v became %v, %v", &m, &m2, err)
		}
	})
}

func FuzzHint(f *testing.F) {
	f.Add(vectorKey, vectorValue)
	f.Add("{00010203-0405-0607-0809-0a0b0c0d0e0f}", vectorSecure)
	f.Add(vectorKey, "tcp://[fe80::1%eth0]:1|"+vectorSecure[len(vectorSecure)-40:])
	f.Fuzz(func(t *testing.T, key, value string) {
		h, err := ParseHint(key, value)
		if err != nil {
			if !errors.Is(err, ErrTuple) || h != (Hint{}) || len(err.Error()) > 4096 {
				t.Fatalf("%+v, %v", h, err)
			}
			return
		}
		again, err := ParseHint(h.ID.String(), h.Value())
		if err != nil || again.ID != h.ID || again.Key != h.Key || again.Value() != h.Value() {
			t.Fatalf("%q %q: %+v became %+v, %v", key, value, h, again, err)
		}
	})
}

// FuzzEngine gives an engine random inputs and commands, and calls check after each.
func FuzzEngine(f *testing.F) {
	f.Add([]byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
	f.Add([]byte("\x10\x01\x20\x11\x31\x12\x41\x13\x51\x20\x61\x21\x71\x22\x81\x23\x91\x24\xa1\x25\xb1"))
	f.Fuzz(func(t *testing.T, plan []byte) {
		if len(plan) > 4096 {
			return
		}
		w := newWild(t, len(plan) > 0 && plan[0]&1 == 0)
		for i := 0; i+1 < len(plan); i += 2 {
			w.act(plan[i], plan[i+1])
			w.check()
		}
	})
}

// fuzzedEngine is an engine with random hubs, leaves and node.
type fuzzedEngine struct {
	t     *testing.T
	e     *Engine
	fx    Effects
	now   mono.Time
	leafs Link
	alive []Link
	sent  map[Link]int // bytes that the network has not accepted yet
}

const wildTuples = 8

func newWild(t *testing.T, peer bool) *fuzzedEngine {
	cfg := Config{
		Hubs:   []zre.Endpoint{{Host: "10.0.0.1", Port: 1}, {Host: "10.0.0.2", Port: 1}},
		Limits: Limits{Tuples: wildTuples, Value: 64, QueueBytes: 2048}, Seed: 1,
	}
	if peer {
		cfg.ID = zre.ID{0xFF}
	}
	w := &fuzzedEngine{t: t, e: New(cfg), sent: map[Link]int{}}
	w.e.Start(w.now, &w.fx)
	return w
}

func (w *fuzzedEngine) link(b byte) Link {
	if len(w.alive) == 0 {
		return Link(b)
	}
	return w.alive[int(b)%len(w.alive)]
}

func (w *fuzzedEngine) act(op, arg byte) {
	w.now = w.now.Add(stallSlack / 5 * (1 << (op >> 4)))
	ids := [...]zre.ID{{0xFF}, {1}, {2}, {3}, {4}, {5}, {6}, {7}}
	id := ids[arg&7]
	values := [...]string{"tcp://10.0.0.3:1", "tcp://10.0.0.4:1", "", "nonsense"}
	switch op & 15 {
	case 0, 1:
		w.leafs += 2
		w.alive = append(w.alive, w.leafs)
		w.e.Step(w.now, &Accepted{Link: w.leafs}, &w.fx)
	case 2:
		w.e.Step(w.now, &Up{Link: Link(arg | 1), Hub: ids[arg>>1&7]}, &w.fx)
	case 3:
		w.e.Step(w.now, &Up{Link: Link(arg | 1)}, &w.fx)
	case 4:
		w.e.Step(w.now, &Lost{Link: w.link(arg)}, &w.fx)
	case 5, 6, 7, 8:
		msgs := []Msg{{Kind: KindPublish, Key: id.String(), Value: values[arg>>3&3]}}
		w.e.Step(w.now, &Read{Link: w.link(arg >> 5), Msgs: msgs}, &w.fx)
	case 9, 10:
		w.e.Step(w.now, &Read{Link: w.link(arg), Msgs: []Msg{{Kind: Kind(op & 7)}, {Kind: KindHello}, {Kind: KindInvalid}}}, &w.fx)
	case 11:
		_ = w.e.Do(w.now, &Met{ID: id, Endpoint: zre.Endpoint{Host: "10.0.0.9", Port: 1}}, &w.fx)
	case 12:
		_ = w.e.Do(w.now, &Gone{ID: id, Sure: arg&8 == 0}, &w.fx)
	case 13:
		_ = w.e.Do(w.now, &Publish{Endpoint: zre.Endpoint{Host: "10.0.0.9", Port: uint16(arg)}}, &w.fx)
	case 14:
		link := w.link(arg)
		w.e.Step(w.now, &Wrote{Link: link, Bytes: w.sent[link]}, &w.fx)
		w.sent[link] = 0
	default:
		w.e.Step(w.now, &Tick{}, &w.fx)
	}
}

// check checks that table and queues are within their limits, that others can't change
// this node's tuple, that shown tuples have a source, and that the next deadline is in
// the future.
func (w *fuzzedEngine) check() {
	e := w.e
	for i := range w.fx.Dials {
		w.alive = append(w.alive, w.fx.Dials[i].Link)
	}
	for _, s := range w.fx.Sends {
		w.sent[s.Link] += s.Msg.Size()
		if s.Msg.Kind == KindPublish && s.Msg.Key == (zre.ID{0xFF}).String() && e.isPeer() && s.Msg.Value != e.own {
			w.t.Fatalf("we are told of as %q, our value is %q", s.Msg.Value, e.own)
		}
	}
	for _, f := range w.fx.Finds {
		if e.isPeer() && f.ID == e.cfg.ID && (f.Gone || e.own == "") {
			w.t.Fatal("this node's ID is only found to report another node that has it")
		}
	}
	if n := len(e.table.sorted); n > wildTuples || n != len(e.table.byKey) {
		w.t.Fatalf("%d tuples, %d keys", n, len(e.table.byKey))
	}
	brought := map[*conn]int{}
	for _, t := range e.table.sorted {
		if t.visible != t.mayShow() {
			w.t.Fatalf("%s is shown: %v, and may be: %v", t.key, t.visible, t.mayShow())
		}
		if t.conn != nil {
			brought[t.conn]++
			if e.conns[t.conn.link] != t.conn {
				w.t.Fatalf("%s comes from a line that has ended", t.key)
			}
		}
	}
	sourced := 0
	for link, ln := range e.conns {
		sourced += ln.tuples
		if ln.tuples != brought[ln] {
			w.t.Fatalf("%s brought %d tuples, counted %d", link, brought[ln], ln.tuples)
		}
		if ln.queued > e.cfg.Limits.QueueBytes {
			w.t.Fatalf("%d bytes are queued to %s", ln.queued, link)
		}
	}
	if total := e.shares.Total(); total != int64(sourced) {
		w.t.Fatalf("connections brought %d tuples, and the shares count %d", sourced, total)
	}
	if e.Next() <= w.now {
		e.Step(w.now, &Tick{}, &w.fx) // commands do not run due ticks
	}
	if e.Next() <= w.now {
		w.t.Fatalf("Next is %s at %s", e.Next(), w.now)
	}
	_ = w.fx.String()
	w.fx.Reset()
}

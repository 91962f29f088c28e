package engine

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// FuzzClient gives a client random inputs from a server and an inbox. After each, check
// checks what inbox and server rely on.
func FuzzClient(f *testing.F) {
	f.Add([]byte("\x10\x00\x21\x00\x30\x00\x22\x00\x40\x00\x41\x10\x42\x20\x50\x00\x23\x00\x40\x01\x60\x00"))
	f.Add([]byte("\x10\x00\x21\x00\x30\x00\x22\x00\x48\x12\x70\x00\x4f\xff\x00\x00\x10\x00\x21\x00\x3f\x01"))
	f.Fuzz(func(t *testing.T, plan []byte) {
		if len(plan) > 4096 {
			return
		}
		w := &fuzzedClient{t: t, open: map[uint64]int64{}, c: NewClient(ClientConfig{Limits: ClientLimits{File: 500}})}
		w.c.Start(w.now, &w.fx)
		_ = w.c.Subscribe(w.now, 0, "/a", &w.fx)
		_ = w.c.Subscribe(w.now, 1, "/b/c", &w.fx)
		w.check()
		for i := 0; i+1 < len(plan); i += 2 {
			w.now = w.now.Add(time.Duration(plan[i]&15) * time.Second / 2)
			for w.c.Next() < w.now {
				w.c.Step(w.c.Next(), &Tick{}, &w.fx)
				w.check()
			}
			w.c.Step(w.now, w.input(plan[i]>>4, plan[i+1]), &w.fx)
			w.check()
		}
	})
}

// fuzzedClient is a client with a random server and inbox.
type fuzzedClient struct {
	t       *testing.T
	c       *Client
	fx      Effects
	now     mono.Time
	link    Link
	prepare Prepare
	open    map[uint64]int64 // incoming files, with the number of bytes so far
	waiting []uint64         // serials of commits and deletions
	greeted bool
}

func (w *fuzzedClient) input(op, arg byte) Input {
	read := func(m wire.Msg) Input { return &Read{Link: w.link, Msgs: []wire.Msg{m}} }
	switch op {
	case 0:
		return &Lost{Link: w.link - Link(arg&1), Why: "cut"}
	case 1:
		return &Up{Link: w.link - Link(arg&1)}
	case 2:
		kinds := [...]wire.Kind{wire.HUGZ, wire.OHAIOK, wire.ICANHAZOK, wire.HUGZOK, wire.RTFM, wire.SRSLY, wire.OHAIOK, wire.ICANHAZOK}
		return read(wire.Msg{Kind: kinds[arg&7]})
	case 3:
		e := Entry{Path: "f1", Size: 100, SHA1: SHA1{arg}, SHA256: SHA256{1}}
		return &Prepared{Sub: w.prepare.Sub, Serial: w.prepare.Serial - uint64(arg&1), Files: []Entry{e}, Begun: []Held{{e, int64(arg)}}, Pieces: arg&2 == 2}
	case 5, 6:
		if len(w.waiting) == 0 {
			return &Tick{Busy: true}
		}
		in := &Kept{Serial: w.waiting[0], Plain: arg&4 == 4, Ended: arg&8 == 8, From: int64(arg)}
		if w.waiting = w.waiting[1:]; arg&1 == 1 {
			in.Err, in.Never = errors.New("no"), arg&2 == 2
		}
		return in
	case 7:
		for serial := w.c.serial; serial+4 > w.c.serial && serial > 0; serial-- {
			if _, ok := w.open[serial]; ok {
				delete(w.open, serial) // the write fails
				return &Kept{Serial: serial, Err: errors.New("no")}
			}
		}
		return &Fetching{Serial: w.c.serial - uint64(arg&3), Bytes: int64(arg)}
	}
	names := [...]string{"/a/f1", "/a/f2", "/b/c", "/b/c/d", "/a/../f", "/x", "/a/l.ln", ""}
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: names[arg&7], Offset: uint64(op&3) * 50, Chunk: make([]byte, arg>>4&1*50)}
	switch op & 12 {
	case 8:
		e := Entry{Path: "f1", Size: int64(arg>>5) * 50, SHA256: SHA256{1}}
		if m.Headers = headersOf(&e); arg&8 == 8 {
			m.Headers.Add(headerPieces, "7000")
		}
		if arg&9 == 9 {
			m.Headers.Add(headerDelta, "1")
		}
	case 12:
		m.EOF, m.Chunk = true, nil
	}
	if arg > 240 {
		m.Op = wire.Delete
	}
	return read(m)
}

// check checks that each file begins before its first write, has no gaps and ends once,
// that all names are valid, and that OHAI is the first message.
func (w *fuzzedClient) check() {
	for _, d := range w.fx.Dials {
		w.link, w.greeted = d.Link, false
	}
	for i := range w.fx.Keeps {
		w.checkKeep(&w.fx.Keeps[i])
	}
	for i := range w.fx.Sends {
		s := &w.fx.Sends[i]
		w.greeted = w.greeted || s.Msg.Kind == wire.OHAI
		if s.Link != w.link || !w.greeted || s.Msg.Kind == wire.CHEEZBURGER {
			w.t.Fatalf("sent %s on %s", formatMsg(&s.Msg), s.Link)
		}
	}
	for _, p := range w.fx.Prepares {
		w.prepare = p
	}
	if len(w.c.ending) != len(w.waiting) || len(w.open) > 1 {
		w.t.Fatalf("%d files end, and %d should; %d are open", len(w.c.ending), len(w.waiting), len(w.open))
	}
	if w.c.Next() <= w.now && w.c.Next() <= w.c.server.sent {
		w.t.Fatalf("Next is %s at %s", w.c.Next(), w.now)
	}
	_, _ = w.fx.String(), w.c.Stats()
	w.fx.Reset()
}

func (w *fuzzedClient) checkKeep(k *Keep) {
	at, ok := w.open[k.Serial]
	bad := ""
	switch k.Op {
	case KeepBegin:
		if w.open[k.Serial] = -1; ok || CheckName(k.Entry.Path) != nil {
			bad = "begun twice, or under a bad name"
		}
	case KeepWrite:
		if w.open[k.Serial] = k.Offset + int64(len(k.Data)); !ok || at >= 0 && k.Offset != at || k.Offset+int64(len(k.Data)) > 500 {
			bad = fmt.Sprintf("at %d", at)
		}
	case KeepDelete, KeepFetch:
		if w.waiting = append(w.waiting, k.Serial); CheckName(k.Entry.Path) != nil {
			bad = "under a bad name"
		}
	default:
		if !ok {
			bad = "not begun"
		}
		if delete(w.open, k.Serial); k.Op == KeepCommit {
			w.waiting = append(w.waiting, k.Serial)
		}
	}
	if bad != "" {
		w.t.Fatalf("%s: %s", k, bad)
	}
}

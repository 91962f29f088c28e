package engine

import (
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// FuzzServer gives a server random inputs from clients, disks and its driver. After each,
// check checks what a C client relies on.
func FuzzServer(f *testing.F) {
	f.Add([]byte("\x00\x00\x10\x01\x11\x00\x12\xff\x50\x07\x40\x00\x40\x00\x30\x00\x40\x01\x51\x00"))
	f.Add([]byte("\x00\x00\x10\x01\x51\x09\x13\x00\x12\x40\x40\x00\x52\x08\x40\x80\x60\x00\x20\x00\x10\x01"))
	f.Add([]byte("\x00\x00\x10\x00\xd0\x50\x60\xf9\x40\x00\x20\x21\x40\x00\x90\x00\x20\x51\x40\x00\x20\x20"))
	f.Fuzz(func(t *testing.T, plan []byte) {
		if len(plan) > 4096 {
			return
		}
		w := &fuzzedServer{t: t, lines: map[Link]*fuzzedConn{}, s: NewServer(ServerConfig{Pieces: 7000, PiecesFrom: 200,
			Limits: ServerLimits{Clients: 3, Subscriptions: 3, QueueBytes: 300, CacheEntries: 4, Credit: 1000, Chunk: 50}})}
		for i := 0; i+1 < len(plan); i += 2 {
			w.now = w.now.Add(time.Duration(1+plan[i]&7) * time.Second)
			w.s.Step(w.now, w.input(plan[i]>>4, plan[i+1]), &w.fx)
			w.check()
		}
	})
}

// fuzzedServer is a server with random clients.
type fuzzedServer struct {
	t     *testing.T
	s     *Server
	fx    Effects
	now   mono.Time
	links Link
	lines map[Link]*fuzzedConn
}

// fuzzedConn is the traffic of a connection.
type fuzzedConn struct {
	queued  int  // bytes
	content int  // bytes of CHEEZBURGERs in queued
	ours    bool // it has sent X-CREDIT
	granted uint64
	load    *Load
	path    string // path of the current file
	at      uint64
}

func (w *fuzzedServer) input(op, arg byte) Input {
	link := 1 + Link(arg)%(w.links+1)
	line := w.lines[link]
	if line == nil {
		line = &fuzzedConn{}
	}
	path := fmt.Sprintf("/d%d/f%d", arg&1, arg>>1&3)
	switch op {
	case 0:
		w.links++
		w.lines[w.links] = &fuzzedConn{}
		return &Accepted{Link: w.links}
	case 1:
		return &Read{Link: link, Msgs: []wire.Msg{wire.Hello(), {Kind: wire.ICANHAZ, Path: path[:3]}}}
	case 2:
		if c := w.s.client(link); c == nil || c.minCredit == 0 || arg&1 == 1 {
			line.granted = min(line.granted+uint64(arg), 1<<40)
		}
		return &Read{Link: link, Msgs: []wire.Msg{{Kind: wire.NOM, Credit: uint64(arg), Sequence: uint64(arg & 1)}}}
	case 3:
		m := wire.Msg{Kind: wire.ICANHAZ, Path: "/"}
		m.Options.Add(optionResync, "1")
		m.Options.Add(optionHeld, string((&heldFile{bytes: int64(arg), sha256: SHA256{arg >> 4}, path: path}).append(nil)))
		m.Cache.Add(path, SHA1{arg >> 3}.String())
		if arg&2 == 2 {
			m.Options.Add(optionPieces, "1")
		}
		return &Read{Link: link, Msgs: []wire.Msg{m}}
	case 4, 5:
		if line.load == nil {
			return &Tick{}
		}
		in := &Loaded{Link: link, Data: make([]byte, line.load.N)}
		if line.load = nil; arg&0xc0 == 0xc0 {
			in.Data, in.Err = nil, errors.New("no")
		}
		return in
	case 6, 7, 8:
		e := Entry{Path: path, Size: int64(arg), SHA1: SHA1{arg >> 3}, SHA256: SHA256{arg >> 4}, Deleted: arg&0x60 == 0x60}
		if op == 8 {
			e.SHA1 = SHA1{}
		}
		return &Changed{Mount: int(arg & 1), Entries: []Entry{e}, All: arg > 250}
	case 9:
		queued := line.queued
		line.queued, line.content = 0, 0
		return &Wrote{Link: link, Bytes: queued}
	case 10:
		delete(w.lines, link)
		return &Lost{Link: link}
	case 11:
		return &Read{Link: link, Msgs: []wire.Msg{{Kind: wire.Kind(arg & 15)}}}
	case 12:
		return &Read{Link: link, Msgs: []wire.Msg{fuzzedReport(path, arg)}}
	case 13:
		line.ours = true
		if c := w.s.client(link); c != nil && c.ready && c.minCredit == 0 && arg > 0 {
			line.granted = uint64(arg)
			if line.load != nil { // a load that began with the earlier credit is still sent
				line.granted += uint64(line.load.N)
			}
		}
		m := wire.Msg{Kind: wire.ICANHAZ, Path: "/"}
		m.Options.Add(optionCredit, strconv.Itoa(int(arg)))
		return &Read{Link: link, Msgs: []wire.Msg{m}}
	}
	return &Tick{}
}

// fuzzedReport returns what a client says about a file in pieces.
func fuzzedReport(path string, arg byte) wire.Msg {
	m := wire.Msg{Kind: wire.ICANHAZ, Path: path}
	h := heldFile{complete: arg&8 == 8, bytes: int64(arg), sha256: SHA256{arg >> 4}, path: path}
	if arg&12 == 4 {
		m.Options.Add(optionWhole, h.sha256.String())
	} else {
		m.Options.Add(optionHeld, string(h.append(nil)))
	}
	return m
}

// check checks that the server sends no more than was granted, one file after the other,
// each byte once and in order; that it has one Load at a time and bounded queues; and
// that it sends nothing that would stop a C client.
func (w *fuzzedServer) check() {
	for _, l := range w.fx.Loads {
		line := w.lines[l.Link]
		if l.N == 0 || line == nil {
			continue
		}
		if line.load != nil || l.N > 50 || !l.Digest && l.Offset+int64(l.N) > l.Entry.Size {
			w.t.Fatalf("%s, while %v is under way", &l, line.load)
		}
		line.load = &l
	}
	for i := range w.fx.Sends {
		m := &w.fx.Sends[i].Msg
		line := w.lines[w.fx.Sends[i].Link]
		switch m.Kind {
		case wire.OHAIOK, wire.ICANHAZOK, wire.HUGZOK:
		case wire.HUGZ:
			if !line.ours {
				w.t.Fatal("sent HUGZ to a client without X-CREDIT")
			}
		case wire.SRSLY, wire.RTFM:
			line.path = ""
		case wire.CHEEZBURGER:
			w.checkBurger(line, m)
		default:
			w.t.Fatalf("sent %s", formatMsg(m))
		}
		if line.queued += m.Size(); m.Kind != wire.CHEEZBURGER {
			continue // answers have their own limit
		}
		if line.content += m.Size(); line.content > 300+300 {
			w.t.Fatalf("%d bytes of files are queued", line.content)
		}
	}
	cached := 0
	for _, c := range w.s.clients {
		for _, sub := range c.subs {
			cached += len(sub.cache) + len(sub.held)
		}
	}
	live := 0
	for _, l := range w.s.tree.log {
		live += int(bit(!l.superseded()))
	}
	if cached != int(w.s.shares.cached.Total()) || cached > 4 || live != w.s.tree.live || live != len(w.s.tree.byPath) {
		w.t.Fatalf("%d cached, counted %d; %d files of %d, counted %d", cached, w.s.shares.cached.Total(), live, len(w.s.tree.byPath), w.s.tree.live)
	}
	if w.s.Next() <= w.now {
		w.t.Fatalf("Next is %s at %s", w.s.Next(), w.now)
	}
	for _, c := range w.fx.Closes {
		delete(w.lines, c.Link)
	}
	_, _ = w.fx.String(), w.s.Stats()
	w.fx.Reset()
}

func (w *fuzzedServer) checkBurger(line *fuzzedConn, m *wire.Msg) {
	if uint64(len(m.Chunk)) > line.granted {
		w.t.Fatalf("%s, with credit for %d", formatMsg(m), line.granted)
	}
	line.granted -= uint64(len(m.Chunk))
	switch {
	case m.Op == wire.Delete:
		if line.path != "" || m.Offset != 0 || len(m.Chunk) > 0 || m.EOF {
			w.t.Fatalf("%s in the middle of %s, or with leftovers", formatMsg(m), line.path)
		}
		return
	case line.path == "":
		line.path, line.at = m.Name, m.Offset
	case line.path != m.Name || line.at != m.Offset:
		w.t.Fatalf("%s, while %s is at %d", formatMsg(m), line.path, line.at)
	}
	if line.at += uint64(len(m.Chunk)); m.EOF != (len(m.Chunk) == 0) {
		w.t.Fatalf("%s", formatMsg(m))
	}
	if m.EOF {
		line.path = ""
	}
}

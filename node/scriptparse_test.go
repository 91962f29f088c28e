package node

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// words splits a line of a script into words. A quoted string is one word.
type words struct {
	rest string
	ids  map[string]zre.ID // IDs that are not zero after the first 8 digits
}

func (w *words) id() zre.ID {
	s := w.next()
	if id, ok := w.ids[s]; ok {
		return id
	}
	return scriptID(s)
}

func (w *words) next() string {
	w.rest = strings.TrimLeft(w.rest, " ")
	if strings.HasPrefix(w.rest, `"`) {
		q, err := strconv.QuotedPrefix(w.rest)
		if err != nil {
			panic(err)
		}
		w.rest = w.rest[len(q):]
		s, _ := strconv.Unquote(q)
		return s
	}
	word, rest, _ := strings.Cut(w.rest, " ")
	w.rest = rest
	return word
}

func (w *words) expect(word string) {
	if got := w.next(); got != word {
		panic(fmt.Errorf("got %q, want %q", got, word))
	}
}

func (w *words) more() bool { return strings.TrimLeft(w.rest, " ") != "" }

func (w *words) link() Link {
	s := w.next()
	n := atoi(strings.TrimPrefix(strings.TrimPrefix(s, "out"), "in"))
	return Link(n)
}

// key reads "key" and the first 8 hex digits of a key, if they come next.
func (w *words) key() (k curve.Key) {
	if w.more() {
		w.expect("key")
		k = scriptKey(w.next())
	}
	return k
}

func scriptKey(s string) (k curve.Key) {
	b, err := hex.DecodeString(s)
	if err != nil {
		panic(err)
	}
	copy(k[:], b)
	return k
}

func (w *words) frames() [][]byte {
	var fs [][]byte
	for w.more() {
		word := w.next()
		if n, long := strings.CutPrefix(word, "<"); long && strings.HasPrefix(w.rest, "bytes>") {
			w.next()
			word = strings.Repeat("x", atoi(n)) // scripts have only the length of long frames
		}
		fs = append(fs, []byte(word))
	}
	return fs
}

// parseInput reads the text of Input.String.
func parseInput(text string, ids map[string]zre.ID) (in Input, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	w := &words{text, ids}
	word := w.next()
	switch word {
	case "heard":
		h := &Heard{Beacon: zre.Beacon{ID: w.id()}}
		w.expect("port")
		h.Beacon.Port = uint16(atoi(w.next()))
		w.expect("from")
		h.From = netip.MustParseAddr(w.next())
		h.Beacon.Key = w.key()
		h.Beacon.Secure = h.Beacon.Key != [32]byte{}
		return h, nil
	case "up":
		u := &Up{Link: w.link()}
		w.expect("local")
		u.Local = addrPort(w.next())
		w.expect("remote")
		u.Remote = addrPort(w.next())
		if strings.HasPrefix(w.rest, "peer") {
			w.expect("peer")
			u.Peer = w.id()
		}
		if w.more() {
			w.expect("rtt")
			u.RoundTrip, err = time.ParseDuration(w.next())
		}
		return u, err
	case "accepted":
		a := &Accepted{Link: w.link()}
		w.expect("peer")
		a.Peer = w.id()
		w.expect("remote")
		a.Remote = addrPort(w.next())
		a.Key = w.key()
		return a, nil
	case "read":
		head, msgs, _ := strings.Cut(w.rest, " | ")
		r := &Read{Link: (&words{rest: head}).link()}
		for _, m := range strings.Split(msgs, " | ") {
			r.Msgs = append(r.Msgs, parseMsg(m))
		}
		return r, nil
	}
	return parseOther(w, word)
}

// parseOther reads the inputs that parseInput does not.
func parseOther(w *words, word string) (Input, error) {
	switch word {
	case "receiving":
		return &Receiving{Link: w.link()}, nil
	case "drained":
		return &Drained{Link: w.link()}, nil
	case "malformed":
		return &Malformed{Link: w.link(), What: w.next()}, nil
	case "lost":
		l := &Lost{Link: w.link()}
		if strings.TrimSpace(w.rest) == "refused" {
			l.Refused = true
		} else {
			l.Why = w.next()
		}
		return l, nil
	case "wrote":
		r := &Wrote{Link: w.link()}
		w.expect("msgs")
		r.Msgs = atoi(w.next())
		w.expect("bytes")
		r.Bytes = atoi(w.next())
		return r, nil
	case "paused", "resumed":
		return &Paused{Link: w.link(), On: word == "paused"}, nil
	case "addrs":
		a := &Addrs{}
		for w.more() {
			a.Own = append(a.Own, netip.MustParsePrefix(w.next()))
		}
		return a, nil
	case "found":
		f := &Found{ID: w.id()}
		w.expect("by")
		f.Source = w.next()
		for w.more() && !strings.HasPrefix(w.rest, "key ") {
			f.Endpoints = append(f.Endpoints, endpoint(w.next()))
		}
		f.Key = w.key()
		return f, nil
	case "tick":
		return &Tick{}, nil
	case "woke":
		return &Woke{}, nil
	case "revoked":
		return &Revoked{Key: scriptKey(w.next())}, nil
	}
	return nil, fmt.Errorf("no such input")
}

// parseMsg reads the text of msgString.
func parseMsg(text string) zre.Msg {
	kind, rest, _ := strings.Cut(text, " seq ")
	w := &words{rest: rest}
	m := zre.Msg{Seq: uint16(atoi(w.next()))}
	for k := range 256 {
		if zre.Kind(k).String() == kind {
			m.Kind = zre.Kind(k)
		}
	}
	switch m.Kind {
	case zre.KindHello:
		m.Hello = parseHello(&m, w)
	case zre.KindJoin, zre.KindLeave:
		w.expect("group")
		m.Group = w.next()
		w.expect("status")
		m.Status = byte(atoi(w.next()))
	case zre.KindShout:
		w.expect("group")
		m.Group = w.next()
	case zre.KindElect, zre.KindLeader:
		w.expect("group")
		m.Group = w.next()
		w.expect("node")
		m.Node = w.next()
	}
	m.Content = w.frames()
	return m
}

// parseFlood reads "in2 from 2 count 1000".
func parseFlood(text string) *Read {
	w := &words{rest: text}
	r := &Read{Link: w.link()}
	w.expect("from")
	seq := atoi(w.next())
	w.expect("count")
	for i := range atoi(w.next()) {
		r.Msgs = append(r.Msgs, zre.Msg{Kind: zre.KindWhisper, Seq: uint16(seq + i), Content: [][]byte{{}}})
	}
	return r
}

func parseHello(m *zre.Msg, w *words) *zre.Hello {
	h := &zre.Hello{}
	w.expect("endpoint")
	h.Endpoint = w.next()
	w.expect("groups")
	list, rest, _ := strings.Cut(w.rest, "]")
	w.rest = rest
	h.Groups = strings.Fields(strings.TrimLeft(list, " ["))
	w.expect("status")
	m.Status = byte(atoi(w.next()))
	w.expect("name")
	h.Name = w.next()
	for w.more() {
		k, v, _ := strings.Cut(w.next(), "=")
		h.Headers = append(h.Headers, zre.Header{Name: k, Value: v})
	}
	return h
}

// parseCommand reads the text of Command.String. It returns nil for other texts.
func parseCommand(text string, ids map[string]zre.ID) Command {
	w := &words{text, ids}
	switch w.next() {
	case "join":
		return &JoinGroup{Group: w.next()}
	case "leave":
		return &LeaveGroup{Group: w.next()}
	case "whisper":
		return &WhisperTo{Peer: w.id(), Content: w.frames()}
	case "shout":
		return &ShoutTo{Group: w.next(), Content: w.frames()}
	case "partial":
		w.expect("shout")
		return &ShoutTo{Group: w.next(), Content: w.frames(), Partial: true}
	case "connect":
		return &ConnectTo{Endpoint: endpoint(w.next()), Key: w.key()}
	case "stop":
		return &StopNode{Now: w.rest == "now", Flush: w.rest == "flush"}
	case "latest":
		return &ShoutLatest{Group: w.next(), Key: w.next(), Content: w.frames()}
	}
	return nil
}

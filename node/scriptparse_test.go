package node

import (
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

func (s *script) parseID(l *enginetest.Line) zre.ID {
	id := l.HexID()
	if whole, ok := s.ids[id]; ok {
		return whole
	}
	return id
}

func parseLink(l *enginetest.Line) Link { return Link(l.Numbered()) }

func parseKey(l *enginetest.Line) curve.Key { return curve.Key(l.Hex(len(curve.Key{}))) }

// optionalKey reads "key" and the first 8 hex digits of a key, unless the line has ended.
func optionalKey(l *enginetest.Line) curve.Key {
	if !l.More() {
		return curve.Key{}
	}
	return parseKey(l.After("key"))
}

func parseFrames(l *enginetest.Line) [][]byte {
	var frames [][]byte
	for l.More() {
		word := l.Text()
		if n, long := strings.CutPrefix(word, "<"); long && l.Accept("bytes>") {
			word = strings.Repeat("x", l.Part(n).Number()) // scripts have only the length of long frames
		}
		frames = append(frames, []byte(word))
	}
	return frames
}

// parseInput reads the text of Input.String.
func (s *script) parseInput(l *enginetest.Line) Input {
	switch word := l.Word(); word {
	case "heard":
		h := &Heard{Beacon: zre.Beacon{ID: s.parseID(l), Port: uint16(l.After("port").Number())}}
		h.From = netip.MustParseAddr(l.After("from").Word())
		if l.Accept("age") {
			h.Age = l.Duration()
		}
		h.Beacon.Key = optionalKey(l)
		h.Beacon.Secure = h.Beacon.Key != [32]byte{}
		return h
	case "up":
		return s.parseUp(l)
	case "accepted":
		return s.parseAccepted(l)
	case "reversed", "callback-wanted", "listening":
		return s.parsePathInput(word, l)
	case "read":
		r := &Read{Link: parseLink(l)}
		for l.After("|"); l.More(); {
			r.Msgs = append(r.Msgs, parseMsg(l.Part(l.Until(" | "))))
		}
		return r
	case "receiving":
		return &Receiving{Link: parseLink(l)}
	case "drained":
		return &Drained{Link: parseLink(l)}
	case "malformed":
		return &Malformed{Link: parseLink(l), What: l.Text()}
	case "lost":
		lost := &Lost{Link: parseLink(l), Refused: l.Accept("refused"), Broken: l.Accept("broken")}
		lost.Why = l.Text()
		return lost
	case "wrote":
		return &Wrote{Link: parseLink(l), Msgs: l.After("msgs").Number(), Bytes: l.After("bytes").Number()}
	case "paused", "resumed":
		return &Paused{Link: parseLink(l), On: word == "paused"}
	case "consumed":
		return &Consumed{Link: parseLink(l)}
	case "credit":
		return parseCredit(l)
	case "addrs":
		return parseAddrs(l)
	case "found":
		f := &Found{ID: s.parseID(l)}
		f.Source = l.After("by").Text()
		for l.More() && !strings.HasPrefix(l.Rest(), "key ") {
			f.Endpoints = append(f.Endpoints, l.Endpoint())
		}
		f.Key = optionalKey(l)
		return f
	case "resolved":
		return parseResolved(l)
	case "tick":
		return &Tick{}
	case "woke":
		return parseWoke(l)
	case "revoked":
		return &Revoked{Key: parseKey(l)}
	}
	l.Fail("no such input")
	return nil
}

func parseCredit(l *enginetest.Line) *Credit {
	c := &Credit{Link: parseLink(l), Unlimited: l.Accept("unlimited")}
	if !c.Unlimited {
		c.Msgs = l.After("msgs").Number()
		c.Bytes = l.After("bytes").Number()
	}
	return c
}

func parseResolved(l *enginetest.Line) *Resolved {
	r := &Resolved{Host: l.Text()}
	for l.More() {
		r.Addrs = append(r.Addrs, netip.MustParseAddr(l.Text()))
	}
	return r
}

func parseAddrs(l *enginetest.Line) *Addrs {
	a := &Addrs{}
	for l.More() {
		a.Own = append(a.Own, netip.MustParsePrefix(l.Text()))
	}
	return a
}

func (s *script) parseUp(l *enginetest.Line) *Up {
	u := &Up{Link: parseLink(l), Local: l.After("local").AddrPort(), Remote: l.After("remote").AddrPort()}
	if l.Accept("peer") {
		u.Peer = s.parseID(l)
	}
	if l.Accept("rtt") {
		u.RoundTrip = l.Duration()
	}
	u.Preambles = l.Accept("preambles")
	u.Leaf = l.Accept("leaf")
	if l.Accept("relay") {
		u.Relay = s.parseID(l)
	}
	return u
}

func (s *script) parseAccepted(l *enginetest.Line) *Accepted {
	in := &Accepted{Link: parseLink(l), Peer: s.parseID(l.After("peer")), Remote: l.After("remote").AddrPort()}
	switch {
	case l.Accept("reverse"):
		in.Path = Reverse
	case l.Accept("relay"):
		in.Path = Relayed
		in.Relay = s.parseID(l)
	}
	in.Key = optionalKey(l)
	return in
}

func (s *script) parsePathInput(word string, l *enginetest.Line) Input {
	switch word {
	case "reversed":
		return &Reversed{Peer: s.parseID(l), Remote: l.After("remote").AddrPort(), Replaces: Link(l.After("replaces").Number())}
	case "callback-wanted":
		return &CallbackWanted{Peer: s.parseID(l), Nonce: l.After("nonce").Uint64()}
	}
	return &Listening{Ports: parsePorts(l.Rest())}
}

// parseMsg reads the text of msgString.
func parseMsg(l *enginetest.Line) zre.Msg {
	kind := l.Until(" seq ")
	m := zre.Msg{Seq: uint16(l.Number())}
	for k := range 256 {
		if zre.Kind(k).String() == kind {
			m.Kind = zre.Kind(k)
		}
	}
	switch m.Kind {
	case zre.KindHello:
		m.Hello = parseHello(&m, l)
	case zre.KindJoin, zre.KindLeave:
		m.Group = l.After("group").Text()
		m.Status = byte(l.After("status").Number())
	case zre.KindShout:
		m.Group = l.After("group").Text()
	case zre.KindElect, zre.KindLeader:
		m.Group = l.After("group").Text()
		if l.After("node"); m.Group == pathGroup {
			m.Node = l.Until(" | ")
			return m
		}
		m.Node = l.Text()
	}
	m.Content = parseFrames(l)
	return m
}

// parseFlood reads "in2 from 2 count 1000".
func parseFlood(l *enginetest.Line) *Read {
	r := &Read{Link: parseLink(l)}
	seq := l.After("from").Number()
	for i := range l.After("count").Number() {
		r.Msgs = append(r.Msgs, zre.Msg{Kind: zre.KindWhisper, Seq: uint16(seq + i), Content: [][]byte{{}}})
	}
	return r
}

func parseHello(m *zre.Msg, l *enginetest.Line) *zre.Hello {
	h := &zre.Hello{}
	h.Endpoint = l.After("endpoint").Text()
	h.Groups = strings.Fields(strings.TrimPrefix(l.After("groups").Until("]"), "["))
	m.Status = byte(l.After("status").Number())
	h.Name = l.After("name").Text()
	for l.More() {
		k, v, _ := strings.Cut(l.Text(), "=")
		h.Headers = append(h.Headers, zre.Header{Name: k, Value: v})
	}
	return h
}

// parseCommand reads the text of Command.String. It returns nil for other texts.
func (s *script) parseCommand(l *enginetest.Line) Command {
	switch l.Word() {
	case "join":
		return &JoinGroup{Group: l.Text()}
	case "leave":
		return &LeaveGroup{Group: l.Text()}
	case "whisper":
		return &WhisperTo{Peer: s.parseID(l), Content: parseFrames(l)}
	case "upkeep":
		return &WhisperTo{Peer: s.parseID(l.After("whisper")), Content: parseFrames(l), IsUpkeep: true}
	case "answer":
		c := &WhisperTo{Peer: s.parseID(l.After("whisper")), Content: parseFrames(l)}
		c.IsAnswer = true
		return c
	case "shout":
		return &ShoutTo{Group: l.Text(), Content: parseFrames(l)}
	case "partial":
		return &ShoutTo{Group: l.After("shout").Text(), Content: parseFrames(l), Partial: true}
	case "connect":
		return &ConnectTo{Endpoint: l.Endpoint(), Key: optionalKey(l)}
	case "stop":
		return &StopNode{Now: l.Rest() == "now", Flush: l.Rest() == "flush"}
	case "latest":
		return &ShoutLatest{Group: l.Text(), Key: l.Text(), Content: parseFrames(l)}
	}
	return nil
}

func parseWoke(l *enginetest.Line) *Woke {
	w := &Woke{}
	if l.Accept("after") {
		w.Slept = l.Duration()
	}
	return w
}

package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// TestScripts plays testdata/*.txt against the engine. Besides the inputs and
// commands, as their String methods print them, a script may say
//
//	config KEY VALUE…     before start: id, seed, name, group, contest, header,
//	                      cluster, incarnation, port, static, advertise,
//	                      interval, evasive, expired, lowpower, slowpeer, queuemsgs, queuebytes, groups, peers,
//	                      nobeacon, key, noreverse, relay, leaf, remembered, layer
//	uuid ID FORM          the rest of ID: v4, or swapped as .NET writes it
//	start                 at time 0
//	run 5s                tick whenever Next says so, until 5s
//	wake-at 25s           this process does not run before the next input
//	manual-writes         the network takes nothing by itself: see Wrote
//	first-ping            before start: send the PING that follows the ENTER of a third-party peer
//	show-beacons          print them
//	peers                 the snapshot of those that entered
//	known                 of all peers, for diagnosis
//	leaders               of the groups that have one
//	out1 seq 65533        the last sequence number sent there
//	A0000000 seq 65533    the last sequence number received from that peer
//
// Every input and command is preceded by its time: "1.5s heard …". An ID is
// written as its first 8 hex digits; the others are zero. The node's own is
// FF000000 unless config says otherwise. One more input stands for four: "10ms meet A0000000 in2 endpoint …"
// is a beacon heard, our link up, a link accepted and the HELLO read from it; with
// "meet-ours" the link up announces the peer's ID, as this library does, and with
// "meet-paths" also preambles. And "flood in2 from 2 count 1000" is that number of whispers, read at once.
// "check A0000000 since 1s" calls CheckAlive, "mark" calls Marks, and "confirm" calls Confirm.
// "barrier [GROUP]" calls Barrier, and "check-barrier" calls its result.
func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{ids: map[zre.ID]zre.ID{}, cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: 1}}
		return func(command string) string { return s.do(enginetest.Read(t, command)) }
	})
}

type script struct {
	ids map[zre.ID]zre.ID // IDs that are not zero after the first 8 digits, by their short form
	cfg Config
	e   *Engine
	now mono.Time
	fx  Effects
	// marks are those that Confirm has not decided.
	marks []*Mark
	// isBarrierPassed is the result of the latest call of Barrier.
	isBarrierPassed func(now mono.Time, isBehind bool, fx *Effects) bool
	// dialed is the last link that was requested.
	dialled Link
	// asleep is true after wake-at: no tick runs before the next input.
	asleep bool
	// beacons is whether to print beacons, which most scripts do not show.
	beacons bool
	// manualWrites is whether the script has a Wrote for each message. Otherwise the network accepts
	// everything immediately.
	manualWrites bool
	// firstPing is whether a third-party peer is sent a PING when it enters, as it is outside of scripts.
	firstPing bool
}

func (s *script) do(l *enginetest.Line) string {
	switch {
	case l.Accept("config"):
		s.config(l)
	case l.Accept("uuid"):
		s.uuid(l)
	case l.Accept("show-beacons"):
		s.beacons = true
	case l.Accept("first-ping"):
		s.firstPing = true
	case l.Accept("manual-writes"):
		s.manualWrites = true
	case l.Accept("start"):
		e, err := New(s.cfg)
		if err != nil {
			return "error: " + err.Error()
		}
		s.e = e
		if !s.firstPing { // Otherwise the script tests the default of New.
			e.skipsFirstPing = true
		}
		e.Start(s.now, &s.fx)
		return s.effects("")
	case l.Accept("run"):
		return l.RunTo(&s.now, s.e.Next, s.tick)
	case l.Accept("wake-at"):
		s.now = l.Time(s.now)
		s.asleep = true
	case l.Accept("peers"):
		return s.peers()
	case l.Accept("known"):
		return s.known()
	case l.Accept("leaders"):
		return s.leaders()
	case strings.Fields(l.Rest() + " -")[1] == "seq":
		s.fastForward(l)
	default:
		return s.timed(l)
	}
	return ""
}

// timed lets time pass, and plays the input or command that follows the time.
func (s *script) timed(l *enginetest.Line) (out string) {
	if s.asleep {
		s.now = l.Time(s.now)
		s.asleep = false
	} else {
		out = l.RunTo(&s.now, s.e.Next, s.tick)
	}
	text := l.Rest()
	out += s.act(l)
	if next := s.e.Next(); next <= s.now && text != "stop" && !strings.HasPrefix(text, "connect") {
		l.Fail("Next is %s, not later than now", next)
	}
	return out
}

// act plays one input or command.
func (s *script) act(l *enginetest.Line) string {
	switch {
	case l.Accept("meet"):
		return s.meet(l, "")
	case l.Accept("meet-ours"):
		return s.meet(l, " peer ID")
	case l.Accept("meet-paths"):
		return s.meet(l, " peer ID preambles")
	case l.Accept("check"):
		state, isDecided := s.e.CheckAlive(s.now, s.parseID(l), mono.Time(l.After("since").Duration()), &s.fx)
		if !isDecided {
			return s.effects("") + "undecided\n"
		}
		return s.effects("") + state.String() + "\n"
	case l.Accept("mark"):
		s.marks = append(s.marks, s.e.Marks(s.now)...)
		return ""
	case l.Accept("confirm"):
		return s.confirm(l)
	case l.Accept("barrier"):
		s.isBarrierPassed = s.e.Barrier(s.now, l.Rest())
		return ""
	case l.Accept("check-barrier"):
		return s.checkBarrier(l)
	case l.Accept("flood"):
		s.e.Step(s.now, parseFlood(l), &s.fx)
		return s.effects("")
	}
	text := l.Rest()
	if c := s.parseCommand(l.Part(text)); c != nil {
		if err := s.e.Do(s.now, c, &s.fx); err != nil {
			return "error: " + err.Error() + "\n" + s.effects("")
		}
		return s.effects("")
	}
	in := s.parseInput(l)
	if in.String() != text {
		l.Fail("%q is printed as %q", text, in)
	}
	s.e.Step(s.now, in, &s.fx)
	return s.effects("")
}

// meet plays how a healthy peer and this node find each other. ready is what the peer announces.
func (s *script) meet(l *enginetest.Line, ready string) string {
	id, in := l.Word(), l.Word()
	hello := "HELLO seq 1 " + l.Rest()
	at := addrOf(l.After("endpoint").Endpoint())
	act := func(format string, args ...any) string { return s.act(l.Part(fmt.Sprintf(format, args...))) }
	out := act("heard %s port %d from %s", id, at.Port(), at.Addr())
	announced := strings.Replace(ready, "ID", id, 1)
	out += act("up %s local 10.0.0.1:33000 remote %s%s", s.dialled, at, announced)
	out += act("accepted %s peer %s remote %s:44000", in, id, at.Addr())
	return out + act("read %s | %s", in, hello)
}

func (s *script) tick() string {
	s.e.Step(s.now, &Tick{}, &s.fx)
	return s.effects(s.now.String() + " ")
}

func (s *script) effects(prefix string) string {
	if !s.beacons {
		s.fx.Beacons = s.fx.Beacons[:0]
	}
	for i := range s.fx.Dials {
		s.dialled = s.fx.Dials[i].Link
	}
	var b strings.Builder
	if err := checkState(s.e, s.now); err != nil {
		fmt.Fprintln(&b, "broken invariant:", err)
	}
	for line := range strings.Lines(s.fx.String()) {
		b.WriteString(prefix + line)
	}
	sends := slices.Clone(s.fx.Sends)
	s.fx.Reset()
	for i := 0; i < len(sends) && !s.manualWrites; i++ {
		m := sends[i].Msg
		s.e.Step(s.now, &Wrote{Link: sends[i].Link, Msgs: 1, Bytes: zre.HeadSize(m) + framing.Size(m.Content)}, &s.fx)
		b.WriteString(s.effects(prefix))
	}
	return b.String()
}

func (s *script) peers() string {
	var b strings.Builder
	for _, p := range s.e.Peers() {
		state := strings.ToLower(p.State.String())
		fmt.Fprintf(&b, "%s %s %s %v %s rtt %s queued %d\n", short(p.ID), p.Name, p.Endpoint, p.Groups, state, p.RTT, p.QueuedMsgs)
		if p.Path != Direct {
			fmt.Fprintf(&b, "%s has the path %s\n", short(p.ID), p.Path)
		}
	}
	return b.String()
}

func (s *script) leaders() string {
	var b strings.Builder
	for _, el := range s.e.elections.sorted {
		if id, ok := s.e.Leader(el.group); ok {
			fmt.Fprintf(&b, "%s leads %s\n", short(id), el.group)
		}
	}
	return b.String()
}

// uuid sets the bits that show which implementation made an ID.
func (s *script) uuid(l *enginetest.Line) {
	name := l.HexID()
	id := name
	id[8] = 0x80
	switch l.Word() {
	case "v4":
		id[6] = 0x40
	case "swapped":
		id[7] = 0x40
	default:
		l.Fail("no such form")
	}
	s.ids[name] = id
}

// fastForward sets a sequence number, so that a script about its wrap needs few lines.
func (s *script) fastForward(l *enginetest.Line) {
	who := l.Part(l.Word())
	seq := uint16(l.After("seq").Number())
	if strings.HasPrefix(who.Rest(), "out") {
		s.e.links.outbound[parseLink(who)].mailbox.lastSeq = seq
		return
	}
	s.e.peers.get(s.parseID(who)).recv.lastSeq = seq
}

func (s *script) config(l *enginetest.Line) {
	switch l.Word() {
	case "id":
		s.cfg.ID = s.parseID(l)
	case "layer":
		prefix := l.Rest()
		s.cfg.IsLayer = func(content [][]byte) bool { return strings.HasPrefix(string(content[0]), prefix) }
	case "seed":
		s.cfg.Seed = l.Uint64()
	case "name":
		s.cfg.Name = l.Rest()
	case "group":
		s.cfg.Groups = append(s.cfg.Groups, l.Rest())
	case "contest":
		s.cfg.Contest = append(s.cfg.Contest, l.Rest())
	case "header":
		s.cfg.Headers = append(s.cfg.Headers, zre.Header{Name: l.Until("="), Value: l.Rest()})
	case "cluster":
		s.cfg.Cluster = l.Rest()
	case "incarnation":
		s.cfg.Incarnation = l.Uint64()
	case "port":
		s.cfg.Port = uint16(l.Number())
	case "static":
		s.cfg.Static = append(s.cfg.Static, Target{Endpoint: l.Endpoint(), Key: optionalKey(l)})
	case "key":
		s.cfg.Key = parseKey(l)
	case "advertise":
		s.cfg.Advertise = append(s.cfg.Advertise, l.Endpoint())
	case "interval":
		s.cfg.Interval = l.Duration()
	case "lowpower":
		s.cfg.LowPower = true
	case "evasive":
		s.cfg.Evasive = l.Duration()
	case "expired":
		s.cfg.Expired = l.Duration()
	case "slowpeer":
		s.cfg.SlowPeer = l.Duration()
	case "queuemsgs":
		s.cfg.Limits.QueueMsgs = l.Number()
	case "queuebytes":
		s.cfg.Limits.QueueBytes = l.Number()
	case "groups":
		s.cfg.Limits.Groups = l.Number()
	case "peers":
		s.cfg.Limits.Peers = l.Number()
	case "noreverse":
		s.cfg.NoReverse = true
	case "leaf":
		s.cfg.Leaf = true
	case "relay":
		s.cfg.Relay = true
	case "remembered":
		s.cfg.Static = append(s.cfg.Static, Target{Endpoint: l.Endpoint(), Remembered: true})
	case "nobeacon":
		s.cfg.Beacon = false
	default:
		l.Fail("no such key")
	}
}

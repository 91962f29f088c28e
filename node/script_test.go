package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/golden"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// TestScripts plays testdata/*.txt against the engine. Besides the inputs and
// commands, as their String methods print them, a script may say
//
//	config KEY VALUE…     before start: id, seed, name, group, contest, header,
//	                      cluster, incarnation, port, static, advertise,
//	                      interval, evasive, expired, lowpower, slowpeer, queuemsgs, queuebytes, groups, peers,
//	                      nobeacon, key
//	uuid ID FORM          the rest of ID: v4, or swapped as .NET writes it
//	start                 at time 0
//	run 5s                tick whenever Next says so, until 5s
//	wake-at 25s           this process does not run before the next input
//	manual-writes         the network takes nothing by itself: see Wrote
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
// "meet-ours" the link up announces the peer's ID, as this library does. And
// "flood in2 from 2 count 1000" is that number of whispers, read at once.
func TestScripts(t *testing.T) {
	golden.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{
			t: t, ids: map[string]zre.ID{},
			cfg: Config{ID: scriptID("FF000000"), Port: 40000, Beacon: true, Seed: 1},
		}
		return s.do
	})
}

type script struct {
	t   *testing.T
	ids map[string]zre.ID
	cfg Config
	e   *Engine
	now mono.Time
	fx  Effects
	// dialed is the last link that was requested.
	dialled Link
	// asleep is true after wake-at: no tick runs before the next input.
	asleep bool
	// beacons is whether to print beacons, which most scripts do not show.
	beacons bool
	// manualWrites is whether the script has a Wrote for each message. Otherwise the
	// network accepts everything at once.
	manualWrites bool
}

func (s *script) do(line string) string {
	word, rest, _ := strings.Cut(line, " ")
	switch word {
	case "config":
		s.config(rest)
		return ""
	case "uuid":
		s.uuid(rest)
		return ""
	case "show-beacons":
		s.beacons = true
		return ""
	case "manual-writes":
		s.manualWrites = true
		return ""
	case "start":
		e, err := New(s.cfg)
		if err != nil {
			return "error: " + err.Error()
		}
		s.e = e
		e.Start(s.now, &s.fx)
		return s.effects("")
	case "run":
		return s.run(rest)
	case "wake-at":
		s.now, s.asleep = s.time(rest), true
		return ""
	case "peers":
		return s.peers()
	case "known":
		return s.known()
	case "leaders":
		return s.leaders()
	}
	if n, ok := strings.CutPrefix(rest, "seq "); ok {
		s.fastForward(word, uint16(atoi(n)))
		return ""
	}
	at := s.time(word)
	out := ""
	if !s.asleep {
		out = s.until(at)
	}
	s.now, s.asleep = at, false
	out += s.act(rest)
	if next := s.e.Next(); next <= s.now && rest != "stop" && !strings.HasPrefix(rest, "connect") {
		s.t.Errorf("%q: Next is %s, not later than now", line, next)
	}
	return out
}

func (s *script) time(text string) mono.Time {
	at, err := time.ParseDuration(text)
	if err != nil {
		s.t.Fatalf("%q: want a time or a word of TestScripts", text)
	}
	if mono.Time(at) < s.now {
		s.t.Fatalf("%s is before %s", text, s.now)
	}
	return mono.Time(at)
}

// act plays one input or command.
func (s *script) act(text string) string {
	if hello, ok := strings.CutPrefix(text, "meet "); ok {
		return s.meet(hello, false)
	}
	if hello, ok := strings.CutPrefix(text, "meet-ours "); ok {
		return s.meet(hello, true)
	}
	if flood, ok := strings.CutPrefix(text, "flood "); ok {
		s.e.Step(s.now, parseFlood(flood), &s.fx)
		return s.effects("")
	}
	if c := parseCommand(text, s.ids); c != nil {
		if err := s.e.Do(s.now, c, &s.fx); err != nil {
			return "error: " + err.Error() + "\n" + s.effects("")
		}
		return s.effects("")
	}
	in, err := parseInput(text, s.ids)
	if err != nil {
		s.t.Fatalf("%q: %v", text, err)
	}
	if in.String() != text {
		s.t.Fatalf("read %q but that is printed as %q", text, in)
	}
	s.e.Step(s.now, in, &s.fx)
	return s.effects("")
}

// meet plays how a healthy peer and this node find each other.
func (s *script) meet(text string, ours bool) string {
	w := &words{rest: text}
	id, in := w.next(), w.next()
	hello := "HELLO seq 1 " + w.rest
	w.expect("endpoint")
	at := addrOf(endpoint(w.next()))
	out := s.act(fmt.Sprintf("heard %s port %d from %s", id, at.Port(), at.Addr()))
	up := fmt.Sprintf("up %s local 10.0.0.1:33000 remote %s", s.dialled, at)
	if ours {
		up += " peer " + id
	}
	out += s.act(up)
	out += s.act(fmt.Sprintf("accepted %s peer %s remote %s:44000", in, id, at.Addr()))
	return out + s.act(fmt.Sprintf("read %s | %s", in, hello))
}

func (s *script) run(to string) string {
	at := s.time(to)
	out := s.until(at)
	s.now = at
	return out
}

// until runs the ticks before at.
func (s *script) until(at mono.Time) string {
	var b strings.Builder
	for n := 0; s.e.Next() < at; n++ {
		if n > 100_000 {
			s.t.Fatalf("the engine asks for a tick at %s for ever", s.e.Next())
		}
		s.now = s.e.Next()
		s.e.Step(s.now, &Tick{}, &s.fx)
		b.WriteString(s.effects(s.now.String() + " "))
	}
	return b.String()
}

func (s *script) effects(prefix string) string {
	if !s.beacons {
		s.fx.Beacons = s.fx.Beacons[:0]
	}
	for i := range s.fx.Dials {
		s.dialled = s.fx.Dials[i].Link
	}
	var b strings.Builder
	for line := range strings.Lines(s.fx.String()) {
		b.WriteString(prefix + line)
	}
	sends := slices.Clone(s.fx.Sends)
	s.fx.Reset()
	for i := 0; i < len(sends) && !s.manualWrites; i++ {
		m := sends[i].Msg
		s.e.Step(s.now, &Wrote{Link: sends[i].Link, Msgs: 1, Bytes: zre.HeadSize(m) + contentSize(m.Content)}, &s.fx)
		b.WriteString(s.effects(prefix))
	}
	return b.String()
}

func (s *script) peers() string {
	var b strings.Builder
	for _, p := range s.e.Peers() {
		state := strings.ToLower(p.State.String())
		fmt.Fprintf(&b, "%s %s %s %v %s rtt %s queued %d\n", short(p.ID), p.Name, p.Endpoint, p.Groups, state, p.RTT, p.QueuedMsgs)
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
func (s *script) uuid(text string) {
	name, form, _ := strings.Cut(text, " ")
	id := scriptID(name)
	id[8] = 0x80
	switch form {
	case "v4":
		id[6] = 0x40
	case "swapped":
		id[7] = 0x40
	default:
		s.t.Fatalf("uuid %q: no such form", form)
	}
	s.ids[name] = id
}

// fastForward sets a sequence number, so that a script about its wrap needs few lines.
func (s *script) fastForward(who string, seq uint16) {
	if n, ok := strings.CutPrefix(who, "out"); ok {
		s.e.outs[Link(atoi(n))].box.seq = seq
		return
	}
	s.e.peers.get((&words{who, s.ids}).id()).recv.lastSeq = seq
}

func (s *script) config(text string) {
	key, value, _ := strings.Cut(text, " ")
	duration := func() time.Duration {
		d, err := time.ParseDuration(value)
		if err != nil {
			s.t.Fatal(err)
		}
		return d
	}
	switch key {
	case "id":
		s.cfg.ID = (&words{rest: value, ids: s.ids}).id()
	case "seed":
		seed, err := strconv.ParseUint(value, 10, 64)
		if err != nil {
			s.t.Fatal(err)
		}
		s.cfg.Seed = seed
	case "name":
		s.cfg.Name = value
	case "group":
		s.cfg.Groups = append(s.cfg.Groups, value)
	case "contest":
		s.cfg.Contest = append(s.cfg.Contest, value)
	case "header":
		k, v, _ := strings.Cut(value, "=")
		s.cfg.Headers = append(s.cfg.Headers, zre.Header{Name: k, Value: v})
	case "cluster":
		s.cfg.Cluster = value
	case "incarnation":
		s.cfg.Incarnation = uint64(atoi(value))
	case "port":
		s.cfg.Port = uint16(atoi(value))
	case "static":
		w := &words{rest: value}
		s.cfg.Static = append(s.cfg.Static, Target{Endpoint: endpoint(w.next()), Key: w.key()})
	case "key":
		s.cfg.Key = scriptKey(value)
	case "advertise":
		s.cfg.Advertise = append(s.cfg.Advertise, endpoint(value))
	case "interval":
		s.cfg.Interval = duration()
	case "lowpower":
		s.cfg.LowPower = true
	case "evasive":
		s.cfg.Evasive = duration()
	case "expired":
		s.cfg.Expired = duration()
	case "slowpeer":
		s.cfg.SlowPeer = duration()
	case "queuemsgs":
		s.cfg.Limits.QueueMsgs = atoi(value)
	case "queuebytes":
		s.cfg.Limits.QueueBytes = atoi(value)
	case "groups":
		s.cfg.Limits.Groups = atoi(value)
	case "peers":
		s.cfg.Limits.Peers = atoi(value)
	case "nobeacon":
		s.cfg.Beacon = false
	default:
		s.t.Fatalf("config %q: no such key", key)
	}
}

func endpoint(s string) zre.Endpoint {
	ep, err := zre.ParseEndpoint(s)
	if err != nil {
		panic(err)
	}
	return ep
}

func atoi(s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		panic(err)
	}
	return n
}

func scriptID(s string) zre.ID {
	id, err := zre.ParseID(s + strings.Repeat("0", 32-len(s)))
	if err != nil {
		panic(err)
	}
	return id
}

func addrPort(s string) netip.AddrPort { return netip.MustParseAddrPort(s) }

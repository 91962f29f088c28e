package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// FuzzEngine turns bytes into inputs and commands in any order, sensible or not, for a few
// peers, addresses and links. An observer checks the engine after each of them.
func FuzzEngine(f *testing.F) {
	for seed := range uint64(8) {
		f.Add(randomBytes(seed, 400))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, secure := range []bool{false, true} {
			if err := newFuzzer(t, data, secure).run(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// TestRandomInputs does the same in every test run, with bytes from seeds.
func TestRandomInputs(t *testing.T) {
	t.Parallel()
	for seed := range long.Pick[uint64](300, 1500) {
		fz := newFuzzer(t, randomBytes(seed, 1200), seed%3 == 0)
		if err := fz.run(); err != nil {
			for _, line := range fz.log[max(0, len(fz.log)-30):] {
				t.Log(line)
			}
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func randomBytes(seed uint64, n int) []byte {
	rng := rand.New(rand.NewPCG(seed, 36))
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

type fuzzer struct {
	*observer
	data []byte
	now  mono.Time
	fx   Effects
	outs []Link // all links so far, closed ones too
	ins  []Link
	// secure is whether connections are authenticated. keys has them.
	secure bool
	keys   map[Link]curve.Key
	paths  bool // see pathInput
	dials  map[Link]Dial

	ids  map[Link]zre.ID
	seqs map[Link]uint16 // the last sequence number that the peer sent
	log  []string
}

var (
	fuzzIDs   = []zre.ID{{0xA0}, {0: 0xB0, 6: 0x40, 8: 0x80}, {0xC0}, {0xFF}, {}}
	fuzzKeys  = []curve.Key{{0xA1}, {0xB2}, {0xE5}}
	fuzzAddrs = []netip.Addr{
		netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2"),
		netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("fe80::2%eth0"),
	}
	fuzzHosts  = []string{"10.0.0.1", "10.0.0.2", "127.0.0.1", "[fe80::2]", "name", "(null)", "0.0.0.0"}
	fuzzGroups = []string{"A", "B", "C", "D"}
	fuzzWaits  = []time.Duration{ // mostly milliseconds, as in a real mesh
		0, 1e6, 1e6, 2e6, 10e6, 20e6, 60e6, 60e6, 80e6, 200e6, 500e6, 1e9, 2e9, 6e9, 31e9,
	}
)

func newFuzzer(t *testing.T, data []byte, secure bool) *fuzzer {
	var own, static curve.Key
	if secure {
		own, static = curve.Key{0xFF}, fuzzKeys[0]
	}
	paths := len(data) > 0 && data[0]%2 == 0
	e, err := New(Config{
		ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: uint64(len(data)), Groups: []string{"A"}, Contest: []string{"B"},
		Static: []Target{{Endpoint: zre.Endpoint{Host: "10.0.0.2", Port: 5000}, Key: static}}, Cluster: "red", Key: own,
		Relay:  paths,
		Limits: Limits{Peers: 2, Groups: 3, QueueMsgs: 6, QueueBytes: 600, Message: 400},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &fuzzer{
		observer: observe(e), data: data, secure: secure, paths: paths, dials: map[Link]Dial{},
		ids: map[Link]zre.ID{}, seqs: map[Link]uint16{}, keys: map[Link]curve.Key{},
	}
}

// n returns the next byte, reduced below bound.
func (f *fuzzer) n(bound int) int {
	if len(f.data) == 0 {
		return 0
	}
	b := f.data[0]
	f.data = f.data[1:]
	return int(b) % bound
}

func pick[T any](f *fuzzer, from []T) (one T) {
	if len(from) == 0 {
		return one
	}
	return from[f.n(len(from))]
}

// recent picks one of the last links in a list, since old ones matter less.
func (f *fuzzer) recent(from []Link) Link { return pick(f, from[max(0, len(from)-6):]) }

func (f *fuzzer) port() uint16 { return []uint16{5000, 5001, 40000}[f.n(3)] }

func (f *fuzzer) run() error {
	f.e.Start(f.now, &f.fx)
	if err := f.after(f.saw(&f.fx)); err != nil {
		return err
	}
	for len(f.data) > 0 {
		f.now = f.now.Add(pick(f, fuzzWaits))
		if c := f.command(); c != nil {
			f.log = append(f.log, fmt.Sprintf("%s %s", f.now, c))
			_, err := f.do(f.now, c, &f.fx)
			if err := f.after(err); err != nil {
				return err
			}
			continue
		}
		in := f.input()
		f.log = append(f.log, fmt.Sprintf("%s %s", f.now, in))
		if err := f.after(f.step(f.now, in, &f.fx)); err != nil {
			return err
		}
	}
	return nil
}

// after records the effects that the driver has to remember.
func (f *fuzzer) after(err error) error {
	for _, d := range f.fx.Dials {
		f.outs = append(f.outs, d.Link)
		f.dials[d.Link] = d
	}
	f.fx.Reset()
	return err
}

func (f *fuzzer) command() Command {
	switch f.n(30) {
	case 0:
		return &JoinGroup{Group: pick(f, fuzzGroups)}
	case 1:
		return &LeaveGroup{Group: pick(f, fuzzGroups)}
	case 2, 3, 4:
		return &WhisperTo{Peer: pick(f, fuzzIDs), Content: f.content()}
	case 5:
		return &ShoutLatest{Group: pick(f, fuzzGroups), Key: pick(f, fuzzGroups), Content: f.content()}
	case 6:
		return &ShoutTo{Group: pick(f, fuzzGroups), Content: f.content()}
	case 7:
		c := &ConnectTo{Endpoint: zre.Endpoint{Host: fuzzAddrs[f.n(3)].String(), Port: f.port()}}
		if f.secure && f.n(5) > 0 {
			c.Key = pick(f, fuzzKeys)
		}
		return c
	case 8:
		if f.n(40) == 0 {
			return &StopNode{Flush: f.n(2) == 0}
		}
	}
	return nil
}

func (f *fuzzer) content() [][]byte {
	c := make([][]byte, f.n(3))
	for i := range c {
		c[i] = make([]byte, 2*f.n(256))
	}
	return c
}

func (f *fuzzer) input() Input {
	if f.paths && f.n(8) == 0 {
		return f.pathInput()
	}
	switch f.n(17) {
	case 0, 1:
		port := f.port()
		if f.n(8) == 0 {
			port = 0
		}
		b := zre.Beacon{ID: pick(f, fuzzIDs), Port: port, Secure: (f.n(50) == 0) != f.secure}
		if f.secure {
			b.Key = f.key(b.ID)
		}
		return aged(&Heard{Beacon: b, From: pick(f, fuzzAddrs)}, pick(f, []time.Duration{0, 0, oldBeaconAge, staleBeaconAge}))
	case 2, 3:
		return f.upLink()
	case 4, 5:
		return f.accept()
	case 6, 7, 8, 9, 10:
		return f.read()
	case 11:
		return f.lose()
	case 12:
		return &Wrote{Link: f.recent(f.outs), Msgs: f.n(5), Bytes: f.n(200)}
	case 13:
		if f.n(3) == 0 {
			return &Receiving{Link: f.recent(f.ins)}
		}
		return &Paused{Link: f.recent(f.ins), On: f.n(2) == 0}
	case 14:
		return f.rare()
	case 15:
		return f.hint()
	}
	return &Tick{}
}

func (f *fuzzer) hint() Input {
	in := &Found{ID: pick(f, fuzzIDs), Source: []string{"gossip", "swim"}[f.n(2)]}
	for range f.n(3) {
		in.Endpoints = append(in.Endpoints, zre.Endpoint{Host: fuzzAddrs[f.n(3)].String(), Port: f.port()})
	}
	if f.secure && f.n(10) > 0 {
		in.Key = f.key(in.ID)
	}
	return in
}

func (f *fuzzer) rare() Input {
	switch f.n(8) {
	case 0:
		return &Woke{}
	case 5:
		if f.secure {
			return &Revoked{Key: pick(f, fuzzKeys)}
		}
	case 1:
		return &Malformed{Link: f.recent(f.ins), What: "cut"}
	case 2:
		return &Addrs{Own: []netip.Prefix{netip.PrefixFrom(fuzzAddrs[f.n(2)], 24)}}
	case 3:
		// A sequence number wraps after 65535 messages. Skip most of them.
		if l := f.links[f.recent(f.outs)]; l != nil && l.greeted && !l.ended {
			link := f.outs[0]
			for _, o := range f.outs {
				if f.links[o] == l {
					link = o
				}
			}
			l.seq, f.e.links.outbound[link].mailbox.lastSeq = 65530, 65530
		}
	case 4:
		if link := f.recent(f.ins); f.e.links.inbound[link] != nil && f.e.links.inbound[link].peer != nil {
			f.seqs[link], f.e.links.inbound[link].peer.recv.lastSeq = 65530, 65530
		}
	}
	return &Tick{}
}

func (f *fuzzer) upLink() Input {
	link := f.recent(f.outs)
	l := f.links[link]
	if l == nil || l.up {
		return &Tick{}
	}
	if !l.ended { // otherwise the input comes too late, which may happen
		f.opened(link)
	}
	addr := pick(f, fuzzAddrs)
	up := &Up{Link: link, Local: netip.AddrPortFrom(addr, 33000), Remote: netip.AddrPortFrom(addr, f.port())}
	if d := f.e.links.outbound[link]; d != nil && len(d.mailbox.endpoints) > 0 && addrOf(d.mailbox.endpoints[0]).IsValid() && f.n(4) > 0 {
		up.Remote = addrOf(d.mailbox.endpoints[0])
	}
	if f.n(3) == 0 {
		up.Peer = pick(f, fuzzIDs)
	}
	if f.paths {
		f.choosePath(up)
	}
	return up
}

func (f *fuzzer) accept() Input {
	link := Link(2 * (len(f.ins) + 1))
	f.ins = append(f.ins, link)
	f.opened(link)
	f.ids[link] = pick(f, fuzzIDs)
	in := &Accepted{Link: link, Peer: f.ids[link], Remote: netip.AddrPortFrom(pick(f, fuzzAddrs), 44000)}
	if f.paths {
		in.Path = Path(f.n(3))
	}
	if in.Path == Relayed {
		in.Relay = fuzzIDs[0]
	}
	if f.secure {
		in.Key = f.key(in.Peer)
		f.keys[link] = in.Key
	}
	return in
}

// key returns a key for a node, mostly the same one.
func (f *fuzzer) key(id zre.ID) curve.Key {
	if f.n(5) == 0 {
		return pick(f, fuzzKeys)
	}
	return fuzzKeys[int(id[0]>>4)%len(fuzzKeys)]
}

func (f *fuzzer) lose() Input {
	link := f.recent(f.outs)
	if f.n(2) == 0 {
		link = f.recent(f.ins)
	}
	if l := f.links[link]; l == nil || l.ended && f.n(2) == 0 {
		return &Tick{}
	}
	f.ended(link)
	return &Lost{Link: link, Refused: f.n(3) == 0, Why: "cut"}
}

func (f *fuzzer) read() Input {
	link := f.recent(f.ins)
	r := &Read{Link: link}
	for range f.n(6) + 1 {
		r.Msgs = append(r.Msgs, f.message(link))
	}
	return r
}

// message returns a message of a peer, mostly with the next sequence number.
func (f *fuzzer) message(link Link) zre.Msg {
	m := zre.Msg{Kind: zre.Kind(f.n(12)), Group: pick(f, fuzzGroups), Status: byte(f.n(256)), Node: pick(f, fuzzIDs).String()}
	if f.seqs[link] == 0 && f.n(8) > 0 {
		m.Kind = zre.KindHello
	}
	switch {
	case m.Kind == zre.KindHello:
		m.Group, f.seqs[link] = "", 0
		m.Hello = &zre.Hello{Endpoint: fmt.Sprintf("tcp://%s:%d", pick(f, fuzzHosts), f.port()), Name: "p"}
		m.Hello.Groups = fuzzGroups[:f.n(4)]
		if f.n(12) == 0 {
			m.Hello.Headers = zre.Headers{{Name: clusterHeader, Value: "blue"}}
		}
		if f.n(3) > 0 {
			m.Hello.Headers = append(m.Hello.Headers, f.ticket(link))
		}
		if f.secure && f.n(10) > 0 {
			key := f.keys[link]
			if f.n(10) == 0 {
				key = pick(f, fuzzKeys)
			}
			m.Hello.Headers = append(m.Hello.Headers, zre.Header{Name: zre.KeyHeader, Value: key.String()})
		}
	case m.Kind == zre.KindWhisper, m.Kind == zre.KindShout:
		m.Content = f.content()
	case f.paths && f.n(3) == 0:
		f.pathMessage(&m)
	case f.n(20) == 0:
		m.Node = "x"
	case f.n(8) == 0:
		f.acknowledges(link, &m)
	}
	f.seqs[link]++
	if f.seqs[link] == 65535 && f.ids[link] == fuzzIDs[1] {
		f.seqs[link] = 0 // this peer counts like zyre.js
	}
	if f.n(60) == 0 {
		f.seqs[link] += uint16(f.n(5))
	}
	m.Seq = f.seqs[link]
	return m
}

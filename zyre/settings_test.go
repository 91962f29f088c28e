package zyre

import (
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestZeroConfigWorks(t *testing.T) {
	t.Setenv("ZYRE_INTERFACE", "")
	t.Setenv("ZSYS_INTERFACE", "")
	s, err := (&Config{}).resolve()
	if err != nil {
		t.Fatal(err)
	}
	e := &s.engine
	if e.ID.IsZero() || e.Name != e.ID.String()[:6] || e.Seed == 0 {
		t.Errorf("ID %s, name %q, seed %d", e.ID, e.Name, e.Seed)
	}
	if e.Interval != time.Second || e.Evasive != 5*time.Second || e.Expired != 30*time.Second || e.SlowPeer != 10*time.Second {
		t.Errorf("periods %s %s %s %s", e.Interval, e.Evasive, e.Expired, e.SlowPeer)
	}
	if !e.Beacon || s.beacon.Port != 5670 || s.listen != ":0" || s.selective {
		t.Errorf("beacon %v on %d, listen %q, selective %v", e.Beacon, s.beacon.Port, s.listen, s.selective)
	}
	if l := s.limits; l.Peers != 4096 || l.EventBytes != 64<<20 || l.ConnsPerAddr != 2048 {
		t.Errorf("limits %+v", l)
	}
}

// The headers that this library adds count too, and the error says so.
func TestOwnHeadersCount(t *testing.T) {
	for _, c := range []struct {
		given int
		ok    bool
	}{{zre.DefaultHeaders - 5, true}, {zre.DefaultHeaders - 4, true}, {zre.DefaultHeaders - 3, false}} {
		cfg := Config{Cluster: "c", ID: ID{1}, Headers: map[string]string{}}
		for i := range c.given {
			cfg.Headers[strconv.Itoa(i)] = ""
		}
		s, err := cfg.resolve()
		if err != nil {
			t.Fatal(err)
		}
		_, err = node.New(s.engine)
		if c.ok != (err == nil) || !c.ok && (!errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), "this library adds 4 headers")) {
			t.Errorf("%d headers: %v", c.given, err)
		}
	}
}

// The error for a wrong field has its name, its value and what is valid.
func TestConfigErrors(t *testing.T) {
	long := strings.Repeat("x", 256)
	other, anybody := curve.FromPublic(newCert(t).PublicKey()), &Security{Allow: AllowAny}
	for _, c := range []struct {
		name string
		cfg  Config
		want []string // parts of the error text
		is   error
	}{
		{"long name", Config{Name: long}, []string{"Config.Name", "256", "255"}, nil},
		{"name not UTF-8", Config{Name: "\xff"}, []string{"Config.Name", "UTF-8"}, nil},
		{"long cluster", Config{Cluster: long}, []string{"Config.Cluster", "256"}, nil},
		{"header without a name", Config{Headers: map[string]string{"": "v"}}, []string{"Headers", "1 to 255"}, nil},
		{"reserved header", Config{Headers: map[string]string{"X-Zyre-Cluster": "v"}}, []string{"X-Zyre-Cluster", "X-ZYRE-"}, nil},
		{"header not UTF-8", Config{Headers: map[string]string{"k": "\xff"}}, []string{`"k"`, "UTF-8"}, nil},
		{"empty group", Config{Groups: []string{"A", ""}}, []string{"Groups[1]"}, ErrInvalidGroup},
		{"long group", Config{Groups: []string{long}}, []string{"Groups[0]", "256"}, ErrInvalidGroup},
		{"bad interface", Config{Interface: "10.0.0.0/99"}, []string{"Interface", "10.0.0.0/99", "CIDR"}, nil},
		{"multicast", Config{Multicast: "224.0.0.1"}, []string{"Multicast", "224.0.0.1", "ff02::1"}, beacon.ErrMulticast},
		{"beacon port", Config{BeaconPort: 65536}, []string{"BeaconPort", "65536", "65535"}, nil},
		{"short interval", Config{Interval: time.Millisecond}, []string{"Interval", "1ms", "10ms", "1s"}, nil},
		{"negative evasive", Config{Evasive: -time.Second}, []string{"Evasive", "-1s", "5s"}, nil},
		{"expired not after evasive", Config{Evasive: time.Minute}, []string{"Expired", "30s", "1m0s"}, nil},
		{"listen", Config{Listen: "here"}, []string{"Listen", `"here"`, "41000-41010"}, nil},
		{"listen port", Config{Listen: "65536"}, []string{"Listen", "65536"}, nil},
		{"listen range backwards", Config{Listen: "41010-41000"}, []string{"Listen"}, nil},
		{"listen range from 0", Config{Listen: "0-41000"}, []string{"Listen"}, nil},
		{"listen IPv6 without brackets", Config{Listen: "::1:41000"}, []string{"Listen"}, nil},
		{"advertise", Config{Advertise: []string{"ipc://x"}}, []string{"Advertise[0]", "tcp://host:port"}, zre.ErrEndpoint},
		{"peer", Config{Peers: []string{"tcp://h:1", "h:1"}}, []string{"Peers[1]", "tcp://host:port"}, zre.ErrEndpoint},
		{"peer with a key", Config{Peers: []string{"tcp://h:1|abc"}}, []string{"Peers[0]", "Security"}, nil},
		{"gossip bind", Config{GossipBind: []string{"tcp://*:1", "*:2"}}, []string{"GossipBind[1]", "*:2", "tcp://host:port"}, nil},
		{"gossip bind without a port", Config{GossipBind: []string{"tcp://here"}}, []string{"GossipBind[0]"}, nil},
		{"gossip bind to ipc", Config{GossipBind: []string{"ipc://x:1"}}, []string{"GossipBind[0]"}, nil},
		{"gossip hub", Config{GossipConnect: []string{"h:1"}}, []string{"GossipConnect[0]", "tcp://host:port"}, zre.ErrEndpoint},
		{"gossip hub with a key", Config{GossipConnect: []string{"tcp://h:1|abc"}}, []string{"GossipConnect[0]", "Security"}, nil},
		{"nobody may join", Config{Security: &Security{}}, []string{"Security", "control which nodes may join"}, nil},
		{"certificate of another", Config{Security: &Security{Cert: other, Secret: "s"}}, []string{"Security.Cert", "secret key"}, nil},
		{"list that is not there", Config{Security: &Security{Allow: "/nowhere/at all"}}, []string{"Security.Allow", "/nowhere/at all", "any"}, fs.ErrNotExist},
		{"key as a header", Config{Headers: map[string]string{"X-PUBLICKEY": "x"}, Security: anybody}, []string{"X-PUBLICKEY", "Security"}, nil},
		{"peer without a key", Config{Peers: []string{"tcp://h:1"}, Security: anybody}, []string{"Peers[0]", "|key"}, nil},
		{"peer with a short key", Config{Peers: []string{"tcp://h:1|abc"}, Security: anybody}, []string{"Peers[0]", "40"}, curve.ErrKey},
		{"negative limit", Config{Limits: Limits{QueueMsgs: -1}}, []string{"Limits.QueueMsgs", "-1", "65536"}, nil},
		{"negative handshake", Config{Limits: Limits{Handshake: -1}}, []string{"Limits.Handshake"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := c.cfg.resolve()
			if err == nil {
				t.Fatal("accepted")
			}
			for _, part := range c.want {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q does not tell %q", err, part)
				}
			}
			if c.is != nil && !errors.Is(err, c.is) {
				t.Errorf("%q does not match %q", err, c.is)
			}
		})
	}
}

func TestConfigIsNotKept(t *testing.T) {
	cfg := Config{Groups: []string{"A"}, Headers: map[string]string{"k": "v"}, Peers: []string{"tcp://h:1"}}
	s, err := cfg.resolve()
	if err != nil {
		t.Fatal(err)
	}
	cfg.Groups[0], cfg.Headers["k"], cfg.Peers[0] = "B", "w", "x"
	if s.engine.Groups[0] != "A" || s.engine.Headers[0].Value != "v" || s.engine.Static[0].Endpoint.Host != "h" {
		t.Fatal("settings changed with the caller's Config")
	}
}

func TestListenForms(t *testing.T) {
	for _, c := range []struct{ listen, iface, want string }{
		{"", "*", ":0"},
		{":0", "*", ":0"},
		{"41000", "*", ":41000"},
		{":41000-41010", "*", ":41000-41010"},
		{"41000-41010", "*", ":41000-41010"},
		{"*:41000", "*", ":41000"},
		{"10.1.2.3:41000", "*", "10.1.2.3:41000"},
		{"[::1]:41000-41001", "*", "[::1]:41000-41001"},
		{"", "lo", "127.0.0.1:0"},
		{"41000", "127.0.0.0/8", "127.0.0.1:41000"},
		{"", "lo,!eth0", "127.0.0.1:0"},
		{"", "::1", "[::1]:0"},
		{"", "lo,::1", ":0"},
		{"", "lo,eth0", ":0"},
		{"", "!lo", ":0"},
	} {
		s, err := (&Config{Listen: c.listen, Interface: c.iface}).resolve()
		if err != nil {
			t.Errorf("%+v: %v", c, err)
		} else if s.listen != c.want {
			t.Errorf("%+v: listens at %q", c, s.listen)
		}
	}
}

func TestSelectorFromEnvironment(t *testing.T) {
	t.Setenv("ZYRE_INTERFACE", "lo")
	t.Setenv("ZSYS_INTERFACE", "eth7")
	s, err := (&Config{}).resolve()
	if err != nil || s.selector.String() != "lo" || !s.selective {
		t.Fatalf("selector %q, %v", s.selector, err)
	}
	t.Setenv("ZYRE_INTERFACE", "")
	if s, err = (&Config{}).resolve(); err != nil || s.selector.String() != "eth7" {
		t.Fatalf("selector %q, %v", s.selector, err)
	}
	t.Setenv("ZSYS_INTERFACE", "1/2")
	var bad *beacon.SelectorError
	if _, err = (&Config{}).resolve(); !errors.As(err, &bad) {
		t.Fatalf("%v for a bad selector in the environment", err)
	}
	if _, err = (&Config{Interface: "lo"}).resolve(); err != nil {
		t.Fatalf("environment read though Config.Interface is set: %v", err)
	}
}

// The limits for received messages accept the largest message that an application can
// send, with its header frame.
func TestCodecLimitsAdmitTheLargestMessage(t *testing.T) {
	l, err := Limits{Message: 1, Groups: 1, Headers: 1, HeaderBytes: 1}.resolve()
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Repeat("x", 255)
	for _, m := range []*zre.Msg{
		{Kind: zre.KindShout, Group: text, Content: [][]byte{{1}}},
		{Kind: zre.KindHello, Hello: &zre.Hello{
			Endpoint: text, Name: text, Groups: []string{text}, Headers: zre.Headers{{Name: "k"}}}},
	} {
		if size := int64(zre.HeadSize(m) + framing.Size(m.Content)); size > l.link().Message {
			t.Errorf("%s of %d bytes, links accept %d", m.Kind, size, l.link().Message)
		}
	}
}

func TestGossipAddresses(t *testing.T) {
	for bind, want := range map[string]string{
		"tcp://10.0.0.1:5670": "10.0.0.1:5670", "tcp://*:5670": ":5670", "tcp://10.0.0.1:*": "10.0.0.1:0",
		"tcp://*:*": ":0", "tcp://[::1]:5670": "[::1]:5670", "tcp://host.example:41000-41010": "host.example:41000-41010",
	} {
		s, err := (&Config{Interface: "*", GossipBind: []string{bind}}).resolve()
		if err != nil || s.gossipBind[0] != want {
			t.Errorf("%s: listens at %v, %v", bind, s, err)
		}
	}
	s, err := (&Config{Interface: "lo", GossipBind: []string{"tcp://*:5670"}}).resolve()
	if err != nil || s.gossipBind[0] != "127.0.0.1:5670" {
		t.Errorf("on lo: %v, %v", s.gossipBind, err)
	}
}

// The default port is that of RFC 36, "Node Discovery and Presence".
func TestBeaconPort(t *testing.T) {
	for _, c := range []struct{ port, want int }{{0, 5670}, {5671, 5671}, {-3, -1}} {
		s, err := (&Config{BeaconPort: c.port}).resolve()
		if err != nil || s.beacon.Port != c.want {
			t.Errorf("BeaconPort %d: beacons at %d, %v", c.port, s.beacon.Port, err)
		}
	}
}

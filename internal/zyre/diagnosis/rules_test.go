package diagnosis

import (
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// healthy returns the report of a node that is connected to a peer.
func healthy() Evidence {
	return Evidence{
		ID: zre.ID{15: 9}, Name: "alice", Uptime: 4 * time.Second, ReloadInterval: time.Second,
		Beacon: BeaconReport{Port: 5670, Listening: true, Heard: 7},
		Interfaces: []InterfaceReport{{Name: "eth0", Addresses: []AddressReport{
			{Address: "10.0.0.1/24", Used: true, Own: true, Why: "suitable", Sent: 6, Heard: 13}}}},
		Peers: []Peer{{ID: zre.ID{15: 1}, Name: "bob", State: "READY", ReachesUs: true, Reached: true}},
		Inbox: InboxReport{Address: "[::]:41000"},
	}
}

// discoveredPeer returns a peer whose beacons are heard.
func discoveredPeer(state string) Peer {
	return Peer{
		ID: zre.ID{0: 0xB0}, State: state, Heard: []string{"10.0.0.2:5000"},
		Dial: Dial{Targets: []string{"tcp://10.0.0.2:5000"}},
	}
}

// fail makes err the result of dialing the peer.
func (d *Dial) fail(err error) {
	d.Cause = &link.DialError{Causes: []link.DialCause{{Endpoint: zre.Endpoint{Host: "10.0.0.2", Port: 5000}, Err: err}}}
	d.Error = d.Cause.Error()
}

// refusal returns the error of this system for a closed port.
func refusal() error {
	nl, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	nl.Close()
	_, err = net.Dial("tcp", nl.Addr().String())
	return err
}

// findingCase changes a healthy report, and has the finding that results.
type findingCase struct {
	code     string // "" for no finding
	severity Severity
	of       func(r *Evidence)
	text     []string // parts of the text and the advice
}

func allFindings() []findingCase {
	return slices.Concat(airFindings(), securityFindings(), namedFindings(), peerFindings(), causeFindings())
}

func airFindings() []findingCase {
	return []findingCase{
		{"", "", func(*Evidence) {}, nil},
		{findNoBeacon, Remark, func(r *Evidence) { r.Beacon.Port = -1 }, nil},
		{findUnmatched, Warning, func(r *Evidence) { r.Beacon.Selector, r.Beacon.Unmatched = "eth0,eth7", []string{"eth7"} }, []string{"eth7", "eth0"}},
		{findNoInterface, Problem, func(r *Evidence) {
			a := &r.Interfaces[0].Addresses[0]
			a.Used, a.Own, a.Heard, a.Why = false, false, 0, "down"
		}, []string{"eth0 down", "--interface"}},
		{findNoInterface, Problem, func(r *Evidence) { r.Interfaces = nil }, []string{"this host has none"}},
		{findNoList, Problem, func(r *Evidence) {
			const why = "route ip+net: netlinkrib: permission denied"
			r.Interfaces, r.Peers, r.Beacon = nil, nil, BeaconReport{Port: 5670, Error: why, ScanError: why}
		}, []string{"permission denied", "AF_NETLINK", "--peer"}},
		{findCannotSend, Problem, func(r *Evidence) {
			a := &r.Interfaces[0].Addresses[0]
			a.Failed, a.Error, a.ErrorAt = 3, "operation not permitted", time.Now()
		}, []string{"eth0", "operation not permitted"}},
		{"", "", func(r *Evidence) { // recovered
			a := &r.Interfaces[0].Addresses[0]
			a.Failed, a.Error, a.ErrorAt, a.LastSent = 3, "x", time.Now(), time.Now().Add(time.Second)
		}, nil},
		{findOwnUnheard, Problem, func(r *Evidence) { r.Interfaces[0].Addresses[0].Heard = 0 }, []string{"UDP port 5670", "firewall"}},
		{findElsewhere, Warning, func(r *Evidence) {
			r.Interfaces = append(r.Interfaces, InterfaceReport{Name: "docker0", Addresses: []AddressReport{{Heard: 2, Why: "left out"}}})
		}, []string{"docker0", "left out"}},
		{findCannotListen, Problem, func(r *Evidence) { r.Beacon.Listening, r.Beacon.Error = false, "address already in use" }, []string{"5670", "address already in use"}},
		{findForeign, Remark, func(r *Evidence) {
			r.Beacon.Foreign = []ForeignReport{{What: "version", Count: 3, LastFrom: "10.0.0.9:1"}}
		}, []string{"3 datagrams", "10.0.0.9"}},
		{findNobody, Warning, func(r *Evidence) { r.Peers, r.Beacon.Heard = nil, 0 }, []string{"5670", "4s", "--peer"}},
	}
}

// securityFindings returns cases about security.
func securityFindings() []findingCase {
	return []findingCase{
		{findUnauthorized, Warning, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(fmt.Errorf("%w: its key is not on the list", link.ErrUnauthorized))
			r.Peers = append(r.Peers, p)
		}, []string{"not on this node's list", "keyring allow"}},
		{findOtherKey, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(fmt.Errorf("%w: %w, K", link.ErrUnauthorized, access.ErrOtherKey))
			r.Peers = append(r.Peers, p)
		}, []string{"is refused", "a different key, K", "--known"}},
		{findUnauthorized, Warning, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(&link.PeerError{Reason: "400"})
			r.Peers = append(r.Peers, p)
		}, []string{"refuses this node", "(--known), remove that line", "keyring (--allow)"}},
		{findPlainBeacon, Warning, func(r *Evidence) {
			r.Troubles = []Trouble{{Peer: zre.ID{0: 0xC0}, Text: node.NotePlainBeacon, Info: "10.0.0.3:5000"}}
		}, []string{"C00000", "10.0.0.3", "uses no security"}},
		{findStaleList, Warning, func(r *Evidence) {
			r.Troubles = []Trouble{{Text: NoteStaleAllow, Info: "friends: line 2: no key", Last: r.Time.Add(-r.ReloadInterval)}}
		}, []string{"friends: line 2", "previous version"}},
		{"", "", func(r *Evidence) { // repaired
			r.Troubles = []Trouble{{Text: NoteStaleKnown, Last: r.Time.Add(-time.Minute)}}
		}, nil},
	}
}

// namedFindings returns cases about configured endpoints.
func namedFindings() []findingCase {
	return []findingCase{
		{findStatic, Problem, func(r *Evidence) {
			r.Static = []Static{{Endpoint: "tcp://h:1", Dial: Dial{Error: "no such host"}}}
		}, []string{"tcp://h:1", "no such host"}},
		{findStatic, Problem, func(r *Evidence) {
			r.Static = []Static{{Endpoint: "tcp://h:1", Dial: Dial{Dialling: 2 * time.Second}}}
		}, []string{"no answer for 2s"}},
		{"", "", func(r *Evidence) {
			r.Static = []Static{{Endpoint: "tcp://h:1", Peer: zre.ID{1}}, {Endpoint: "tcp://i:1", Dial: Dial{Dialling: 1}}}
		}, nil},
		{findHub, Problem, func(r *Evidence) {
			r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670", Error: "no such host"}, {Endpoint: "tcp://other:1", Connected: true}}
		}, []string{"tcp://hub:5670", "no such host"}},
		{findHub, Problem, func(r *Evidence) { r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670"}} }, []string{"no answer for 4s"}},
		{"", "", func(r *Evidence) { r.Hubs, r.Uptime = []HubReport{{Endpoint: "tcp://hub:5670"}}, time.Second }, nil},
		{"", "", func(r *Evidence) { // all hosts have the same configuration
			r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670", Own: true, Error: "our own hub"}}
			r.Static = []Static{{Endpoint: "tcp://h:1", Own: true, Dial: Dial{Error: "our own endpoint"}}}
		}, nil},
		{findSeed, Problem, func(r *Evidence) {
			r.Swim = &SwimReport{Members: 1, Seeds: []SeedReport{{Seed: "s:1", Error: "no such host"}, {Seed: "t:1"}}}
		}, []string{"s:1", "no such host", "no other member is known"}},
		{findSeed, Warning, func(r *Evidence) {
			r.Swim = &SwimReport{Members: 3, Seeds: []SeedReport{{Seed: "s:1", Error: "no such host"}, {Seed: "t:1", Answered: true}}}
		}, []string{"s:1", "3 members"}},
	}
}

func peerFindings() []findingCase {
	return []findingCase{
		{Blocked, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.Dialling = 3 * time.Second
			r.Peers = append(r.Peers, p)
		}, []string{"its beacons are received", "10.0.0.2, port 5000", "firewall on that host drops"}},
		{Blocked, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.ReachesUs = true
			p.Heard, p.Offered = nil, []string{"tcp://10.0.0.2:5000"}
			p.fail(&net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded})
			r.Peers = append(r.Peers, p)
		}, []string{"it connects to this node", "firewall on that host drops"}},
		{Refused, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(refusal())
			r.Peers = append(r.Peers, p)
		}, []string{"10.0.0.2 refuses TCP on port 5000"}},
		{DialFailed, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(errors.New("no route to host"))
			r.Peers = append(r.Peers, p)
		}, []string{"no route to host", "a route to 10.0.0.2"}},
		{findMechanism, Warning, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.fail(fmt.Errorf("%w: CURVE", link.ErrMechanism))
			r.Peers = append(r.Peers, p)
		}, []string{"CURVE", "Config.Security"}},
		{Unanswered, Problem, func(r *Evidence) { r.Peers = append(r.Peers, discoveredPeer(StateUnanswered)) },
			[]string{"10.0.0.2, port 5000", "TCP port 41000 of this host"}},
		{findCluster, Warning, func(r *Evidence) {
			p := discoveredPeer(StateRefused)
			p.Name, p.Cluster, r.Cluster = "carol", "red", "blue"
			r.Peers = append(r.Peers, p)
		}, []string{"carol (B00000)", `"red"`, `"blue"`, "--cluster"}},
		{"", "", func(r *Evidence) {
			r.Peers = append(r.Peers, discoveredPeer(StateDialing), discoveredPeer(StateWaiting))
		}, nil},
		{findSecureBeacon, Warning, func(r *Evidence) {
			r.Troubles = []Trouble{{Peer: zre.ID{0: 0xC0}, Text: node.NoteSecureBeacon, Info: "10.0.0.3:5000"}}
		}, []string{"C00000", "10.0.0.3", "CURVE"}},
		{findDuplicateID, Problem, func(r *Evidence) {
			r.Troubles = []Trouble{{Peer: zre.ID{0: 0xC0}, Text: node.NoteDuplicateID, Info: "tcp://10.0.0.3:5000 and tcp://10.0.0.4:5000"}}
		}, []string{"C00000", "10.0.0.3:5000 and", "10.0.0.4:5000", "--id-file"}},
		{findDuplicateID, Problem, func(r *Evidence) {
			r.Troubles = []Trouble{{Peer: r.ID, Text: node.NoteOwnID, Info: "tcp://10.0.0.3:5000 and tcp://10.0.0.4:5000"}}
		}, []string{"This node and another one", "10.0.0.4:5000"}},
		{"", "", func(r *Evidence) {
			r.Time = time.Now()
			r.Troubles = []Trouble{{Peer: r.ID, Text: node.NoteOwnID, Last: r.Time.Add(-2 * time.Minute)}}
		}, nil},
		{findStuck, Warning, func(r *Evidence) {
			r.Troubles = []Trouble{{Peer: zre.ID{0: 0xC0}, Text: NoteStuck, Info: "9 events are waiting to be received"}, {Text: NoteStuck}}
		}, []string{"peer C00000", "9 events", "different goroutines"}},
		{findDuplicateName, Warning, func(r *Evidence) { r.Peers[0].Name = "alice" }, []string{`"alice"`, "this node, 000000"}},
		{findClusters, Warning, func(r *Evidence) {
			r.Peers[0].Cluster = "red"
			r.Peers = append(r.Peers, Peer{ID: zre.ID{15: 2}, Name: "eve", State: "READY", Cluster: "blue"})
		}, []string{`["blue" "red"]`}},
		{Blocked, Problem, func(r *Evidence) {
			p := discoveredPeer(StateUnreachable)
			p.Heard, p.Hinted = nil, []string{"tcp://10.0.0.2:5000"}
			r.Peers = append(r.Peers, p)
		}, []string{"gossip announces it"}},
		{findMechanism, Warning, func(r *Evidence) { r.Inbox.Mechanism = 2 }, []string{"2 connections"}},
		{findFull, Warning, func(r *Evidence) { r.Inbox.Full, r.Inbox.AcceptErrors = 2, 1 }, []string{"Limits.Conns"}},
		{findInterface, Remark, func(r *Evidence) { r.Inbox.Interface, r.Beacon.Selector = 1, "eth0" }, []string{`"eth0"`}},
		{findClock, Remark, func(r *Evidence) { r.Clock = ClockReport{Jumps: 2, Last: time.Hour} }, []string{"2 times", "1h0m0s"}},
	}
}

func TestFindings(t *testing.T) {
	for _, tt := range allFindings() {
		r := healthy()
		tt.of(&r)
		r.Findings()
		i := slices.IndexFunc(r.findings, func(f Finding) bool { return f.Code == tt.code })
		switch {
		case tt.code == "" && len(r.findings) > 0:
			t.Errorf("findings about nothing: %+v", r.findings)
		case tt.code == "":
		case i < 0 || r.findings[i].Severity != tt.severity:
			t.Errorf("want a %s %s, found %+v", tt.severity, tt.code, r.findings)
		default:
			said := r.findings[i].Text + " " + r.findings[i].Advice
			for _, want := range tt.text {
				if !strings.Contains(said, want) {
					t.Errorf("%s does not say %q: %s", tt.code, want, said)
				}
			}
		}
	}
}

func TestFindingsComeInTheOrderOfTheirSeverity(t *testing.T) {
	r := healthy()
	r.Clock.Jumps, r.Inbox.Full = 1, 1
	r.Static = []Static{{Endpoint: "tcp://h:1", Dial: Dial{Error: "x"}}}
	r.Findings()
	var got []Severity
	for _, f := range r.findings {
		got = append(got, f.Severity)
	}
	if !slices.Equal(got, []Severity{Problem, Warning, Remark}) {
		t.Errorf("%v", got)
	}
}

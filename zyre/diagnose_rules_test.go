package zyre

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/access/knownpeers"
	"github.com/zyremesh/go-zyre/internal/diagnosis/reach"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// healthy returns the report of a node that is connected to a peer.
func healthy() Report {
	return Report{
		ID: ID{15: 9}, Name: "alice", Uptime: 4 * time.Second,
		Beacon: BeaconReport{Port: 5670, Listening: true, Heard: 7},
		Interfaces: []InterfaceReport{{Name: "eth0", Index: 2, Addresses: []AddressReport{
			{Address: "10.0.0.1/24", Used: true, Own: true, Why: "suitable", Sent: 6, Heard: 13}}}},
		Peers: []PeerReport{{ID: ID{15: 1}, Name: "bob", State: "READY", ReachesUs: true, Reached: true}},
		Inbox: InboxReport{Address: "[::]:41000"},
	}
}

// discoveredPeer returns a peer whose beacons are heard.
func discoveredPeer(state string) PeerReport {
	return PeerReport{
		ID: ID{0: 0xB0}, State: state, Heard: []HeardReport{{Address: "10.0.0.2:5000"}},
		DialReport: DialReport{Targets: []string{"tcp://10.0.0.2:5000"}},
	}
}

// fail makes err the result of dialing the peer.
func (d *DialReport) fail(err error) {
	d.cause = &link.DialError{Causes: []link.DialCause{{Endpoint: zre.Endpoint{Host: "10.0.0.2", Port: 5000}, Err: err}}}
	d.Error = d.cause.Error()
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
	of       func(r *Report)
	text     []string // parts of the text and the advice
}

func allFindings() []findingCase {
	return slices.Concat(airFindings(), securityFindings(), namedFindings(), peerFindings())
}

func airFindings() []findingCase {
	return []findingCase{
		{"", "", func(*Report) {}, nil},
		{findNoBeacon, Remark, func(r *Report) { r.Beacon.Port = -1 }, nil},
		{findUnmatched, Warning, func(r *Report) { r.Beacon.Selector, r.Beacon.Unmatched = "eth0,eth7", []string{"eth7"} }, []string{"eth7", "eth0"}},
		{findNoInterface, Problem, func(r *Report) {
			a := &r.Interfaces[0].Addresses[0]
			a.Used, a.Own, a.Heard, a.Why = false, false, 0, "down"
		}, []string{"eth0 down", "--interface"}},
		{findNoInterface, Problem, func(r *Report) { r.Interfaces = nil }, []string{"this host has none"}},
		{findNoList, Problem, func(r *Report) {
			const why = "route ip+net: netlinkrib: permission denied"
			r.Interfaces, r.Peers, r.Beacon = nil, nil, BeaconReport{Port: 5670, Error: why, ScanError: why}
		}, []string{"permission denied", "AF_NETLINK", "--peer"}},
		{findCannotSend, Problem, func(r *Report) {
			a := &r.Interfaces[0].Addresses[0]
			a.Failed, a.Error, a.ErrorAt = 3, "operation not permitted", time.Now()
		}, []string{"eth0", "operation not permitted"}},
		{"", "", func(r *Report) { // recovered
			a := &r.Interfaces[0].Addresses[0]
			a.Failed, a.Error, a.ErrorAt, a.LastSent = 3, "x", time.Now(), time.Now().Add(time.Second)
		}, nil},
		{findOwnUnheard, Problem, func(r *Report) { r.Interfaces[0].Addresses[0].Heard = 0 }, []string{"UDP port 5670", "firewall"}},
		{findElsewhere, Warning, func(r *Report) {
			r.Interfaces = append(r.Interfaces, InterfaceReport{Name: "docker0", Addresses: []AddressReport{{Heard: 2, Why: "left out"}}})
		}, []string{"docker0", "left out"}},
		{findCannotListen, Problem, func(r *Report) { r.Beacon.Listening, r.Beacon.Error = false, "address already in use" }, []string{"5670", "address already in use"}},
		{findForeign, Remark, func(r *Report) {
			r.Beacon.Foreign = []ForeignReport{{What: "version", Count: 3, LastFrom: "10.0.0.9:1"}}
		}, []string{"3 datagrams", "10.0.0.9"}},
		{findNobody, Warning, func(r *Report) { r.Peers, r.Beacon.Heard = nil, 0 }, []string{"5670", "4s", "--peer"}},
	}
}

// securityFindings returns cases about security.
func securityFindings() []findingCase {
	return []findingCase{
		{findUnauthorized, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(fmt.Errorf("%w: its key is not on the list", link.ErrUnauthorized))
			r.Peers = append(r.Peers, p)
		}, []string{"not on this node's list", "keyring allow"}},
		{findOtherKey, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(fmt.Errorf("%w: %w, K", link.ErrUnauthorized, knownpeers.ErrOtherKey))
			r.Peers = append(r.Peers, p)
		}, []string{"is refused", "a different key, K", "--known"}},
		{findUnauthorized, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(&link.PeerError{Reason: "400"})
			r.Peers = append(r.Peers, p)
		}, []string{"refuses this node", "list there"}},
		{findPlainBeacon, Problem, func(r *Report) {
			r.Troubles = []Trouble{{Peer: ID{0: 0xC0}, Text: node.NotePlainBeacon, Info: "10.0.0.3:5000"}}
		}, []string{"C00000", "10.0.0.3", "uses no security"}},
		{findStaleList, Warning, func(r *Report) {
			r.Troubles = []Trouble{{Text: noteStaleAllow, Info: "friends: line 2: no key", Last: r.Time.Add(-keyringInterval)}}
		}, []string{"friends: line 2", "previous version"}},
		{"", "", func(r *Report) { // repaired
			r.Troubles = []Trouble{{Text: noteStaleKnown, Last: r.Time.Add(-time.Minute)}}
		}, nil},
	}
}

// namedFindings returns cases about configured endpoints.
func namedFindings() []findingCase {
	return []findingCase{
		{findStatic, Problem, func(r *Report) {
			r.Static = []StaticReport{{Endpoint: "tcp://h:1", DialReport: DialReport{Error: "no such host"}}}
		}, []string{"tcp://h:1", "no such host"}},
		{findStatic, Problem, func(r *Report) {
			r.Static = []StaticReport{{Endpoint: "tcp://h:1", DialReport: DialReport{Dialling: 2 * time.Second}}}
		}, []string{"no answer for 2s"}},
		{"", "", func(r *Report) {
			r.Static = []StaticReport{{Endpoint: "tcp://h:1", Peer: ID{1}}, {Endpoint: "tcp://i:1", DialReport: DialReport{Dialling: 1}}}
		}, nil},
		{findHub, Problem, func(r *Report) {
			r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670", Error: "no such host"}, {Endpoint: "tcp://other:1", Connected: true}}
		}, []string{"tcp://hub:5670", "no such host"}},
		{findHub, Problem, func(r *Report) { r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670"}} }, []string{"no answer for 4s"}},
		{"", "", func(r *Report) { r.Hubs, r.Uptime = []HubReport{{Endpoint: "tcp://hub:5670"}}, time.Second }, nil},
		{"", "", func(r *Report) { // all hosts have the same configuration
			r.Hubs = []HubReport{{Endpoint: "tcp://hub:5670", Own: true, Error: "our own hub"}}
			r.Static = []StaticReport{{Endpoint: "tcp://h:1", Own: true, DialReport: DialReport{Error: "our own endpoint"}}}
		}, nil},
		{findSeed, Problem, func(r *Report) {
			r.Swim = &SwimReport{Members: 1, Seeds: []SeedReport{{Seed: "s:1", Error: "no such host"}, {Seed: "t:1"}}}
		}, []string{"s:1", "no such host", "no other member is known"}},
		{findSeed, Warning, func(r *Report) {
			r.Swim = &SwimReport{Members: 3, Seeds: []SeedReport{{Seed: "s:1", Error: "no such host"}, {Seed: "t:1", Answered: true}}}
		}, []string{"s:1", "3 members"}},
	}
}

func peerFindings() []findingCase {
	return []findingCase{
		{reach.Blocked, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.Dialling = 3 * time.Second
			r.Peers = append(r.Peers, p)
		}, []string{"its beacons are received", "10.0.0.2, port 5000", "firewall on that host drops"}},
		{reach.Blocked, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.ReachesUs = true
			p.Heard, p.Offered = nil, []string{"tcp://10.0.0.2:5000"}
			p.fail(&net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded})
			r.Peers = append(r.Peers, p)
		}, []string{"it connects to this node", "firewall on that host drops"}},
		{reach.Refused, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(refusal())
			r.Peers = append(r.Peers, p)
		}, []string{"10.0.0.2 refuses TCP on port 5000"}},
		{reach.DialFailed, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(errors.New("no route to host"))
			r.Peers = append(r.Peers, p)
		}, []string{"no route to host", "a route to 10.0.0.2"}},
		{findMechanism, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.fail(fmt.Errorf("%w: CURVE", link.ErrMechanism))
			r.Peers = append(r.Peers, p)
		}, []string{"CURVE", "Config.Security"}},
		{reach.Unanswered, Problem, func(r *Report) { r.Peers = append(r.Peers, discoveredPeer(stateUnanswered)) },
			[]string{"10.0.0.2, port 5000", "TCP port 41000 of this host"}},
		{findCluster, Problem, func(r *Report) {
			p := discoveredPeer(stateRefused)
			p.Name, p.Cluster, r.Cluster = "carol", "red", "blue"
			r.Peers = append(r.Peers, p)
		}, []string{"carol (B00000)", `"red"`, `"blue"`, "--cluster"}},
		{"", "", func(r *Report) { r.Peers = append(r.Peers, discoveredPeer(stateDialing), discoveredPeer(stateWaiting)) }, nil},
		{findSecureBeacon, Problem, func(r *Report) {
			r.Troubles = []Trouble{{Peer: ID{0: 0xC0}, Text: node.NoteSecureBeacon, Info: "10.0.0.3:5000"}}
		}, []string{"C00000", "10.0.0.3", "CURVE"}},
		{findDuplicateID, Problem, func(r *Report) {
			r.Troubles = []Trouble{{Peer: ID{0: 0xC0}, Text: node.NoteDuplicateID, Info: "tcp://10.0.0.3:5000 and tcp://10.0.0.4:5000"}}
		}, []string{"C00000", "10.0.0.3:5000 and", "10.0.0.4:5000", "--id-file"}},
		{findDuplicateID, Problem, func(r *Report) {
			r.Troubles = []Trouble{{Peer: r.ID, Text: node.NoteOwnID, Info: "tcp://10.0.0.3:5000 and tcp://10.0.0.4:5000"}}
		}, []string{"This node and another one", "10.0.0.4:5000"}},
		{"", "", func(r *Report) {
			r.Time = time.Now()
			r.Troubles = []Trouble{{Peer: r.ID, Text: node.NoteOwnID, Last: r.Time.Add(-2 * time.Minute)}}
		}, nil},
		{findStuck, Warning, func(r *Report) {
			r.Troubles = []Trouble{{Peer: ID{0: 0xC0}, Text: noteStuck, Info: "9 events are waiting to be received"}, {Text: noteStuck}}
		}, []string{"peer C00000", "9 events", "different goroutines"}},
		{findDuplicateName, Warning, func(r *Report) { r.Peers[0].Name = "alice" }, []string{`"alice"`, "this node, 000000"}},
		{findClusters, Warning, func(r *Report) {
			r.Peers[0].Cluster = "red"
			r.Peers = append(r.Peers, PeerReport{ID: ID{15: 2}, Name: "eve", State: "READY", Cluster: "blue"})
		}, []string{`["blue" "red"]`}},
		{reach.Blocked, Problem, func(r *Report) {
			p := discoveredPeer(stateUnreachable)
			p.Heard, p.Hinted = nil, []string{"tcp://10.0.0.2:5000"}
			r.Peers = append(r.Peers, p)
		}, []string{"gossip announces it"}},
		{findMechanism, Warning, func(r *Report) { r.Inbox.Mechanism = 2 }, []string{"2 connections"}},
		{findFull, Warning, func(r *Report) { r.Inbox.Full, r.Inbox.AcceptErrors = 2, 1 }, []string{"Limits.Conns"}},
		{findInterface, Remark, func(r *Report) { r.Inbox.Interface, r.Beacon.Selector = 1, "eth0" }, []string{`"eth0"`}},
		{findClock, Remark, func(r *Report) { r.Clock = ClockReport{Jumps: 2, Last: time.Hour} }, []string{"2 times", "1h0m0s"}},
	}
}

func TestFindings(t *testing.T) {
	for _, tt := range allFindings() {
		r := healthy()
		tt.of(&r)
		r.addFindings()
		i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Code == tt.code })
		switch {
		case tt.code == "" && len(r.Findings) > 0:
			t.Errorf("findings about nothing: %+v", r.Findings)
		case tt.code == "":
		case i < 0 || r.Findings[i].Severity != tt.severity:
			t.Errorf("want a %s %s, found %+v", tt.severity, tt.code, r.Findings)
		default:
			said := r.Findings[i].Text + " " + r.Findings[i].Advice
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
	r.Static = []StaticReport{{Endpoint: "tcp://h:1", DialReport: DialReport{Error: "x"}}}
	r.addFindings()
	var got []Severity
	for _, f := range r.Findings {
		got = append(got, f.Severity)
	}
	if !slices.Equal(got, []Severity{Problem, Warning, Remark}) {
		t.Errorf("%v", got)
	}
}

// The JSON form is stable: lists are never null, and every name has one style.
func TestReportAsJSON(t *testing.T) {
	cfg := loopback(t)
	n := startReal(t, cfg)
	r := n.Diagnose()
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(text), "null") {
		t.Errorf("null in %s", text)
	}
	var tree any
	if err := json.Unmarshal(text, &tree); err != nil {
		t.Fatal(err)
	}
	checkNames(t, tree)
	var back Report
	if err := json.Unmarshal(text, &back); err != nil || back.ID != n.ID() || len(back.Interfaces) != len(r.Interfaces) {
		t.Errorf("read back %+v, %v", back, err)
	}
}

func checkNames(t *testing.T, tree any) {
	switch tree := tree.(type) {
	case map[string]any:
		for name, value := range tree {
			if strings.Trim(name, "abcdefghijklmnopqrstuvwxyz_") != "" {
				t.Errorf("the name %s", name)
			}
			checkNames(t, value)
		}
	case []any:
		for _, value := range tree {
			checkNames(t, value)
		}
	}
}

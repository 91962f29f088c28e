package diagnosis

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// addPeer adds a peer that has not entered.
func addPeer(r *Evidence, state string) *Peer {
	r.Peers = append(r.Peers, discoveredPeer(state))
	return &r.Peers[len(r.Peers)-1]
}

func addUnplugged(r *Evidence) {
	r.Interfaces = append(r.Interfaces, InterfaceReport{Name: "eth1", Addresses: []AddressReport{{Address: "10.0.0.7/24", Why: netif.NoCarrier, Heard: 1}}})
}

func makeAlone(r *Evidence) {
	r.Peers = nil
	r.Beacon.Heard = 0
}

// causeFindings returns cases about carriers, limits and other meshes.
func causeFindings() []findingCase {
	const full = "peer ignored: Limits.Peers is reached"
	return []findingCase{
		{findStatic, Warning, func(r *Evidence) {
			r.Static = []Static{{Endpoint: "tcp://10.0.0.3:1", OfName: "mesh.example", Error: "refused"}}
		}, []string{"10.0.0.3", "mesh.example"}},
		{findLeafAlone, Warning, func(r *Evidence) {
			makeAlone(r)
			r.Leaf = true
		}, []string{"without --leaf", "5670"}},
		{findStatic, Problem, func(r *Evidence) { r.Static = []Static{{Error: leaves.StaticIsLeaf}} }, []string{"remove --leaf"}},
		{NoCarrier, Remark, addUnplugged, []string{"eth1"}},
		{NoCarrier, Problem, func(r *Evidence) {
			addUnplugged(r)
			addPeer(r, StateUnreachable).source = ip("10.0.0.7")
		}, []string{"10.0.0.2 through eth1"}},
		{LimitReached, Problem, func(r *Evidence) { r.Troubles = []Trouble{{Text: full}} }, []string{"Raise Limits.Peers"}},
		{"", "", func(r *Evidence) { r.Troubles = []Trouble{{Text: full, Last: r.Time.Add(-time.Hour)}} }, nil},
		{LimitReached, Problem, func(r *Evidence) { addPeer(r, StateUnreachable).fail(preamble.Full) }, []string{"Limits.Relayed"}},
		{findNobody, Warning, func(r *Evidence) {
			makeAlone(r)
			r.Interfaces = append(r.Interfaces, InterfaceReport{Name: "tap0", Addresses: []AddressReport{{Why: "excluded by default: VPN"}}})
		}, []string{"tap0"}},
		{findCluster, Problem, func(r *Evidence) { r.Static = []Static{{Peer: addPeer(r, StateRefused).ID}} }, nil},
		{findUnauthorized, Problem, func(r *Evidence) {
			r.HasKeyList = true
			addPeer(r, StateUnreachable).fail(&link.PeerError{Reason: "400"})
		}, nil},
		{DialFailed, Warning, func(r *Evidence) { // another subnet on the same switch
			r.Interfaces[0].Addresses[0].Address = "192.168.1.1/24"
			addPeer(r, StateUnreachable).fail(syscall.ENETUNREACH)
		}, nil},
	}
}

func TestOtherMeshIsAProblemWithoutPeers(t *testing.T) {
	codes := []string{findUnauthorized, findPlainBeacon, findSecureBeacon, findMechanism, findCluster, DialFailed}
	for _, tt := range allFindings() {
		r := healthy()
		tt.of(&r)
		if !slices.Contains(codes, tt.code) || r.Inbox.Mechanism > 0 {
			continue
		}
		r.Peers = r.Peers[1:]
		if f := r.Findings()[0]; f.Code != tt.code || f.Severity != Problem {
			t.Errorf("want the problem %s, got %+v", tt.code, f)
		}
	}
}

func TestAdviceOmitsWhatDoesNotApply(t *testing.T) {
	behindNAT := func(r *Evidence) {
		p := addPeer(r, StateUnanswered)
		p.moveTo("tcp://192.168.1.2:5000")
		p.source = ip("172.18.0.2")
		r.Inbox.FixedPorts = "41000"
		r.Endpoints = []string{"tcp://nat.example:41000"}
	}
	for unwanted, change := range map[string]func(*Evidence){
		"--advertise": behindNAT,
		"--listen":    behindNAT,
		"its beacons": func(r *Evidence) {
			p := addPeer(r, StateUnreachable)
			p.moveTo("tcp://10.0.0.2:5000")
			p.fail(syscall.EHOSTUNREACH)
			p.Leaf = true
		},
		"--relay": func(r *Evidence) {
			r.Peers[0].IsRelay = true
			addPeer(r, StateUnreachable)
		},
		"--peer": func(r *Evidence) {
			makeAlone(r)
			r.Interfaces[0].Addresses[0].Heard = 0
			r.Static = []Static{{Peer: zre.ID{1}}}
		},
		"select the interface": func(r *Evidence) {
			r.Interfaces[0].Addresses = append(r.Interfaces[0].Addresses, AddressReport{Address: "fe80::1/64", Heard: 1})
		},
		"a VPN has": func(r *Evidence) {
			makeAlone(r)
			addUnplugged(r)
			r.detours = r.findDetours(func(netip.Addr) netip.Addr { return ip("10.0.0.7") })
		},
		"without an address": func(r *Evidence) { addPeer(r, StateUnreachable).IsRestricted = true },
		"open file limit":    func(r *Evidence) { r.Inbox.Full = 1 },
	} {
		r := healthy()
		change(&r)
		if found := r.Findings(); len(found) == 0 || strings.Contains(fmt.Sprint(found), unwanted) {
			t.Errorf("want findings without %q, got %+v", unwanted, found)
		}
	}
}

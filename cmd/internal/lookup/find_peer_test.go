package lookup

import (
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestFindPeer(t *testing.T) {
	id := func(first, second byte) zyre.ID { return zyre.ID{0: first, 1: second, 15: 9} }
	peers := []zyre.Peer{
		{ID: id(0x11, 0x11), Name: "bob"},
		{ID: id(0x22, 0x22), Name: "bob"},
		{ID: id(0x33, 0x33), Name: "Ann Lee"},
		{ID: id(0x33, 0x34), Name: "1111"},
		{ID: id(0x44, 0x55), Name: "444500"},
	}
	for who, want := range map[string]int{
		"Ann Lee":                                2,
		peers[1].ID.String():                     1,
		strings.ToLower(peers[1].ID.String()):    1,
		"22220000-0000-0000-0000-000000000009":   1,
		"{22220000-0000-0000-0000-000000000009}": 1,
		"2222":                                   1,
		"3333":                                   2, // the beginning of an ID
		"1111":                                   3, // a name has priority over the beginning of an ID
		"444500":                                 4,
		"4455":                                   4,
	} {
		if p, err := FindPeer(peers, who); err != nil || p.ID != peers[want].ID {
			t.Errorf("findPeer(%q) = %v, %v; want peer %d", who, p.ID, err, want)
		}
	}
	for _, who := range []string{"carol", "", "333", "BOB", "55550000000000000000000000000009"} {
		if _, err := FindPeer(peers, who); !errors.Is(err, ErrNoPeer) {
			t.Errorf("findPeer(%q): %v, want errNobody", who, err)
		}
	}
	_, err := FindPeer(peers, "bob")
	if err == nil || errors.Is(err, ErrNoPeer) {
		t.Fatalf("two peers are called bob, and one was chosen: %v", err)
	}
	for _, p := range peers[:2] {
		if !strings.Contains(err.Error(), p.ID.String()) {
			t.Errorf("the error does not list %s: %v", p.ID, err)
		}
	}
}

func TestNoPeerErrorListsConnectedPeers(t *testing.T) {
	_, err := FindPeer(nil, "bob")
	if !strings.Contains(err.Error(), "no peer is here") {
		t.Errorf("without peers: %v", err)
	}
	peers := make([]zyre.Peer, 10)
	for i := range peers {
		peers[i].ID = zyre.ID{byte(i + 1)}
		peers[i].Name = "n\x1b"
	}
	_, err = FindPeer(peers, "bob")
	if s := err.Error(); !strings.Contains(s, `n\x1b 080000, 2 more`) || strings.Contains(s, "\x1b") {
		t.Errorf("ten are here: %v", err)
	}
}

// Names match if they look the same. An exact match has priority.
func TestFindPeerMatchesEquivalentNames(t *testing.T) {
	peers := []zyre.Peer{
		{ID: zyre.ID{1}, Name: "Jose\u0301"},
		{ID: zyre.ID{2}, Name: "Ann "},
		{ID: zyre.ID{3}, Name: "Bo  Kim"},
		{ID: zyre.ID{4}, Name: "Eve"},
		{ID: zyre.ID{5}, Name: "Eve "},
		{ID: zyre.ID{6}, Name: "か\u3099く"},
	}
	for who, want := range map[string]int{"José": 0, "Jose\u0301": 0, "Ann": 1, " Ann": 1, "Bo Kim": 2, "Eve": 3, "Eve ": 4, "がく": 5} {
		if p, err := FindPeer(peers, who); err != nil || p.ID != peers[want].ID {
			t.Errorf("FindPeer(%q) = %q, %v; want %q", who, p.Name, err, peers[want].Name)
		}
	}
	for _, who := range []string{"Jose", " ", "ann"} {
		if p, err := FindPeer(peers, who); err == nil {
			t.Errorf("FindPeer(%q) = %q", who, p.Name)
		}
	}
}

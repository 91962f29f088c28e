package lookup

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestTheHostsOfAKeyAreCounted(t *testing.T) {
	type peer struct {
		key                             byte // this node has 1; 0 is unauthenticated
		endpoint, heard, offered, token string
		isRelayed                       bool
	}
	at := func(key byte, endpoint string) peer { return peer{key: key, endpoint: endpoint} }
	first := at(2, "10.0.0.2:1")
	const both = "n 010000 at 10.0.0.2; n 020000 at 10.0.0.3"
	for name, c := range map[string]struct {
		peers []peer
		want  string
	}{
		"two keys":          {peers: []peer{first, at(3, "10.0.0.3:1")}},
		"no keys":           {peers: []peer{at(0, "10.0.0.2:1"), at(0, "10.0.0.3:1")}},
		"one host":          {peers: []peer{first, at(2, "10.0.0.2:2")}},
		"this host":         {peers: []peer{at(1, "10.0.0.1:1"), at(1, "127.0.0.1:2"), at(1, "[::1]:3")}},
		"IPv4 and IPv6":     {peers: []peer{first, at(2, "[fe80::2%eth0]:2")}},
		"heard twice":       {peers: []peer{first, {key: 2, endpoint: "10.1.0.2:2", heard: "10.0.0.2"}}},
		"the first offers":  {peers: []peer{{key: 2, endpoint: "10.1.0.2:2", offered: "10.0.0.2:2"}, first}},
		"the second offers": {peers: []peer{first, {key: 2, endpoint: "10.1.0.2:2", offered: "10.0.0.2:2"}}},
		"the third links":   {peers: []peer{first, at(2, "10.1.0.2:2"), {key: 2, endpoint: "10.1.0.2:3", heard: "10.0.0.2"}}},
		"one token":         {peers: []peer{{key: 2, endpoint: "10.0.0.2:1", token: "a"}, {key: 2, endpoint: "10.1.0.2:2", token: "a"}}},
		"two containers":    {peers: []peer{{key: 2, endpoint: "10.0.0.2:1", token: "a"}, {key: 2, endpoint: "10.0.0.2:2", token: "b"}}},
		"a host name":       {peers: []peer{first, at(2, "gw.example:2")}},
		"a relay's address": {peers: []peer{first, {key: 2, endpoint: "10.0.0.9:2", isRelayed: true}}},

		"a clone":            {[]peer{first, at(2, "10.0.0.3:1"), at(2, "10.0.0.2:2")}, both},
		"a relayed clone":    {[]peer{first, {key: 2, endpoint: "10.0.0.3:1", offered: "10.0.0.3:1", isRelayed: true}}, both},
		"a container bridge": {[]peer{{key: 2, endpoint: "10.0.0.2:1", offered: "172.17.0.1:1"}, {key: 2, endpoint: "10.0.0.3:1", offered: "172.17.0.1:1"}}, both},
		"our own clone":      {[]peer{at(1, "10.0.0.2:1")}, "this host; n 010000 at 10.0.0.2"},
		"two tokens": {
			[]peer{{key: 2, endpoint: "10.0.0.2:1", token: "a"}, {key: 2, endpoint: "[fd00::3]:1", token: "b"}}, "n 010000 at 10.0.0.2; n 020000 at fd00::3",
		},
		"clones after an IPv6 node": {
			[]peer{at(2, "[fd00::2]:1"), first, at(2, "10.0.0.3:1")}, "n 020000 at 10.0.0.2; n 030000 at 10.0.0.3",
		},
	} {
		r := &zyre.Report{ID: zyre.ID{99}, Interfaces: []zyre.InterfaceReport{{Addresses: []zyre.AddressReport{{Address: "10.0.0.1/24"}}}}}
		byID := map[zyre.ID]peer{r.ID: {key: 1}}
		for i, p := range c.peers {
			report := zyre.PeerReport{
				ID: zyre.ID{byte(i + 1)}, Name: "n", ReachesUs: true, Reached: true,
				Endpoint: "tcp://" + p.endpoint, Heard: []zyre.HeardReport{{Address: p.heard}}, Offered: strings.Fields(p.offered),
			}
			if p.isRelayed {
				report.Relay = zyre.ID{9}
			}
			byID[report.ID] = p
			r.Peers = append(r.Peers, report)
		}
		keys, users := usersByKey(r, func(id zyre.ID) curve.Key { return curve.Key{byID[id].key} }, func(id zyre.ID) string { return byID[id].token })
		got := ""
		for _, key := range keys {
			if hosts := distinctHosts(users[key]); len(hosts) > 1 {
				got += strings.Join(hosts, "; ")
			}
		}
		check.Equal(t, name, got, c.want)
	}
}

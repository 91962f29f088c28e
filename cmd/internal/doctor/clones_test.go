package doctor

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAKeyOnTwoHostsIsReported(t *testing.T) {
	type peer struct {
		key                      byte // the doctor has 1; 0 is unauthenticated
		endpoint, heard, offered string
	}
	for name, c := range map[string]struct {
		peers []peer
		want  string
	}{
		"two keys":           {peers: []peer{{2, "10.0.0.2:1", "", ""}, {3, "10.0.0.3:1", "", ""}}},
		"no keys":            {peers: []peer{{0, "10.0.0.2:1", "", ""}, {0, "10.0.0.3:1", "", ""}}},
		"one host":           {peers: []peer{{2, "10.0.0.2:1", "", ""}, {2, "10.0.0.2:2", "", ""}}},
		"this host":          {peers: []peer{{1, "10.0.0.1:1", "", ""}, {1, "127.0.0.1:2", "", ""}, {1, "[::1]:3", "", ""}}},
		"IPv4 and IPv6":      {peers: []peer{{2, "10.0.0.2:1", "", ""}, {2, "[fe80::2%eth0]:2", "10.0.0.2", ""}}},
		"the first offers":   {peers: []peer{{2, "10.0.0.2:1", "", "10.1.0.2:1"}, {2, "10.1.0.2:2", "", ""}}},
		"the second offers":  {peers: []peer{{2, "10.0.0.2:1", "", ""}, {2, "10.1.0.2:2", "", "10.0.0.2:2"}}},
		"a host name":        {peers: []peer{{2, "10.0.0.2:1", "", ""}, {2, "gw.example:2", "", ""}}},
		"a clone":            {[]peer{{2, "10.0.0.2:1", "", ""}, {2, "10.0.0.2:2", "", ""}, {2, "10.0.0.3:1", "", ""}}, "at 10.0.0.2; n 030000 at 10.0.0.3."},
		"a container bridge": {[]peer{{2, "10.0.0.2:1", "", "172.17.0.1:1"}, {2, "10.0.0.3:1", "", "172.17.0.1:1"}}, "The key of s1 is in use on 2 hosts"},
		"our own clone":      {[]peer{{1, "10.0.0.2:1", "", ""}}, "2 hosts: this host; n 010000 at 10.0.0.2."},
	} {
		r := &zyre.Report{ID: zyre.ID{99}, Interfaces: []zyre.InterfaceReport{{Addresses: []zyre.AddressReport{{Address: "10.0.0.1/24"}}}}}
		keys := map[zyre.ID]curve.Key{r.ID: {1}}
		for i, p := range c.peers {
			id := zyre.ID{byte(i + 1)}
			keys[id] = curve.Key{p.key}
			r.Peers = append(r.Peers, zyre.PeerReport{
				ID: id, Name: "n", Member: "s1", ReachesUs: true, Reached: true,
				Endpoint: "tcp://" + p.endpoint, Heard: []zyre.HeardReport{{Address: p.heard}}, Offered: []string{"tcp://" + p.offered},
			})
		}
		findSharedKeys(r, func(id zyre.ID) curve.Key { return keys[id] })
		isReported := len(r.Findings) == 1 && r.Findings[0].Code == "shared-key" && strings.Contains(r.Findings[0].Text, c.want)
		if c.want == "" && len(r.Findings) > 0 || c.want != "" && !isReported {
			t.Errorf("%s: got %+v, want %q", name, r.Findings, c.want)
		}
	}
}

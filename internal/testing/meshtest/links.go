package meshtest

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// AddLinked adds hosts to an empty LAN, lets them connect, and then gives all their links the same quality.
func AddLinked(lan *zyretest.LAN, link zyretest.Link, names ...string) []*Host {
	var hosts []*Host
	for _, name := range names {
		hosts = append(hosts, AddHost(lan, name))
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for _, h := range hosts {
		node := h.Mesh.Node()
		check.Must(h, node.WaitFor(ctx, func() bool { return len(node.Peers()) == len(hosts)-1 }))
	}
	for i, a := range hosts {
		for _, b := range hosts[:i] {
			lan.SetLink(a.Host, b.Host, link)
			lan.SetLink(b.Host, a.Host, link)
		}
	}
	return hosts
}

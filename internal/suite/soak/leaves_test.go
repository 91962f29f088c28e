//go:build long

package soak

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestLeaves(t *testing.T) {
	long.Only(t)
	playAll(t, []condition{{name: "leaves", play: chaos, config: secure, leaves: 3, largeFiles: true}})
}

func (w *world) isLeaf(host int) bool { return host >= len(w.members)-w.leaves }

// areApart reports whether two hosts are different leaves.
func (w *world) areApart(a, b int) bool { return a != b && w.isLeaf(a) && w.isLeaf(b) }

// reachable returns the hosts that a host can send to, including itself.
func (w *world) reachable(from int) (hosts []int) {
	for to := range w.members {
		if !w.areApart(from, to) {
			hosts = append(hosts, to)
		}
	}
	return hosts
}

// leafRule checks that two leaves never connect.
type leafRule struct{}

func (leafRule) start(m *member) error {
	m.node.Observe(zyre.Observer{Present: true, Event: func(ev *zyre.Event) {
		host := hostOf(zyre.Peer{ID: ev.Peer, Name: ev.Name})
		if ev.Kind == zyre.Enter && m.areApart(m.host, host) {
			m.broken("the leaves %s and %s have connected", m.run, ev.Name)
		}
	}})
	return nil
}

func (leafRule) unsettled(*world) error { return nil }

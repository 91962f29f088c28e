package web

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/diagnosis"
	"github.com/zyremesh/go-zyre/internal/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestWhenAMoveIsSuspected(t *testing.T) {
	type scene struct {
		contact   talk.Person
		stranger  zyre.Trouble
		dismissed move
	}
	now := time.Now()
	left := now.Add(-time.Minute)
	script := zyre.Trouble{Text: string(diagnosis.RefusedKey), First: left, Last: left.Add(4 * time.Second)}
	for name, tt := range map[string]struct {
		change func(*scene)
		want   bool
	}{
		"encrypted":         {func(*scene) {}, true},
		"new passphrase":    {func(s *scene) { s.stranger.Text = string(diagnosis.OtherPassphrase) }, true},
		"a script":          {func(s *scene) { s.stranger = script }, false},
		"unencrypted":       {func(s *scene) { s.stranger.Text = string(diagnosis.OnlyPeerPlain) }, false},
		"other trouble":     {func(s *scene) { s.stranger.Text = "slow" }, false},
		"nobody is away":    {func(s *scene) { s.contact.Here = true }, false},
		"a guest is away":   {func(s *scene) { s.contact.Guest = "a" }, false},
		"an old neighbor":   {func(s *scene) { s.stranger.First = left.Add(-time.Hour) }, false},
		"gone again":        {func(s *scene) { s.stranger.Last = left }, false},
		"dismissed node":    {func(s *scene) { s.dismissed.Nodes = []zyre.ID{{1}} }, false},
		"dismissed absence": {func(s *scene) { s.dismissed.Left = left }, false},
		"a further move":    {func(s *scene) { s.dismissed = move{[]zyre.ID{{2}}, left.Add(-time.Hour)} }, true},
	} {
		s := scene{contact: talk.Person{Seen: left}}
		s.stranger = zyre.Trouble{Peer: zyre.ID{1}, Text: string(diagnosis.OnlyPeerSecure), First: left, Last: now}
		tt.change(&s)
		diagnose := func() zyre.Report { return zyre.Report{Time: now, Troubles: []zyre.Trouble{s.stranger, s.stranger}} }
		found := findMove([]talk.Person{s.contact}, diagnose, s.dismissed).Nodes
		check.Equal(t, name, len(found) > 0, tt.want)
		check.Equal(t, "a node with two troubles is repeated", len(found) > 1, false)
	}
}

func TestAStoredMoveKeepsItsLatestNodesOnce(t *testing.T) {
	var earlier move
	for i := range maxMoveNodes {
		earlier.Nodes = append(earlier.Nodes, zyre.ID{byte(i)})
	}
	later := move{Nodes: []zyre.ID{{5}, {0, 1}}, Left: time.Unix(7, 0)}
	both := earlier.with(later)
	check.Equal(t, "nodes", len(both.Nodes), maxMoveNodes)
	check.Equal(t, "the oldest node", both.Nodes[0], zyre.ID{1})
	check.Equal(t, "the latest node", both.Nodes[maxMoveNodes-1], zyre.ID{0, 1})
	check.Equal(t, "the absence", both.Left, later.Left)
}

//go:build long

package remote

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// A user's node is on the port of the plan and in its groups. It has the lowest ID, so it leads.
func TestANodeOutsideThePlan(t *testing.T) {
	t.Parallel()
	port := hosttest.FreePort(t)
	startAgent(t, agentConfig("lab1", port))
	p := fullPlan(t, `
duration: 1s
settle: 1m
nodes:
  - {name: cook, count: 2, groups: [KITCHEN], contest: [HEAD], talk: {greet: true, every: 20ms}}
`)
	cfg := control(p.Mesh.Port)
	cfg.Name = "mine"
	cfg.ID = zyre.ID{15: 1}
	cfg.Groups = []string{"KITCHEN"}
	cfg.Contest = []string{"HEAD"}
	stranger, err := zyre.Start(t.Context(), cfg)
	check.NoError(t, err)
	defer stranger.Close(context.Background())

	var progress strings.Builder
	r, err := Run(t.Context(), Config{
		Plan: p, Team: team, Token: token, Node: control(port), Wait: time.Minute,
		Progress: func(line string) {
			progress.WriteString(line + "\n")
			if strings.HasPrefix(line, "2 nodes on") {
				awaitWhispers(t, stranger, 2)
			}
		},
	})
	check.NoError(t, err)
	var text bytes.Buffer
	check.NoError(t, r.Text(&text))
	if !r.OK() || r.Seconds[len(r.Seconds)-1].Peers > 2 {
		t.Errorf("%s\n%+v", &text, r.Seconds)
	}
	if !strings.Contains(progress.String(), "not in the plan: mine (") {
		t.Errorf("the stranger is not named:\n%s", &progress)
	}
}

// awaitWhispers waits until a number of peers have whispered to a node.
func awaitWhispers(t *testing.T, node *zyre.Node, peers int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for heard := map[zyre.ID]bool{}; len(heard) < peers; {
		ev, err := node.Recv(ctx)
		check.NoError(t, err)
		if ev.Kind == zyre.Whisper {
			heard[ev.Peer] = true
		}
	}
}

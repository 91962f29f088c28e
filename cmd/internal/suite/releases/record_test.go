//go:build long && unix

package releases

import (
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A council is the voters ann, bob and cid of the lease "job".
type council struct {
	*mesh
	voters map[string]*hosttest.Process
}

func (m *mesh) startCouncil(ann, bob, cid string) *council {
	c := &council{mesh: m, voters: map[string]*hosttest.Process{}}
	for name, program := range map[string]string{"ann": ann, "bob": bob, "cid": cid} {
		c.vote(name, program)
	}
	return c
}

func (c *council) vote(name, program string) {
	c.voters[name] = c.keep(program, "lease", "vote", "job", "--file="+name)
}

func (c *council) stop(name string) {
	c.voters[name].Signal(os.Interrupt)
	c.voters[name].Finish()
}

// wantCount has a program increment a counter in a new term, and checks the result.
func (c *council) wantCount(program string, want int) {
	c.Helper()
	var ids, endpoints []string
	for _, voter := range c.voters {
		ids = append(ids, voter.ID)
		endpoints = append(endpoints, voter.Endpoint)
	}
	holder := c.command(program+peerSuffix, "-role=holder", "-voters="+strings.Join(ids, ","), "-peer="+strings.Join(endpoints, ","))
	hosttest.Start(c.T, holder).Finish(fields{"type": "COUNTED", "count": want})
}

// TestRecordsBetweenReleases has two voters that run a, one that runs b, and holders that take turns.
func TestRecordsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		c := m.startCouncil(a, a, b)
		c.wantCount(a, 1)
		c.wantCount(b, 2)
		c.stop("bob") // A quorum now needs both programs.
		c.wantCount(a, 3)
		c.wantCount(b, 4)
	})
}

// TestAVoterKeepsItsRecordInAnotherRelease has voters that run a, and then b.
func TestAVoterKeepsItsRecordInAnotherRelease(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		c := m.startCouncil(a, a, a)
		c.wantCount(a, 1)
		c.stop("cid")
		c.wantCount(a, 2)
		c.stop("ann")
		c.stop("bob")

		// One voter returns with a stale copy, and is needed for a quorum.
		c.vote("bob", b)
		c.vote("cid", b)
		c.wantCount(b, 3)
	})
}

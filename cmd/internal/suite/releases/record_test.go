//go:build long && unix

package releases

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A council is the voters ann, bob and cid, with a candidate in this process.
type council struct {
	*mesh
	voters map[string]*hosttest.Process
	job    *lease.Lease
}

func (m *mesh) startCouncil(ann, bob, cid string) *council {
	node := zyretest.Start(m.T, zyre.Config{Discard: true})
	m.flags = append(m.flags, "--peer="+node.Endpoints()[0])
	c := &council{mesh: m, voters: map[string]*hosttest.Process{}}
	var ids []zyre.ID
	for name, program := range map[string]string{"ann": ann, "bob": bob, "cid": cid} {
		c.vote(name, program)
		ids = append(ids, check.Must(zre.ParseID(c.voters[name].ID)))
	}
	c.job = check.Must(lease.Open(meshtest.Attach(m.T, node), "job", lease.Options{Voters: ids}))
	meshtest.Close(m.T, c.job)
	return c
}

func (c *council) vote(name, program string) {
	c.voters[name] = c.keep(program, "lease", "vote", "job", "--file="+name)
}

func (c *council) stop(name string) {
	c.voters[name].Signal(os.Interrupt)
	c.voters[name].Finish()
}

// inTerm runs work in a new term.
func (c *council) inTerm(work func(context.Context, *lease.Term) error) {
	c.Helper()
	check.NoError(c.T, c.job.Run(meshtest.Context(c.T), work))
}

// wantCount increments a counter in a new term, and checks the result.
func (c *council) wantCount(want int) {
	c.Helper()
	c.inTerm(func(ctx context.Context, term *lease.Term) error {
		got, err := count(ctx, term)
		if err == nil {
			check.Equal(c.T, "the counter", got, want)
		}
		return err
	})
}

func count(ctx context.Context, term *lease.Term) (n int, err error) {
	err = term.Update(ctx, func(tx *lease.Tx) error {
		n, _ = tx.Get[int]("count")
		n++
		tx.Set("count", n)
		return nil
	})
	return n, err
}

// suffixes returns what follows a voter's name in the names of its files.
func (c *council) suffixes(name string) (suffixes []string) {
	for _, path := range check.Must(filepath.Glob(filepath.Join(c.dir, name+"*"))) {
		suffixes = append(suffixes, strings.TrimPrefix(filepath.Base(path), name))
	}
	return suffixes
}

func TestALeaseWithoutARecordWritesTheFilesOfTheRelease(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		c := m.startCouncil(old, old, current)
		c.inTerm(func(context.Context, *lease.Term) error { return nil })
		c.stop("bob") // The next quorum needs both programs.
		c.inTerm(func(context.Context, *lease.Term) error { return nil })
		c.stop("ann")
		c.stop("cid")
		check.Equal(m.T, "the files of the current voter", c.suffixes("cid"), c.suffixes("ann"))
	})
}

func TestARecordWaitsForTheUpgradeOfAllVoters(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		c := m.startCouncil(current, current, old)
		advice := "voter " + c.voters["cid"].ID + ": it cannot store records: upgrade it"
		c.inTerm(func(ctx context.Context, term *lease.Term) error {
			for isExplained := false; !isExplained; { // A busy machine may not have the voter's response in time.
				short, cancel := context.WithTimeout(ctx, time.Second)
				_, err := count(short, term)
				cancel()
				if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
					m.Fatalf("got %v, want a timeout with %q", err, advice)
				}
				isExplained = strings.Contains(err.Error(), advice)
			}
			c.stop("cid")
			c.vote("cid", current)
			_, err := count(ctx, term)
			return err
		})
		c.wantCount(2)
	})
}

func TestARecordSurvivesTheDowngradeOfAVoter(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		c := m.startCouncil(current, current, current)
		c.wantCount(1)
		c.stop("cid")
		c.vote("cid", old)
		c.wantCount(2)

		// The voter returns with a stale copy, and is needed for a quorum.
		c.stop("cid")
		c.vote("cid", current)
		c.stop("ann")
		c.wantCount(3)
	})
}

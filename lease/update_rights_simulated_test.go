package lease_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func setSecret(t *testing.T, term *lease.Term) error {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	return term.Update(ctx, func(tx *lease.Tx) error {
		tx.Set("secret", true)
		return nil
	})
}

func TestOnlyAMemberThatMayHoldUsesTheRecord(t *testing.T) {
	simulateRules(t, allRules+"v1 hold job\n", func(t *testing.T, m ruledMesh) {
		own := m.start("own", m.Config("v1"))
		defer check.Must(lease.Vote(own.Mesh, "job", filepath.Join(own.Dir, "votes"))).Close(t.Context())
		l := check.Must(lease.Open(own.Mesh, "job", lease.Options{Voters: []zyre.ID{own.ID()}}))
		defer l.Close(t.Context())
		term := check.Must(hold(t, l))
		check.NoError(t, setSecret(t, term))

		other := m.start("other", m.Unchecked("s1"))
		for _, verb := range []string{"open", "read", "put"} {
			_, err := other.Mesh.Call(t.Context(), "lease/job."+verb, []byte("9 1 0 0 9 0 0\n"), service.To(own.ID()))
			wantError(t, err, "403", false)
		}
		check.NoError(t, setSecret(t, term))
	})
}

func TestOnlyMembersThatMayVoteGetTheRecordOrCount(t *testing.T) {
	for name, c := range map[string]struct {
		third  func(ruledMesh) zyre.Config
		reason string
	}{
		"no permission":   {func(m ruledMesh) zyre.Config { return m.Unchecked("s1") }, "vote"},
		"the same member": {func(m ruledMesh) zyre.Config { return m.Config("v2") }, "counts as only 1"},
	} {
		t.Run(name, func(t *testing.T) {
			simulateRules(t, allRules, func(t *testing.T, m ruledMesh) {
				opts, end := m.vote(m.Config("v1"), m.Config("v2"))
				defer end()
				third := m.start("third", c.third(m))
				file := filepath.Join(third.Dir, "votes")
				defer check.Must(lease.Vote(third.Mesh, "job", file)).Close(t.Context())
				opts.Voters = append(opts.Voters, third.ID())
				l := check.Must(lease.Open(m.start("gw", m.Config("gw")).Mesh, "job", opts))
				defer l.Close(t.Context())
				wantError(t, setSecret(t, check.Must(hold(t, l))), c.reason, false)
				stored, _ := os.ReadFile(file + ".record")
				check.Equal(t, "whether it was contacted", len(stored) > 0, name != "no permission")
				check.Equal(t, "whether it has the secret", strings.Contains(string(stored), "secret"), false)
			})
		})
	}
}

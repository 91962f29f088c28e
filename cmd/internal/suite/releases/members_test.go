//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// TestRosterBetweenReleases has an owner that runs a, and a member that runs b. Each keeps its
// roster in the directory of its own name.
func TestRosterBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		hosttest.Start(m.T, m.command(a, "roster", "init", "office", "--roster=office")).Finish()
		invite := m.start(a, "roster", "invite", "lamp", "--role=actor", "--roster=office")
		code := fmt.Sprint(invite.Expect(fields{"type": "INVITE"})["code"])
		m.start(b, "roster", "join", code, "--roster=lamp").Finish(fields{"type": "MEMBER", "name": "lamp", "self": true})
		invite.Finish()

		// Each side authenticates the other, whatever name it claims.
		office := m.keep(a, "listen", "--roster=office")
		lamp := m.keep(b, "serve", "who", "--roster=lamp", "--name=bulb", "--", "sh", "-c", "printf %s $ZYRE_PEER_MEMBER")
		office.Expect(fields{"type": "ENTER", "peer": lamp.ID, "member": "lamp", "roles": []string{"actor"}})
		m.start(a, "call", "who", "--roster=office", wait).Finish(fields{"type": "ANSWER", "text": "office"})

		m.write("rules.txt", []byte("actor serve who\n"))
		m.start(a, "roster", "rules", "rules.txt", "--roster=office").Finish(fields{"type": "ROSTER"})
		m.awaitSameRoster("office", "lamp")
		denied := m.start(a, "call", "who", "--roster=office", wait)
		if err := denied.Wait(fields{"type": "FAILED", "code": 403}); err == nil {
			m.Error("a call that no rule allows has succeeded")
		}

		// After an upgrade or a downgrade, each program reads what the other has stored.
		for program, dir := range map[string]string{a: "lamp", b: "office"} {
			rules := m.start(program, "roster", "rules", "--roster="+dir).Expect(fields{"type": "RULES"})
			if got := strings.Join(strings.Fields(fmt.Sprint(rules["text"])), " "); got != "actor serve who" {
				m.Errorf("the rules in %s are %q", dir, got)
			}
		}

		m.start(a, "roster", "remove", "lamp", "--roster=office").Finish(fields{"type": "ROSTER"})
		office.Expect(fields{"type": "EXIT", "peer": lamp.ID, "reason": "revoked"})
	})
}

// awaitSameRoster waits until the member has stored the owner's latest roster.
func (m *mesh) awaitSameRoster(owner, member string) {
	m.Helper()
	want, err := os.ReadFile(filepath.Join(m.dir, owner, "roster"))
	check.NoError(m.T, err)
	zyretest.Wait(m, func() bool {
		got, _ := os.ReadFile(filepath.Join(m.dir, member, "roster"))
		return string(got) == string(want)
	}, "%s does not get the roster of %s", member, owner)
}

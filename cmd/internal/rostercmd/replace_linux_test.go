package rostercmd

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestReplacingACodeAsksOnATerminal(t *testing.T) {
	hosttest.NewHome(t)
	dir := rosterfile.Dir(meshtest.NewRoster(t, "").Dir("owner"))
	expired := check.Must(dir.OpenInvitation(rosterfile.Terms{Prefix: "s", Count: 2}, time.Minute, time.Now().Add(-time.Hour)))
	open := check.Must(dir.OpenInvitation(rosterfile.Terms{Prefix: "t", Count: 2}, time.Hour, time.Now()))
	for name, c := range map[string]struct {
		earlier *rosterfile.Invitation
		fleet   roster.Fleet
		answer  string
		want    bool
	}{
		"yes":        {expired, roster.Fleet{}, "Y\n", true},
		"default":    {expired, roster.Fleet{}, "\n", false},
		"Ctrl-D":     {expired, roster.Fleet{}, "\x04", false},
		"first":      {nil, roster.Fleet{}, "n\n", true},
		"resumed":    {open, roster.Fleet{}, "n\n", true},
		"extended":   {expired, roster.Fleet{Extend: true}, "n\n", true},
		"readmitted": {expired, roster.Fleet{Readmit: "s-a"}, "n\n", true},
	} {
		user, tty := clitest.OpenPTY(t)
		check.Must(user.WriteString(c.answer))
		run := fleetRun{cmd: newInvite()}
		run.cmd.SetContext(t.Context())
		run.cmd.SetIn(tty)
		run.cmd.SetErr(tty)
		check.Equal(t, name, run.chooseCode(t.Context(), zyre.Config{}, c.fleet, c.earlier) == nil, c.want)
		run.cmd.SetIn(strings.NewReader(c.answer))
		check.NoError(t, run.chooseCode(t.Context(), zyre.Config{}, c.fleet, c.earlier))
	}
}

//go:build long

package chat

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestKeepIsRejectedWhereItHasNoEffect(t *testing.T) {
	state := t.TempDir()
	for want, args := range map[string][]string{
		"is ambiguous":    {"--keep", "30", "--state", state},
		"contradict":      {"--keep", "forever", "--state", state, "--no-history"},
		"not by --autost": {"--keep", "forever", "--state", state, "--autostart", "off"},
		"stores nothing":  {"--keep", "forever"},
	} {
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), append([]string{"chat"}, args...)...)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%q: exit code %d, stderr %q", args, code, stderr)
		}
	}
}

func TestKeptMessagesAreExportedUntilKeepIsShortened(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	state := t.TempDir()
	yearAgo := func() time.Time { return time.Now().AddDate(-1, 0, 0) }
	old, err := talk.Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, talk.Options{Dir: state, Now: yearAgo})
	check.NoError(t, err)
	check.NoError(t, old.Host().Say(t.Context(), talk.FirstRoom, "last year"))
	check.NoError(t, old.AddRoom("TEA"))
	check.NoError(t, old.Leave(talk.FirstRoom)) // so that the message is archived by the local clock alone
	check.NoError(t, old.Close(context.Background()))

	script(t, port, "/join CHAT\n", "--state", state, "--keep", "forever")
	if out := script(t, port, "", "--state", state, "--json"); !strings.Contains(out, `"frames":["last year"]`) {
		t.Errorf("the export is %q", out)
	}
	out := script(t, port, "/search year\n", "--state", state, "--keep", "52w")
	if !strings.Contains(out, "deletes 1 older message") || !strings.Contains(out, "Found 0") {
		t.Errorf("shortening prints %q", out)
	}
}

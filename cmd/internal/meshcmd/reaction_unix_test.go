//go:build unix

package meshcmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestACommandGetsTheIdentityOfADepartedPeer(t *testing.T) {
	members := meshtest.NewRoster(t, "", "s1 sensor indoor")
	port := clitest.Port(t)
	args := clitest.OnLoopback(port, "listen", "--roster", members.Dir(meshtest.Owner), "--on", "exit")
	listen := clitest.Start(t, nil, append(args, "--", "sh", "-c", `echo "$ZYRE_PEER_NAME is $ZYRE_PEER_MEMBER $ZYRE_PEER_ROLES $ZYRE_PEER_KEY"`)...)
	sensor, _ := clitest.StartListen(t, port, "cellar", "--roster", members.Dir("s1"))
	listen.Want("ENTER")
	sensor.Interrupt()
	listen.Want("cellar is s1 sensor,indoor " + members.Config("s1").Security.Cert.PublicKey().String())
}

func TestEventsAreProcessedAfterTheTimeLimitUnlessTheCommandIsStuck(t *testing.T) {
	over, end := context.WithCancel(t.Context())
	end()
	for _, c := range []struct {
		script       string
		lastRun      time.Duration
		output, want string
	}{
		{"printf x", time.Minute, "xxx", "<nil>"},
		{"exec sleep 600", time.Millisecond, "", "sh: events left unprocessed: 3"},
	} {
		cmd := new(cobra.Command)
		cmd.SetContext(t.Context())
		stdout := clitest.NewOutput()
		cmd.SetOut(stdout)
		r, err := newReaction(cmd, []string{"shout"}, []string{"sh", "-c", c.script})
		if err != nil {
			t.Fatal(err)
		}
		r.lastRun = c.lastRun
		for range 3 {
			if err := r.run(over, &zyre.Event{Kind: zyre.Shout}, nil); err != nil {
				t.Error(err)
			}
		}
		if err := r.close(); fmt.Sprint(err) != c.want || stdout.String() != c.output {
			t.Errorf("%s: got the output %q and the error %v", c.script, stdout, err)
		}
	}
}

func TestASignalLetsTheCommandRunForTheEventsThatHaveArrived(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	gate := filepath.Join(t.TempDir(), "open")
	script := `until [ -e "$0" ]; do sleep 0.01; done; echo "ran $ZYRE_TEXT"`
	args := append(clitest.OnLoopback(port, "listen", "--name", "bob", "--on", "whisper"), "--", "sh", "-c", script, gate)
	listen := clitest.Start(t, nil, args...)
	for _, text := range []string{"one", "two"} {
		if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "whisper", "bob", text, "--wait", "1m")...); code != 0 {
			t.Fatalf("whisper exits with %d: %s", code, stderr)
		}
	}
	time.AfterFunc(100*time.Millisecond, func() { _ = os.WriteFile(gate, nil, 0o600) })
	if code := listen.Interrupt(); code != 0 {
		t.Errorf("exit code %d: %s", code, listen.Stderr)
	}
	if got := strings.Count(listen.Stdout.String(), "ran "); got != 2 {
		t.Errorf("the command ran for %d of 2 events", got)
	}
}

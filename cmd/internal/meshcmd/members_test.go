package meshcmd

import (
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestCommandsShowMembersAndWhisperToAllTheirNodes(t *testing.T) {
	t.Parallel()
	members := meshtest.NewRoster(t, "", "gw gateway", "s1 sensor")
	port := clitest.Port(t)
	as := func(member string, args ...string) []string {
		return clitest.OnLoopback(port, append(args, "--roster", members.Dir(member))...)
	}
	kitchen, kitchenID := clitest.StartListen(t, port, "kitchen", "--roster", members.Dir("gw"))
	gw, gwID := clitest.StartListen(t, port, "gw", "--roster", members.Dir("gw"))
	sensor := clitest.Start(t, nil, as("s1", "listen", "--name", "gw")...)
	top := clitest.Start(t, nil, as("gw", "top", "--every", "100ms")...)
	sensor.Want("kitchen " + kitchenID[:6] + " (member gw: gateway) tcp://")
	gw.Want(`"member":"s1","roles":["sensor"]`)
	top.Want("MEMBER")

	// On a busy machine, a command may exit before it has connected to all nodes.
	until := func(isComplete func(out string) bool, args ...string) string {
		for ctx := clitest.Context(t); ; {
			_, out, errs := clitest.Execute(t, "", as(meshtest.Owner, args...)...)
			if isComplete(out) {
				return out
			}
			if ctx.Err() != nil {
				t.Fatalf("%v prints %s%s", args, out, errs)
			}
		}
	}
	until(regexp.MustCompile(`kitchen +gw +gateway +tcp`).MatchString, "peers", "--wait", "400ms")
	sent := until(func(out string) bool { return strings.Contains(out, kitchenID) && strings.Contains(out, gwID) }, "whisper", "gw", "hello", "--json")
	if strings.Count(sent, `"SENT"`) != 2 {
		t.Errorf("the whisper goes to other nodes too:\n%s", sent)
	}
	for _, listen := range []*clitest.Command{kitchen, gw} {
		listen.Want(`"frames":["hello"],"key":`)
	}
}

func TestListenReportsAPassphraseMismatch(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	listen, _ := clitest.StartListen(t, port, "ann", "--secret-file", clitest.WriteFile(t, "ann", "one passphrase"))
	chat := clitest.StartChat(t, port, "bob", "--secret-file", clitest.WriteFile(t, "bob", "another passphrase"))
	for _, command := range []*clitest.Command{listen, chat.Command} {
		if !command.Stderr.Await("passphrase differs") {
			t.Errorf("standard error has only %q", command.Stderr)
		}
	}
}

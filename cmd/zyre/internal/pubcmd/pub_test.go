package pubcmd

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m, clitest.Root(NewPub, NewSub)) }

func TestPubReachesEverySubscriber(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	asJSON := clitest.Start(t, nil, clitest.OnLoopback(port, "sub", "home/#", "+/door", "--json", "--count", "4")...)
	asText := clitest.Start(t, nil, clitest.OnLoopback(port, "sub", "home/+", "--count", "1")...)
	asJSON.Want("READY")
	asText.Want("READY")
	for _, args := range [][]string{{"home/door", "is", "\x1b[2Jopen"}, {"shed/door", "-"}, {"home"}, {"home/a/b", "last", "--json"}} {
		args = append([]string{"pub", "--name", "ann", "--wait", "1m"}, args...)
		code, stdout, stderr := clitest.Execute(t, "\xff\x00", clitest.OnLoopback(port, args...)...)
		isReported := strings.Contains(stdout, `{"type":"SENT","topic":"home/a/b"}`)
		if code != 0 || isReported != (args[len(args)-1] == "--json") {
			t.Fatalf("%q: exit code %d: %s%s", args, code, stdout, stderr)
		}
	}
	for _, want := range []string{
		`{"type":"MESSAGE","topic":"home/door","peer":"`,
		`"name":"ann","text":"is \u001b[2Jopen"}`,
		`"name":"ann","body64":"/wA="}`,
		`"name":"ann","text":""}`,
		`"text":"last"}`,
	} {
		asJSON.Want(want)
	}
	asText.Want(` home/door "is \x1b[2Jopen"`)
	if asJSON.Exit() != 0 || asText.Exit() != 0 {
		t.Error("a subscriber has failed")
	}
}

func TestPubFailsWithoutASubscriber(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	other := clitest.Start(t, nil, clitest.OnLoopback(port, "sub", "garden/#")...)
	other.Want("READY")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "pub", "home", "x", "--wait", "300ms")...)
	if code != 1 || !strings.Contains(stderr, `"home" has no subscribers`) {
		t.Errorf("exit code %d: %s", code, stderr)
	}
	if code := other.Interrupt(); code != 0 {
		t.Errorf("an interrupted subscriber exits with %d", code)
	}
}

func TestUsage(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"pub a/+ x":            {2, "wildcards"},
		"pub a x --wait -1s":   {2, "negative"},
		"sub":                  {2, "in quotes"},
		"sub a a/#/b":          {2, "last level"},
		"sub a --count -1":     {2, "negative"},
		"sub a --for -1s":      {2, "negative"},
		"sub home.* --for 1ms": {0, "are not wildcards: use + and #"},
	} {
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), strings.Fields(line)...)...)
		if code != want.code || !strings.Contains(stderr, want.text) {
			t.Errorf("%s: exit code %d: %s", line, code, stderr)
		}
	}
}

package meshcmd

import (
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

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
		"pub a x --lines":      {2, "cannot be combined with TEXT"},
		"sub":                  {2, "in quotes"},
		"sub a a/#/b":          {2, "last level"},
		"sub a --count -1":     {2, "negative"},
		"sub a --for -1s":      {2, "negative"},
		"sub home.* --for 1ms": {2, "are not wildcards: use + and #"},
	} {
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), strings.Fields(line)...)...)
		if code != want.code || !strings.Contains(stderr, want.text) {
			t.Errorf("%s: exit code %d: %s", line, code, stderr)
		}
	}
}

func TestPubStayServesLateSubscribers(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	pub := clitest.Start(t, strings.NewReader("away"), clitest.OnLoopback(port, "pub", "home/mode", "-", "--stay", "--json")...)
	pub.Want(`{"type":"SENT","topic":"home/mode","retained":true}`)
	for range 2 {
		code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "sub", "home/#", "--json", "--count", "1")...)
		if code != 0 || !strings.Contains(stdout, `"text":"away","retained":true}`) {
			t.Errorf("exit code %d: %s%s", code, stdout, stderr)
		}
	}
	if code := pub.Interrupt(); code != 0 {
		t.Errorf("an interrupted publisher exits with %d", code)
	}
}

func TestPubFailsIfNoSubscriberAcceptsTheMessage(t *testing.T) {
	t.Parallel()
	port := hosttest.FreePort(t)
	small, err := zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: port, Discard: true, Limits: zyre.Limits{Message: 1 << 20}})
	if err != nil {
		t.Fatal(err)
	}
	defer small.Close(t.Context())
	if _, err := small.Subscribe("t"); err != nil {
		t.Fatal(err)
	}
	large := strings.Repeat("x", 2<<20)
	for _, input := range []string{"-", "--lines"} {
		code, _, stderr := clitest.Execute(t, large, clitest.OnLoopback(strconv.Itoa(port), "pub", "t", input, "--wait", "1m")...)
		if code != 1 || !strings.Contains(stderr, `no subscriber of "t" received the message`) {
			t.Errorf("%s: exit code %d: %s", input, code, stderr)
		}
	}
}

func TestSubWarnsAboutAGap(t *testing.T) {
	t.Parallel()
	for _, isAfterGap := range []bool{false, true} {
		var stderr strings.Builder
		s := subscriber{stderr: &stderr}
		s.warnOfLoss(&zyre.Publication{Topic: "t", Name: "ann", AfterGap: isAfterGap})
		if hasWarned := strings.Contains(stderr.String(), "messages from ann"); hasWarned != isAfterGap {
			t.Errorf("AfterGap is %v, and standard error has %q", isAfterGap, &stderr)
		}
	}
}

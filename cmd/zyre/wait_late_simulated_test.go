//go:build long

package main

import (
	"context"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestConnectedRecipientsDoNotWaitForASilentNode(t *testing.T) {
	writeHello(t)
	for _, name := range []string{"shout", "pub", "call --all", "publish", "log write", "chat", "roster", "pipe shout", "pipe pub", "pipe log"} {
		t.Run(name, func(t *testing.T) {
			scene := waitScene{outage: time.Hour, hasAnn: true, signalAfter: settled}
			if name == "roster" {
				scene.signalAfter = 1500 * time.Millisecond
			}
			scene.play(t, sendingCommands[name]).expect(t, "ann", scene.signalAfter+settled, true)
		})
	}
}

func TestEveryRecipientGetsEachMessageOnceAndInOrder(t *testing.T) {
	shout := func(group, text string) string { return request("shout", `"group":"`+group+`","text":"`+text+`"`) }
	publish := func(topic, text string) string { return request("publish", `"topic":"`+topic+`","text":"`+text+`"`) }
	const listen = "listen --group G --group H"
	for name, c := range map[string]struct {
		command, stdin, peer string
		ann, bob             string
	}{
		"shout": {"shout G m1", "", listen, "m1", "m1"},
		"pub":   {"pub a m1", "", "sub a", "m1", "m1"},
		"lines": {"pub a --lines", "m1\nm2\nm3\n", "sub a", "m1 m2 m3", "m1 m2 m3"},
		"pipe": {
			"pipe", shout("G", "m1") + shout("H", "m2") + shout("G", "m3") + request("whisper", `"peer":"bob","text":"m4"`) + shout("H", "m5"),
			listen, "m1 m2 m3 m5", "m1 m2 m3 m4 m5",
		},
		"pipe, latest":   {"pipe", request("shout", `"group":"G","text":"m1","latest":"k"`), listen, "m1", "m1"},
		"pipe, topics":   {"pipe", publish("a", "m1") + publish("b", "m2") + publish("a", "m3"), "sub a b", "m1 m2 m3", "m1 m2 m3"},
		"pipe, own room": {"pipe", shout("bob", "m1") + shout("G", "m2"), listen + " --group HOST", "m2", "m1 m2"},
		"chat":           {"chat --group G", "m1\n/join H\nm2 \xff\n/w bob m3\nm4\n", listen, "m1 m2 m4", "m1 m2 m3 m4"},
		"chat to chats":  {"chat --group G", "m1\nm2\n", "chat --group G", "m1 m2", "m1 m2"},
		"chat, own room": {"chat --group G", "/join bob\nm1\n", listen + " --group HOST", "", "m1"},
	} {
		t.Run(name, func(t *testing.T) {
			r := waitScene{outage: 6 * time.Second, hasAnn: true}.play(t, sendingCommand{command: c.command, stdin: c.stdin, peer: c.peer})
			r.expect(t, "bob", 10*time.Second, false)
			for peer, want := range map[string]string{"ann": c.ann, "bob": c.bob} {
				if got := strings.Join(regexp.MustCompile(`\bm\d\b`).FindAllString(r.printed[peer], -1), " "); got != want {
					t.Errorf("%s got %q, want %q", peer, got, want)
				}
			}
		})
	}
}

func TestLateRecipientsAppearInTheOutput(t *testing.T) {
	for name, c := range map[string]sendingCommand{
		"shout":   {command: "shout G hello --json", peer: "listen --group G", proof: `(?s)"SENT"[^\n]*"ann".*"ENTER"[^\n]*"bob".*"SENT"[^\n]*"bob"`},
		"call":    {command: "call echo hello --all --timeout 1s", peer: "echo", proof: `^.*hello from ann\n.*hello from bob\n$`},
		"pipe":    {command: "pipe", stdin: request("shout", `"group":"G","text":"x"`) + request("peers", `"group":"G"`), peer: "listen --group G", proof: `"peers".*"bob"`},
		"members": {command: "pipe", stdin: request("shout", `"group":"bob","text":"x"`), peer: "listen --group HOST", proof: `"members":1`},
		"roster":  {command: "roster roles ann lamp --wait 3s", peer: "listen", hasRoster: true, proof: `is at: ann, bob, owner`},
	} {
		t.Run(name, func(t *testing.T) {
			r := waitScene{outage: 6 * time.Second, hasAnn: true}.play(t, c)
			if r.code != cli.ExitOK || strings.Contains(r.stderr, "warning") {
				t.Errorf("the exit code is %d: %s", r.code, r.stderr)
			}
			if !regexp.MustCompile(c.proof).MatchString(r.stdout) {
				t.Errorf("the output does not match %s:\n%s", c.proof, r.stdout)
			}
		})
	}
}

func TestAnEmptyGroupDoesNotHoldBackLaterLinesForASilentNode(t *testing.T) {
	for name, c := range map[string]sendingCommand{
		"pipe": {command: "pipe", stdin: request("shout", `"group":"empty","text":"x"`) + sendingCommands["pipe shout"].stdin},
		"chat": {command: "chat", stdin: "/w ann hello\n"},
	} {
		t.Run(name, func(t *testing.T) {
			c.peer = "listen --group G"
			c.proof = "hello"
			waitScene{outage: time.Hour, hasAnn: true, signalAfter: 5 * time.Second}.play(t, c).expect(t, "ann", 6*time.Second, true)
		})
	}
}

func TestAPipedChatWaitsForThePeopleThatItNames(t *testing.T) {
	writeHello(t)
	scene := waitScene{outage: 2500 * time.Millisecond, isBobUnheard: true, hasAnn: true}
	for _, line := range []string{"/whisper bob hello", "/with ann,bob hello", "/send bob hello"} {
		c := sendingCommand{command: "chat", stdin: line + "\n", peer: "chat --inbox DIR", proof: "hello"}
		scene.play(t, c).expect(t, "bob", 5*time.Second, false)
	}

	absent := scene.play(t, sendingCommand{command: "chat", stdin: "/w x hello\n/w y hello\n/w z hello\n", peer: "chat"})
	if absent.code != cli.ExitFailure || absent.took > 4*time.Second {
		t.Errorf("with three absent people, the exit code is %d after %v", absent.code, absent.took)
	}
}

func TestALateCollectorGetsALongLogWithoutDelayingIt(t *testing.T) {
	long.Only(t)
	const lines = zrelog.DefaultRecords + 1
	c := sendingCommand{command: "log write - --require-store=false", stdin: "first\n" + strings.Repeat("x\n", lines) + "last\n", peer: "log tail", proof: "last"}
	waitScene{outage: time.Hour, hasAnn: true, signalAfter: 2 * time.Second}.play(t, c).expect(t, "ann", 3*time.Second, true)
	c.proof = "first"
	waitScene{outage: 6 * time.Second, hasAnn: true}.play(t, c).expect(t, "bob", 10*time.Second, false)
}

func TestACollectorThatIsTooLateCausesAWarning(t *testing.T) {
	long.Only(t)
	line := strings.Repeat("x", zrelog.MaxText) + "\n"
	c := sendingCommand{command: "log write - --require-store=false", stdin: strings.Repeat(line, 33<<20/len(line)) + "last\n", peer: "log tail", proof: "last"}
	r := waitScene{outage: 6 * time.Second, hasAnn: true}.play(t, c)
	r.expect(t, "bob", 15*time.Second, false)
	if !strings.Contains(r.stderr, "1 collector connected too late") {
		t.Errorf("standard error is %q", r.stderr)
	}
}

func TestAnInterruptedPipeFailsIfItsFileIsUnfinished(t *testing.T) {
	waiting := request("whisper", `"peer":"nobody","text":"x","wait":60`)
	for _, count := range []int{1, 2000} {
		file := check.Must(os.Open(clitest.WriteFile(t, "requests", strings.Repeat(waiting, count))))
		defer file.Close()
		r := waitScene{signalAfter: time.Second, stdin: file}.play(t, sendingCommand{command: "pipe", peer: "listen"})
		if r.code != cli.ExitFailure || !strings.Contains(r.stderr, "interrupted before all requests") {
			t.Errorf("with %d requests, the exit code is %d: %s", count, r.code, r.stderr)
		}
	}
}

func TestASimilarGroupDoesNotDivertAShoutFromALateMember(t *testing.T) {
	printed := clitest.NewOutput()
	bob := func(ctx context.Context, _ string) error {
		clitest.Run(ctx, []string{"listen", "--group", "caf\u00e9", "--interval", "100ms"}, nil, printed, io.Discard)
		return nil
	}
	c := sendingCommand{command: "shout caf\u00e9 hello", peer: "listen --group cafe\u0301", proof: "hello"}
	waitScene{outage: 6 * time.Second, hasAnn: true, bob: bob}.play(t, c).expect(t, "ann", 10*time.Second, false)
	if strings.Count(printed.String(), "hello") != 1 {
		t.Errorf("bob has printed %q", printed)
	}
}

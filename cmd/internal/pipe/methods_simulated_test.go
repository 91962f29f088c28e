package pipe

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// askFor is like ask, and also checks how long the response takes.
func (p *client) askFor(want time.Duration, method, params, response string) {
	p.t.Helper()
	began := time.Now()
	if p.ask(method, params, response); time.Since(began).Round(time.Second) != want {
		p.t.Errorf("%s {%s} took %v, want %v", method, params, time.Since(began), want)
	}
}

func TestHowLongRequestsWaitForPeers(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.askFor(3*time.Second, "whisper", `"peer":"cy"`, `"code":-32001`) // Discovery may be incomplete.
		ann.askFor(0, "whisper", `"peer":"cy"`, `"code":-32001`)
		ann.askFor(5*time.Second, "whisper", `"peer":"cy","wait":5`, `"code":-32001`)
		ann.askFor(3*time.Second, "call", `"service":"s"`, `"code":-32001,"message":"no node offers \"s\"`)
		ann.askFor(7*time.Second, "call", `"service":"s.x","wait":7,"to":"bob"`, `"code":-32001,"message":"no such peer`)
		time.AfterFunc(4*time.Second, func() { bob.node.Join("G") })
		ann.askFor(4*time.Second, "shout", `"group":"G","wait":60`, `"members":1`)
		ann.askFor(0, "whisper", `"peer":"bob","wait":60`, `"result":{}`)
		ann.ask("shout", `"group":"`+strings.Repeat("g", 256)+`","wait":600`, `"code":-32602`)
	})
}

func TestTheFirstShoutWaitsForAllMembers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{Groups: []string{"G"}}
		defer startClient(t, lan, "near", cfg).end()
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		ann.send(`"id":1,"method":"shout","params":{"group":"G"}`)
		time.Sleep(20 * time.Millisecond)
		defer startClient(t, lan, "late", cfg).end()
		ann.want(`"id":1`, `"members":2`)
	})
}

func TestSessionShutdown(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.send(`"method":"whisper","params":{"peer":"cy","wait":5}`)
		ann.finish()
		if got := ann.stderr.String(); !strings.HasPrefix(got, "zyre: the input has ended; waiting") || !strings.Contains(got, "whisper: no such peer") {
			t.Errorf("warnings: %q", got)
		}
		broken := errors.New("broken")
		bob.in.CloseWithError(broken)
		if err := <-bob.ended; !errors.Is(err, broken) {
			t.Errorf("after a read error: %v", err)
		}
	})
}

func TestLossesAreCountedOnlyForReceivers(t *testing.T) {
	for method, want := range map[string]string{
		`"shout","params":{"group":"G"}`: "2 messages may be lost because the receiver left or was unreachable; the last such receiver was bob",
		`"join","params":{"group":"H"}`:  "<nil>",
	} {
		t.Run("", func(t *testing.T) {
			simulate(t, func(t *testing.T, ann, bob *client) {
				bob.ask("join", `"group":"G"`, `"result":{}`)
				time.Sleep(time.Minute)
				bob.host.PowerOff()
				ann.send(`"method":%s`, method)
				ann.node.Shout(t.Context(), "G", []byte("not from the client"))
				ann.want(`"type":"EXIT"`)
				if got := fmt.Sprint(ann.finish()); !strings.HasPrefix(got, want) {
					t.Errorf("got %s, want %s", got, want)
				}
			})
		})
	}
}

func TestCallOptions(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var clients []*client
		for _, name := range []string{"ann", "bob", "cy"} {
			clients = append(clients, startClient(t, lan, name, zyre.Config{}))
			defer clients[len(clients)-1].end()
		}
		ann, bob, cy := clients[0], clients[1], clients[2]
		bob.ask("serve", `"service":"s"`, `"result":{}`)
		ann.send(`"id":"retry","method":"call","params":{"service":"s","idempotent":true}`)
		bob.want(`"id":1,"method":"call"`)
		cy.ask("serve", `"service":"s"`, `"result":{}`)
		time.Sleep(time.Second)
		for range 4 {
			ann.send(`"method":"call","params":{"service":"s","to":"bob","text":"for bob"}`)
		}
		bob.want(`"id":5,"method":"call"`, "for bob")
		bob.host.Kill()
		cy.want(`"id":1,"method":"call"`, `"text":""`, `"peer":"`+ann.node.ID().String())
		cy.send(`"id":1,"result":{"text":"from cy"}`)
		ann.want(`"id":"retry"`, "from cy")
	})
}

func TestAnIdempotentCallMovesWhenTheProgramExits(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.ask("serve", `"service":"s"`, `"result":{}`)
		ann.send(`"id":"retry","method":"call","params":{"service":"s","idempotent":true}`)
		bob.want(`"id":1,"method":"call"`)
		ann.ask("serve", `"service":"s"`, `"result":{}`)
		bob.in.Close()
		ann.want(`"id":1,"method":"call"`)
		ann.send(`"id":1,"result":{"text":"from ann"}`)
		ann.want(`"id":"retry"`, "from ann")
	})
}

func TestConcurrentCallsAreLimited(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.ask("serve", `"service":"s","parallel":1025`, "expected 1 to 1024")
		bob.ask("serve", `"service":"a b"`, `"code":-32602`)
		bob.ask("serve", `"service":"s","parallel":1024`, `"result":{}`)
		for range 64 {
			ann.send(`"method":"call","params":{"service":"s"}`)
		}
		bob.want(`"id":64,"method":"call"`)
		ann.ask("call", `"service":"s","timeout":1`, `"code":-32002,"message":"timed out while queued behind 64`)
		bob.send(`"id":1,"result":{}`)
		ann.ask("call", `"service":"s","timeout":1`, `"code":-32003`)
	})
}

func TestAClientThatServesNothingGetsBackpressure(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		for range maxPending {
			ann.send(`"method":"call","params":{"service":"s","wait":10}`)
		}
		ann.askFor(0, "join", `"group":"G"`, `"result":{}`) // Other requests have their own budget.
		ann.askFor(10*time.Second, "call", `"service":"s","wait":0`, `"code":-32001`)
	})
}

func TestARosterLimitsTheClient(t *testing.T) {
	roster := meshtest.NewRoster(t, "ann call s\nbob serve t", "ann", "bob")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", roster.Config("ann"))
		defer ann.end()
		bob := startClient(t, lan, "bob", roster.Unchecked("bob"))
		defer bob.end()
		bob.ask("serve", `"service":"s"`, `"result":{}`)
		ann.ask("call", `"service":"t"`, `"code":403`)
		ann.ask("call", `"service":"s"`, `bob may not serve`)
		ann.ask("serve", `"service":"files"`, `"code":-32602`)
	})
}

func TestMapLimits(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		for i := range 64 {
			ann.ask("map.watch", fmt.Sprintf(`"map":"m0","prefix":"p%d"`, i), `"result":{}`)
			ann.want(`"type":"READY","map":"m0"`)
			ann.ask("map.set", fmt.Sprintf(`"map":"m%d","key":"k"`, i), `"members":0`)
		}
		ann.ask("map.watch", `"map":"m0","prefix":"q"`, "at most 64 prefixes")
		ann.ask("map.watch", `"map":"m0","prefix":"p1"`, `"result":{}`)
		ann.ask("map.get", `"map":"m64","key":"k"`, "at most 64 maps")
		ann.ask("map.get", `"map":"m0","key":"k"`, `"text":""`)
		if slices.ContainsFunc(ann.skipped, func(line string) bool { return strings.Contains(line, `"change"`) }) {
			t.Errorf("a repeated watch sent changes: %q", ann.skipped)
		}
	})
}

func TestAWatchSendsItsEntriesBeforeLaterResponses(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("map.set", `"map":"m","key":"k"`, `"members":0`)
		ann.send(`"id":"watch","method":"map.watch","params":{"map":"m"}`)
		ann.skipped = nil
		ann.ask("map.get", `"map":"m","key":"k"`, `"result"`)
		if !slices.EqualFunc(ann.skipped, []string{`"id":"watch"`, `"SET"`, `"READY"`}, strings.Contains) {
			t.Errorf("got %q", ann.skipped)
		}
	})
}

func TestTheDefaultLogLevel(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("log", `"text":"a"`, `"collectors":0`)
		if got := <-ann.records; got.Level != zrelog.Info {
			t.Errorf("got %v", got.Level)
		}
	})
}

func TestAnEntryExpiresAfterItsTTL(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("map.watch", `"map":"m"`, `"result":{}`)
		began := time.Now()
		ann.ask("map.set", `"map":"m","key":"k","ttl":20`, `"members":0`)
		if ann.want(`"type":"DELETE"`); time.Since(began).Round(5*time.Second) != 20*time.Second {
			t.Errorf("expired after %v", time.Since(began))
		}
	})
}

func TestOnlyLatestShoutsReplaceQueuedOnes(t *testing.T) {
	const count = 40
	for latest, wantAll := range map[string]bool{"": true, "k": false} {
		t.Run("latest="+latest, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann := startClient(t, lan, "ann", zyre.Config{})
				defer ann.end()
				bob := startClient(t, lan, "bob", zyre.Config{Groups: []string{"G"}})
				defer bob.end()
				lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 100_000})
				time.Sleep(5 * time.Second)
				for i := range count {
					ann.send(`"method":"shout","params":{"group":"G","latest":%q,"text":"%20000d."}`, latest, i)
				}
				bob.want(fmt.Sprintf(" %d.", count-1))
				if got := 1 + strings.Count(strings.Join(bob.skipped, ""), `"SHOUT"`); (got == count) != wantAll {
					t.Errorf("%d of %d shouts arrived", got, count)
				}
			})
		})
	}
}

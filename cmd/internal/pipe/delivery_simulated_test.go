package pipe

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// sendingRequests address bob, and not cy, in the mesh of simulateBystander.
var sendingRequests = map[string]string{
	"whisper": `"whisper","params":{"peer":"bob"}`,
	"shout":   `"shout","params":{"group":"G"}`,
	"latest":  `"shout","params":{"group":"G","latest":"k"}`,
	"publish": `"publish","params":{"topic":"t"}`,
	"map.set": `"map.set","params":{"map":"m","key":"k"}`,
	"map.del": `"map.del","params":{"map":"m","key":"old"}`,
}

// simulateBystander runs a test for each of sendingRequests, which send makes ann perform.
func simulateBystander(t *testing.T, test func(t *testing.T, ann, bob, cy *client, send func())) {
	for name, request := range sendingRequests {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann := startClient(t, lan, "ann", zyre.Config{})
				defer ann.end()
				bob := startClient(t, lan, "bob", zyre.Config{Groups: []string{"G"}})
				defer bob.end()
				cy := startClient(t, lan, "cy", zyre.Config{})
				defer cy.end()
				bob.ask("subscribe", `"filter":"t"`, `"result":{}`)
				cy.ask("subscribe", `"filter":"other"`, `"result":{}`)
				bob.ask("map.set", `"map":"m","key":"old"`, `"result"`)
				ann.ask("map.get", `"map":"m","key":"old"`, `"result":{`)
				time.Sleep(time.Minute)
				test(t, ann, bob, cy, func() {
					ann.send(`"id":1,"method":%s`, request)
					ann.want(`"id":1,"result"`)
				})
			})
		})
	}
}

func TestASilentBystanderNeitherDelaysNorFailsASession(t *testing.T) {
	simulateBystander(t, func(t *testing.T, ann, _, cy *client, send func()) {
		cy.host.PowerOff()
		if err := ann.node.Whisper(t.Context(), cy.node.ID(), []byte("like a roster")); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		send()
		if err := ann.finish(); err != nil || time.Since(began) > time.Second {
			t.Errorf("got %v after %v, want success within a second", err, time.Since(began))
		}
	})
}

func TestASilentRecipientFailsASession(t *testing.T) {
	simulateBystander(t, func(t *testing.T, ann, bob, _ *client, send func()) {
		bob.host.PowerOff()
		send()
		if err := ann.finish(); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("got %v, want ErrUnconfirmed", err)
		}
	})
}

func TestARecipientThatExpiredEarlierFailsASession(t *testing.T) {
	simulateBystander(t, func(t *testing.T, ann, bob, _ *client, send func()) {
		bob.host.PowerOff()
		send()
		ann.want(`"type":"EXIT"`)
		if err := ann.finish(); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("got %v, want ErrUnconfirmed", err)
		}
	})
}

// The message never leaves the publisher, which is still waiting for the member's filters.
func TestAMemberThatCrashesBeforeItSendsFiltersFailsASession(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		ann.ask("subscribe", `"filter":"t"`, `"result":{}`)
		time.Sleep(time.Minute)
		ann.ask("publish", `"topic":"t"`, `"result":{}`)
		bob := lan.Host("bob", func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true, Groups: []string{naming.TopicGroup}})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		})
		time.Sleep(time.Second)
		ann.ask("publish", `"topic":"t"`, `"result":{}`)
		bob.Kill()
		time.Sleep(time.Minute)
		if err := ann.finish(); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("got %v, want ErrUnconfirmed", err)
		}
	})
}

func TestLaterTrafficToARecipientDoesNotFailASession(t *testing.T) {
	for _, hasExpired := range []bool{false, true} {
		t.Run("", func(t *testing.T) {
			simulate(t, func(t *testing.T, ann, bob *client) {
				ann.ask("whisper", `"peer":"bob"`, `"result":{}`)
				time.Sleep(time.Minute)
				bob.host.PowerOff()
				if err := ann.node.Whisper(t.Context(), bob.node.ID(), []byte("like a roster")); err != nil {
					t.Fatal(err)
				}
				if hasExpired {
					ann.want(`"type":"EXIT"`, `"lost":1`)
				}
				if err := ann.finish(); err != nil {
					t.Errorf("expired %v: %v", hasExpired, err)
				}
			})
		})
	}
}

func TestAMapWriteMustReachAFileOrAnotherReplica(t *testing.T) {
	write := func(c *client) { c.ask("map.set", `"map":"m","key":"k"`, `"result"`) }
	join := func(c *client) { c.ask("map.watch", `"map":"m"`, `"result":{}`) }
	for name, c := range map[string]struct {
		play func(t *testing.T, ann, bob *client)
		want error
	}{
		"alone":    {func(_ *testing.T, ann, _ *client) { write(ann) }, errWritesLost},
		"deletion": {func(_ *testing.T, ann, _ *client) { ann.ask("map.del", `"map":"m","key":"k"`, `"result"`) }, errWritesLost},
		"bound":    {func(_ *testing.T, ann, _ *client) { ann.ask("map.set", `"map":"m","key":"k","bound":true`, `"result"`) }, nil},
		"valid":    {func(_ *testing.T, ann, _ *client) { ann.ask("map.set", `"map":"m","key":"k","ttl":60`, `"result"`) }, errWritesLost},
		"expired": {func(_ *testing.T, ann, _ *client) {
			ann.ask("map.set", `"map":"m","key":"k","ttl":1`, `"result"`)
			time.Sleep(time.Second)
		}, nil},
		"no write": {func(_ *testing.T, ann, _ *client) { join(ann) }, nil},
		"file": {func(t *testing.T, ann, _ *client) {
			ann.ask("map.keep", fmt.Sprintf(`"map":"m","file":%q`, filepath.Join(t.TempDir(), "m.map")), `"result":{}`)
			write(ann)
		}, nil},
		"earlier replica": {func(_ *testing.T, ann, bob *client) { join(bob); write(ann) }, nil},
		"later replica":   {func(_ *testing.T, ann, bob *client) { write(ann); join(bob) }, nil},
		"a replica has come and gone": {func(t *testing.T, ann, bob *client) {
			write(ann)
			join(bob)
			check.NoError(t, bob.finish())
			ann.want(`"type":"EXIT"`)
		}, nil},
		"the replica had left": {func(t *testing.T, ann, bob *client) {
			join(bob)
			write(ann)
			check.NoError(t, bob.finish())
			ann.want(`"type":"EXIT"`)
			write(ann)
		}, errWritesLost},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, ann, bob *client) {
				c.play(t, ann, bob)
				if err := ann.finish(); !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			})
		})
	}
}

func TestSubscribeWarnsAboutForeignWildcards(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("subscribe", `"filter":"home/>"`, `"result":{}`)
		ann.wantWarning("are not wildcards")
	})
}

func TestASilentCallerDoesNotFailASession(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.ask("serve", `"service":"s"`, `"result":{}`)
		bob.send(`"method":"call","params":{"service":"s"}`)
		ann.want(`"id":1,"method":"call"`)
		bob.host.PowerOff()
		ann.send(`"id":1,"result":{}`)
		if err := ann.finish(); err != nil {
			t.Error(err)
		}
	})
}

package pipe

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestARetainedValueReachesALateSubscriber(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		began := time.Now()
		ann.ask("publish", `"topic":"t","text":"21.5","retain":true`, `"result":{}`)
		if waited := time.Since(began); waited > 0 {
			t.Errorf("waited %v for a subscriber", waited)
		}
		ann.ask("publish", `"topic":"other","text":"x","retain":true,"wait":1`, `"code":-32001`)
		bob.ask("subscribe", `"filter":"t"`, `"result":{}`)
		bob.want(`"method":"message"`, `"text":"21.5","retained":true`)
		ann.ask("publish", `"topic":"t","retain":true`, `"result":{}`)
		bob.want(`"method":"message"`, `"text":"","retained":true`)
	})
}

func TestTheFirstMessageAfterAnExpiredSessionIsMarked(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		bob.ask("subscribe", `"filter":"t"`, `"result":{}`)
		isMarked := func() bool {
			ann.ask("publish", `"topic":"t","wait":60`, `"result":{}`)
			return strings.Contains(bob.want(`"method":"message"`), `"after_gap":true`)
		}
		if isMarked() {
			t.Error("the first message is marked")
		}
		lan.Partition(bob.host)
		time.Sleep(time.Minute)
		lan.Heal()
		if !isMarked() || isMarked() {
			t.Error("want only the first message of the new session marked")
		}
	})
}

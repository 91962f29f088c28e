package talk

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAChatWithATinyLimitAffectsOnlyItself(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		headers := map[string]string{Header: strings.Join([]string{version, flagHistory, flagDelete}, " ")}
		addProgramWith(lan, zyre.Config{Name: "tiny", Headers: headers, Limits: zyre.Limits{Message: 8}})
		time.Sleep(5 * time.Second)
		ann.say("hi")
		first, err := ann.seat().Stage("first", 0)
		ann.must(err)
		second, err := ann.seat().Stage("second", 0)
		ann.must(err)
		ann.must(ann.seat().Send(t.Context(), Conversation{Room: FirstRoom}, first, second))
		ann.whisper("tiny", "psst")
		ann.whisper("bob", "psst")
		check.Equal(t, "messages at bob", len(bob.seat().Messages(FirstRoom, -1)), 3)
		check.Equal(t, "whispers at bob", len(bob.seat().Messages(Whispers, -1)), 1)
		ann.mu.Lock()
		defer ann.mu.Unlock()
		isReport := func(ev Event) bool { return strings.HasPrefix(ev.Text, "tiny misses messages") }
		check.Equal(t, "reported", slices.ContainsFunc(ann.events, isReport), true)
	})
}

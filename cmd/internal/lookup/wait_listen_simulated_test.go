package lookup

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTheQuietTimeRestartsAfterTheOnlyRecipientHasLeft(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		isHere := true
		node := meshtest.AddHost(lan, "command").Mesh.Node()
		w := Wait{Node: node, Time: time.Minute, Scope: waitrule.Named, IsHere: func() bool { return isHere }}
		for _, step := range []struct {
			name           string
			after          time.Duration
			isHere, isOver bool
		}{
			{"a recipient arrives", 0, true, false},
			{"it leaves", waitrule.QuietTime / 2, false, false},
			{"another arrives", time.Second, true, false},
			{"the quiet time passes", waitrule.QuietTime, true, true},
		} {
			time.Sleep(step.after)
			isHere = step.isHere
			if got := w.IsOver(); got != step.isOver {
				t.Errorf("%s: IsOver returns %t", step.name, got)
			}
		}
	})
}

func TestAWaitListensForLostBeaconsOnAWirelessNetwork(t *testing.T) {
	for name, c := range map[string]struct{ rtt, wait, want time.Duration }{
		"wired":      {0, time.Minute, waitrule.QuietTime},
		"wireless":   {4 * time.Millisecond, time.Minute, 1200 * time.Millisecond},
		"short wait": {4 * time.Millisecond, 600 * time.Millisecond, 600 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				got := awaitBob(t, lan, zyre.Config{}, zyre.Config{}, c.wait, func(command, bob *zyretest.Host) {
					lan.SetLink(command, bob, zyretest.Link{Delay: c.rtt / 2})
					lan.SetLink(bob, command, zyretest.Link{Delay: c.rtt / 2})
				})
				if (got.took - c.want).Abs() > 50*time.Millisecond {
					t.Errorf("the wait took %v, want about %v", got.took, c.want)
				}
			})
		})
	}
}

func TestANewcomerExtendsAWaitForAll(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := meshtest.AddHost(lan, "command").Mesh.Node()
		all := Wait{Node: node, Time: time.Minute, Scope: waitrule.All}
		named := Wait{Node: node, Time: time.Minute, Scope: waitrule.Named}
		expect := func(when string, want ...bool) {
			check.Equal(t, "waits that are over "+when, []bool{all.IsOver(), named.IsOver()}, want)
		}
		expect("at first", false, false)
		time.Sleep(waitrule.QuietTime / 3)
		meshtest.AddHost(lan, "newcomer")
		time.Sleep(waitrule.QuietTime / 2)
		expect("with the newcomer", false, false)
		time.Sleep(waitrule.QuietTime / 2)
		expect("after the first quiet time", false, true)
		time.Sleep(waitrule.QuietTime / 2)
		expect("after the second", true, true)
	})
}

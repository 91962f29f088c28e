package node

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestIntroductionIndexLimitsNewIntroductionsButNotUpdates(t *testing.T) {
	x := newIntroductionIndex(&Config{Limits: Limits{Peers: 2}})
	relay := directPeer(1)
	for _, step := range []struct {
		what             string
		id               byte
		fitsBudget, want bool
	}{
		{"the first", 10, true, true},
		{"one over the owner's budget", 11, false, false},
		{"the second", 11, true, true},
		{"one over Limits.Peers", 12, true, false},
		{"an update", 10, false, true},
	} {
		if got := x.add(relay, introduction{id: zre.ID{step.id}}, step.fitsBudget); got != step.want {
			t.Errorf("%s: add reports %v", step.what, got)
		}
	}
}

func TestIntroductionIndexKeepsAPeerUntilItsLastRelayWithdrawsIt(t *testing.T) {
	x := newIntroductionIndex(&Config{Limits: Limits{Peers: 2}})
	relays := []*peer{directPeer(1), directPeer(2)}
	id := zre.ID{10}
	for _, relay := range relays {
		x.add(relay, introduction{id: id}, true)
	}
	x.drop(relays[0], id)
	if !x.contains(id) {
		t.Error("one relay has withdrawn the introduction of another")
	}
	x.forget(relays[1])
	if x.contains(id) {
		t.Error("the introduction outlasts its relay")
	}
	if x.count != 0 {
		t.Errorf("%d introductions still count toward maxIntroductions", x.count)
	}
	if slices.Contains(x.relays, relays[1]) {
		t.Error("a relay that has exited is kept")
	}
	x.add(relays[1], introduction{id: zre.ID{11}}, true)
	if x.contains(id) {
		t.Error("the introduction returns with the relay's next session")
	}
}

func TestIntroductionIndexPrefersRelaysThatAnswerAndHaveDifferentOwners(t *testing.T) {
	x := newIntroductionIndex(&Config{Limits: Limits{Peers: 2}})
	target := newPeer(zre.ID{10})
	relays := []*peer{directPeer(1), directPeer(2), directPeer(3), directPeer(4), directPeer(5)}
	relays[0].liveness.state = StateEvasive
	relays[2].charge.owner = relays[1].charge.owner
	relays[3].mailbox.path = Relayed
	for _, relay := range relays {
		x.add(relay, introduction{id: target.id}, true)
	}
	if got, want := x.relaysTo(target), []zre.ID{{2}, {5}, {1}}; !slices.Equal(got, want) {
		t.Errorf("got the relays %v, want %v", got, want)
	}
}

func TestIntroductionIndexRetriesOnceAtTheEarliestTime(t *testing.T) {
	x := newIntroductionIndex(&Config{Limits: Limits{Peers: 2}})
	x.add(directPeer(1), introduction{id: zre.ID{10}}, true)
	x.retryBy(5)
	x.retryBy(9)
	if len(x.takeRetry(4)) != 0 {
		t.Error("the retry is early")
	}
	if len(x.takeRetry(5)) != 1 {
		t.Error("the retry is late")
	}
	if len(x.takeRetry(9)) != 0 {
		t.Error("the retry is repeated")
	}
}

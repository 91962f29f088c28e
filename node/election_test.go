package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// electionsIn returns the elections of the node 50, which contends in the group G since the time 0.
func electionsIn(members ...*peer) *elections {
	view := groupView{self: zre.ID{0x50}, name: "self", joined: &joinedGroups{}, members: groupMembers{}}
	view.joined.add("G")
	for _, p := range members {
		view.members.add("G", p)
	}
	es := newElections(view)
	es.getOrCreate("G").contests = true
	es.joinedOwn(0, "G")
	return &es
}

func memberOfG(id byte, isGoZyre bool) *peer {
	p := newPeer(zre.ID{id})
	p.profile = profile{name: fmt.Sprintf("%X", id), groups: []string{"G"}, isGoZyre: isGoZyre}
	return p
}

// wantElections checks the votes and leaders in out. It shows the first byte of each ID.
func wantElections(t *testing.T, when string, out electionEffects, want ...string) {
	t.Helper()
	var got []string
	for _, v := range out.votes {
		got = append(got, fmt.Sprintf("%s %s to %s", v.msg.Kind, v.msg.Node[:2], v.to.profile.name))
	}
	for _, ev := range out.leaders {
		got = append(got, ev.Name+" leads")
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", when, got, want)
	}
}

func TestElectionsAnnounceACandidacyOnlyToGoZyreMembers(t *testing.T) {
	es := electionsIn(memberOfG(0x60, true), memberOfG(0x70, false))
	wantElections(t, "after joining", es.review(0), "ELECT 50 to 60")
	wantElections(t, "without a change", es.review(1))
}

func TestElectionsLetALoneContenderWaitForOthers(t *testing.T) {
	es := electionsIn()
	dueAt := es.review(0).wakeAt
	if dueAt != mono.Time(loneLeaderDelay) {
		t.Fatalf("the leader is due at %s", dueAt)
	}
	wantElections(t, "before the delay has passed", es.tick(dueAt-1))
	wantElections(t, "after the delay", es.tick(dueAt), "self leads")
}

func TestElectionsFollowTheLowestContenderUntilItLeaves(t *testing.T) {
	low := memberOfG(0x40, true)
	es := electionsIn(low)
	es.review(0)
	out := es.heardVote(0, low, voteMsg(zre.KindElect, "G", low.id), false)
	wantElections(t, "after its candidacy", es.tick(out.wakeAt), "40 leads")

	es.view.members.remove("G", low)
	es.memberLeft(low, "G")
	out = es.review(mono.Time(time.Minute))
	wantElections(t, "after it has left", es.tick(out.wakeAt), "self leads")
}

func TestElectionsEchoTheWaveOfALowerContender(t *testing.T) {
	low := memberOfG(0x40, false)
	es := electionsIn(low)
	es.review(0)
	wantElections(t, "after its ELECT", es.heardVote(1, low, voteMsg(zre.KindElect, "G", low.id), false), "ELECT 40 to 40")
	wantElections(t, "after its LEADER", es.heardVote(2, low, voteMsg(zre.KindLeader, "G", low.id), false), "LEADER 40 to 40", "40 leads")
}

func TestElectionsCountACandidacyOverBudgetButRunNoWave(t *testing.T) {
	low := memberOfG(0x40, false)
	es := electionsIn(low)
	es.review(0)
	out := es.heardVote(1, low, voteMsg(zre.KindElect, "G", low.id), true)
	wantElections(t, "after its ELECT", out)
	if out.visits != 0 {
		t.Errorf("an ignored vote is charged %d visits", out.visits)
	}
	wantElections(t, "after the delay", es.tick(out.wakeAt), "40 leads")
}

func TestElectionsReportAVoteForAnInvalidID(t *testing.T) {
	p := memberOfG(0x40, false)
	out := electionsIn(p).heardVote(0, p, &zre.Msg{Kind: zre.KindElect, Group: "G", Node: "x"}, false)
	wantElections(t, "after the vote", out)
	if len(out.notes) != 1 || !strings.Contains(out.notes[0].Text, "not a valid node ID") {
		t.Errorf("the notes are %v", out.notes)
	}
}

func TestElectionsForgetAGroupWhoseLastContenderHasLeft(t *testing.T) {
	p := memberOfG(0x40, true)
	p.profile.groups = []string{"G", "H"}
	es := electionsIn(p)
	es.heardVote(0, p, voteMsg(zre.KindElect, "H", p.id), false)
	if es.get("H") == nil {
		t.Fatal("a candidacy starts no election")
	}
	es.memberLeft(p, "H")
	es.review(1)
	if es.get("H") != nil {
		t.Error("the empty election still counts toward maxElections")
	}
}

func TestElectionsChargeAWaveAndWakeForItsTimeout(t *testing.T) {
	low := memberOfG(0x40, false)
	es := electionsIn(low, memberOfG(0x60, false))
	es.review(0)
	vote := voteMsg(zre.KindElect, "G", low.id)
	es.tick(es.heardVote(0, low, vote, false).wakeAt) // no change of leader is pending after this

	out := es.heardVote(settled, low, vote, false)
	if want := settled.Add(waveTimeout); out.wakeAt != want {
		t.Errorf("the next tick is due at %s, want %s", out.wakeAt, want)
	}
	if out.visits != 3 {
		t.Errorf("the vote is charged %d visits, want one for each of 2 members and 1 election", out.visits)
	}
}

package fleet

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

func fw(digest string) engine.File { return engine.File{Name: "fw", SHA256: digest} }

// has returns an installed version, whose publication is the last one in seen.
func has(digest string, seen engine.History) engine.Item {
	last := seen[strings.LastIndex(string(seen), " ")+1:]
	return engine.Item{File: fw(digest), State: engine.OK, Seen: seen, Stamp: engine.Stamp(last)}
}

// ignored returns a conflict with the text that stored records have.
func ignored(digest, why string) engine.Item {
	reason := "conflict: the receiver keeps its copy, " + why + "; to replace it, publish again without --stay, or with --force"
	return engine.Item{File: fw(digest), State: engine.Refused, NotStored: true, Reason: reason}
}

func restored(o *rollout.StandingOffer, _ *Entry) {
	o.Files[0].Account = engine.Account{Last: "A:2", Successor: "B:1"}
}

func repeated(o *rollout.StandingOffer, _ *Entry) { o.Files[0].Repeated = "A:4" }

func unchecked(o *rollout.StandingOffer, _ *Entry) { o.Files[0].IsUnchecked = true }

// full fills the snapshot, so that it has no room for stamps.
func full(_ *rollout.StandingOffer, e *Entry) {
	other := engine.Item{Name: strings.Repeat("x", rollout.MaxSnapshot-1000)}
	e.Inboxes[0].Files = append(e.Inboxes[0].Files, other)
}

func suspect(_ *rollout.StandingOffer, e *Entry) {
	e.Suspect = "1.0"
	e.Inboxes[0].Running = "1.0"
}

func TestCompareWithAnOffer(t *testing.T) {
	const newer, unordered = "which comes from a newer publication", "because that version may be newer"
	type items = []engine.Item
	type change = func(*rollout.StandingOffer, *Entry)
	inGroup := func(o *rollout.StandingOffer, _ *Entry) { o.Files[0].Group = "red" }
	for name, c := range map[string]struct {
		files  items
		change change
		want   engine.Lag
	}{
		"installed":        {items{has("2", "A:2")}, nil, engine.UpToDate},
		"nothing":          {nil, nil, engine.Behind},
		"older":            {items{has("1", "A:1")}, nil, engine.Behind},
		"hotfix":           {items{has("3", "A:2 B:1")}, nil, engine.UpToDate},
		"unordered":        {items{has("3", "A:1 B:1")}, nil, engine.Behind},
		"not arrived":      {items{{File: fw("1"), State: engine.OK, Seen: "A:2", Stamp: "A:2", Next: "2"}}, nil, engine.Behind},
		"never run":        {items{{File: fw("2"), State: engine.Stored, Seen: "A:2", Stamp: "A:2"}}, nil, engine.Behind},
		"reinstalling":     {items{{File: fw("2"), State: engine.Waiting, Stamp: "A:2", Installed: engine.Version{SHA256: "2"}}}, nil, engine.UpToDate},
		"published again":  {items{has("3", "A:1 B:1"), ignored("2", newer)}, nil, engine.Behind},
		"too old":          {items{has("2", "")}, nil, engine.UnknownLag},
		"too old, older":   {items{has("1", "")}, nil, engine.Behind},
		"too old, hotfix":  {items{{File: fw("3"), State: engine.OK, Seen: "A:3"}}, nil, engine.UnknownLag},
		"too old, deleted": {items{ignored("2", newer)}, nil, engine.UnknownLag},
		"full, installed":  {items{has("2", "")}, full, engine.UpToDate},
		"full, older":      {items{has("1", "")}, full, engine.Behind},
		"full, other":      {items{has("3", "")}, full, engine.UnknownLag},
		"full, hotfix":     {items{has("3", ""), ignored("2", newer)}, full, engine.UnknownLag},
		"full, unordered":  {items{has("3", ""), ignored("2", unordered)}, full, engine.Behind},
		"expired offer":    {items{has("2", "A:2"), ignored("9", unordered)}, nil, engine.UnknownLag},
		"unrecorded offer": {
			items{has("2", "A:2"), ignored("9", unordered)}, func(_ *rollout.StandingOffer, e *Entry) { e.Contested = true }, engine.Behind,
		},
		"without a command": {
			items{{File: fw("2"), State: engine.Stored, Stamp: "A:2"}}, func(_ *rollout.StandingOffer, e *Entry) { e.Inboxes[0].Command = false }, engine.UpToDate,
		},
		"its role":           {nil, func(o *rollout.StandingOffer, _ *Entry) { o.Role = "Sensor" }, engine.Behind},
		"other role":         {nil, func(o *rollout.StandingOffer, _ *Entry) { o.Role = "lamp" }, engine.UpToDate},
		"expected":           {nil, func(o *rollout.StandingOffer, _ *Entry) { o.Expect = []string{"LAMP"} }, engine.Behind},
		"not expected":       {nil, func(o *rollout.StandingOffer, _ *Entry) { o.Expect = []string{"door"} }, engine.UpToDate},
		"no longer selected": {items{has("3", "B:1"), ignored("2", unordered)}, func(o *rollout.StandingOffer, _ *Entry) { o.Role = "door" }, engine.UpToDate},
		"in another of its groups": {items{has("2", "A:2")}, func(o *rollout.StandingOffer, _ *Entry) {
			o.Files = append(o.Files, engine.Target{Group: "red", Name: "fw"})
		}, engine.UpToDate},
		"for a group":     {nil, inGroup, engine.UnknownLag},
		"in that group":   {items{{Group: "red", Name: "fw", SHA256: "1", Seen: "A:1", Stamp: "A:1"}}, inGroup, engine.Behind},
		"hidden":          {nil, func(_ *rollout.StandingOffer, e *Entry) { e.Inboxes[0].Hidden = 1 }, engine.UnknownLag},
		"others hidden":   {items{{}}, func(_ *rollout.StandingOffer, e *Entry) { e.Inboxes[0].Hidden = 1 }, engine.Behind},
		"large inbox":     {nil, func(_ *rollout.StandingOffer, e *Entry) { e.Inboxes[0].Omitted = 1 }, engine.UnknownLag},
		"large offer":     {items{has("2", "A:2")}, func(o *rollout.StandingOffer, _ *Entry) { o.Omitted = true }, engine.UnknownLag},
		"outdated":        {nil, func(_ *rollout.StandingOffer, e *Entry) { e.Outdated = true }, engine.UnknownLag},
		"dead receiver":   {items{has("2", "A:2")}, func(_ *rollout.StandingOffer, e *Entry) { e.Online = true }, engine.UnknownLag},
		"forgotten":       {items{has("3", "A:3")}, restored, engine.UnknownLag},
		"reused number":   {items{has("3", "A:2")}, nil, engine.UnknownLag},
		"missed rollback": {items{has("3", "A:3")}, repeated, engine.UnknownLag},
		"unchecked":       {items{has("3", "A:5")}, unchecked, engine.UnknownLag},
		"needs no check":  {items{has("2", "A:2")}, unchecked, engine.UpToDate},
		"later hotfix":    {items{has("3", "A:5")}, repeated, engine.UpToDate},
		"factory image":   {items{has("2", "A:2")}, suspect, engine.UnknownLag},
		"as labeled":      {items{{File: fw("2"), State: engine.OK, Stamp: "A:2", Label: "1.0"}}, suspect, engine.UpToDate},
		"repaired since":  {items{has("2", "A:2")}, func(_ *rollout.StandingOffer, e *Entry) { e.Fallback = "1.0" }, engine.UpToDate},
	} {
		offer := rollout.StandingOffer{Files: []engine.Target{{File: fw("2"), Stamp: "A:2", Past: "0 1"}}}
		entry := Entry{Inboxes: []rollout.Snapshot{{Command: true, Run: "R", Files: c.files}}}
		if c.change != nil {
			c.change(&offer, &entry)
		}
		offers := []Offer{{StandingOffer: offer, selection: offer.SelectedWords()}}
		check.Equal(t, name, entry.Compare(access.Member{Name: "lamp", Roles: []string{"sensor"}}, offers).Lag, c.want)
		check.Equal(t, name+": failures", entry.Failures(), 0)
	}
}

func TestRecordedOffersAreLimitedAndReplaced(t *testing.T) {
	r := &Recorder{members: map[curve.Key]*member{}, unsaved: map[curve.Key]bool{}}
	offerTo := func(role any) rollout.StandingOffer {
		return rollout.StandingOffer{Role: fmt.Sprint(role), Files: make([]engine.Target, 1)}
	}
	gw := r.memberOf(curve.Key{1})
	var sessions []*session
	for i := range rollout.MaxOffers + 1 {
		sessions = append(sessions, &session{member: gw})
		check.Equal(t, "accepted", r.recordOffer(sessions[i], offerTo(i)) == nil, i < rollout.MaxOffers)
	}
	for _, s := range sessions[:3] {
		check.NoError(t, r.recordOffer(s, rollout.StandingOffer{}))
	}
	check.NoError(t, r.recordOffer(sessions[rollout.MaxOffers], offerTo("next")))
	check.Equal(t, "the oldest that remains", gw.offers[0].offer.Role, "1")
	other := &session{member: r.memberOf(curve.Key{2})}
	check.NoError(t, r.recordOffer(other, offerTo(1)))
	check.Equal(t, "the oldest once another member has taken over", gw.offers[0].offer.Role, "2")
	check.Equal(t, "too large", r.recordOffer(other, offerTo(strings.Repeat("x", rollout.MaxOffersSize))), errTooManyOffers)
}

func TestACanaryDoesNotTakeOverAWiderOffer(t *testing.T) {
	for _, c := range []struct {
		gone, next string
		remaining  int
	}{{"", "", 0}, {"a", "", 0}, {"a B", "b c A", 0}, {"a b", "a", 1}, {"", "a", 1}} {
		gone := rollout.StandingOffer{Files: make([]engine.Target, 1), Expect: strings.Fields(c.gone), Gone: 1}
		next := rollout.StandingOffer{Files: gone.Files, Expect: strings.Fields(c.next)}
		check.Equal(t, fmt.Sprintf("files for %q after %q", c.gone, c.next), len(gone.After(&next).Files), c.remaining)
	}
}

func TestTheFieldsOfAnOfferAreLimited(t *testing.T) {
	for excess := range 2 {
		text := func(limit int) string { return strings.Repeat("x", limit+excess) }
		for name, o := range map[string]rollout.StandingOffer{
			"role":     {Role: text(access.MaxWord)},
			"stamp":    {Files: []engine.Target{{Stamp: engine.Stamp(text(48))}}},
			"past":     {Files: []engine.Target{{Past: text(16 * 17)}}},
			"last":     {Files: []engine.Target{{Account: engine.Account{Last: engine.History(text(32 * 49))}}}},
			"repeated": {Files: []engine.Target{{Repeated: engine.History(text(32 * 49))}}},
			"contents": {Files: []engine.Target{{Account: engine.Account{Contents: text(16 * 17)}}}},
			"label":    {Files: []engine.Target{{Label: text(engine.MaxLabel)}}},
		} {
			entry := Entry{Offers: []rollout.StandingOffer{o}}
			check.Equal(t, name, entry.exceedsLimits(), excess > 0)
		}
	}
}

func TestAConflictCountsWhileItsPublisherMayBeConnected(t *testing.T) {
	r := &Recorder{members: map[curve.Key]*member{}, sessions: map[zyre.ID]*session{}}
	conflict := engine.Item{State: engine.Refused, Reason: engine.ErrUnordered.Error()}
	r.memberOf(curve.Key{1}).inboxes = []rollout.Snapshot{{Files: []engine.Item{conflict}}}
	for _, isUnrecorded := range []bool{true, false} {
		r.sessions[zyre.ID{}] = &session{isUnrecorded: isUnrecorded}
		check.Equal(t, "contested", r.Fleet()[curve.Key{1}].Contested, isUnrecorded)
	}
}

func TestARecorderSuspectsOnlyDevicesWithoutTheirOwnTrail(t *testing.T) {
	for stamp, want := range map[engine.Stamp]string{"": "1", "A:1": ""} {
		var m member
		for _, report := range [][2]string{{"a", "1"}, {"b", "2"}, {"c", "2"}, {"c", "1"}} {
			item := engine.Item{SHA256: report[0], State: engine.OK, Stamp: stamp}
			m.inboxes = []rollout.Snapshot{{Files: []engine.Item{item}, Running: report[1]}}
			m.followVersion(&m.inboxes[0])
		}
		check.Equal(t, "the suspect version", m.fallback(engine.UnknownLag), want)
	}
}

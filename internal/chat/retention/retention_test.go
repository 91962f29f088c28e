package retention

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const day = 24 * time.Hour

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func keeping(keep time.Duration) Policy { return Policy{Keep: keep, Now: now, Trusted: now} }

// aged returns an item that has an age by both clocks.
func aged(age time.Duration, it Item) Item {
	it.Since, it.Behind, it.RoomAge = now.Add(-age), age, age
	return it
}

func TestFate(t *testing.T) {
	const beyond, century = Window + 1, 36500 * day
	for name, c := range map[string]struct {
		item Item
		want [4]Fate // with an hour, the default, 90 days and Forever
	}{
		"an hour old":           {aged(time.Hour, Item{}), [4]Fate{Stay, Stay, Stay, Stay}},
		"at the window":         {aged(Window, Item{}), [4]Fate{Erase, Stay, Stay, Stay}},
		"beyond the window":     {aged(beyond, Item{}), [4]Fate{Erase, Erase, Archive, Archive}},
		"90 days old":           {aged(90*day, Item{}), [4]Fate{Erase, Erase, Archive, Archive}},
		"older":                 {aged(90*day+1, Item{}), [4]Fate{Erase, Erase, Erase, Archive}},
		"in an idle room":       {Item{Since: now.Add(-40 * day)}, [4]Fate{Erase, Stay, Stay, Stay}},
		"in a room it has left": {Item{Since: now.Add(-40 * day), IsLeft: true}, [4]Fate{Erase, Erase, Archive, Archive}},
		"with a false order":    {Item{Since: now, Behind: century}, [4]Fate{Stay, Stay, Stay, Stay}},
		"written in 1970":       {Item{Since: time.Unix(0, 0), Behind: beyond, RoomAge: beyond}, [4]Fate{Erase, Erase, Archive, Archive}},
		"ephemeral":             {aged(beyond, Item{IsEphemeral: true}), [4]Fate{Erase, Erase, Erase, Erase}},
		"recent note":           {aged(Window, Item{Kind: Note}), [4]Fate{Stay, Stay, Stay, Stay}},
		"old note":              {aged(century, Item{Kind: Note}), [4]Fate{Archive, Archive, Archive, Archive}},
		"removed guest's note":  {aged(beyond, Item{Kind: Note, IsOrphan: true}), [4]Fate{Erase, Erase, Erase, Erase}},
		"recent deletion":       {aged(Window, Item{Kind: Deletion}), [4]Fate{Stay, Stay, Stay, Stay}},
		"old deletion":          {aged(century, Item{Kind: Deletion, IsLeft: true}), [4]Fate{Last, Last, Last, Last}},
		"queued deletion":       {aged(century, Item{Kind: Deletion, Delivery: Queued}), [4]Fate{Last, Last, Last, Last}},
		"ephemeral deletion":    {aged(beyond, Item{Kind: Deletion, IsEphemeral: true}), [4]Fate{Erase, Erase, Erase, Erase}},
		"queued":                {aged(century, Item{Delivery: Queued}), [4]Fate{Stay, Stay, Stay, Stay}},
		"unconfirmed":           {aged(Window, Item{Delivery: Unconfirmed}), [4]Fate{Stay, Stay, Stay, Stay}},
		"never confirmed":       {aged(beyond, Item{Delivery: Unconfirmed}), [4]Fate{GiveUp, GiveUp, GiveUp, GiveUp}},
		"being received":        {aged(Window, Item{Delivery: Receiving}), [4]Fate{Stay, Stay, Stay, Stay}},
		"never received":        {aged(beyond, Item{Delivery: Receiving}), [4]Fate{Erase, Erase, Archive, Archive}},
	} {
		for i, keep := range []time.Duration{time.Hour, Window, 90 * day, Forever} {
			check.Equal(t, fmt.Sprintf("%s, keeping %v", name, keep), keeping(keep).Fate(c.item), c.want[i])
		}
	}
}

func TestMessagesExpireByTheTrustedTime(t *testing.T) {
	p := Policy{Keep: 90 * day, Now: now.AddDate(10, 0, 0), Trusted: now}
	check.Equal(t, "kept after a jump", p.Keeps(aged(40*day, Item{})), true)
}

func TestRemembers(t *testing.T) {
	p := keeping(time.Hour)
	check.Equal(t, "at the window", p.Remembers(now.Add(-Window), false), true)
	check.Equal(t, "beyond it", p.Remembers(now.Add(-Window-1), false), false)
	check.Equal(t, "with a note", p.Remembers(time.Time{}, true), true)
}

func TestEvict(t *testing.T) {
	const limit = 1600
	uses := func(author string, count int, written int64) []Use {
		return slices.Repeat([]Use{{author, 1, written}}, count)
	}
	var invented []Use // they claim to be the oldest
	for i := range 2 * limit {
		invented = append(invented, Use{fmt.Sprint(i), 1, 0})
	}
	for name, c := range map[string]struct {
		arrivals  []Use
		host, bob int // what remains
	}{
		"at the limit":     {slices.Concat(uses(Host, 100, 1), uses("bob", 1500, 1)), 100, 1500},
		"one flooder":      {slices.Concat(uses(Host, 100, 1), uses("bob", 600, 1), uses("eve", 5000, 0)), 100, 600},
		"invented authors": {slices.Concat(uses(Host, 800, 1), uses("bob", 100, 1), invented), 800, 100},
		"the host is last": {slices.Concat(invented, uses(Host, 800, 1)), 800, 0},
	} {
		remaining := map[string]int{}
		for _, u := range c.arrivals {
			remaining[u.Author]++
		}
		evicted := Evict(c.arrivals, limit)
		for _, i := range evicted {
			remaining[c.arrivals[i].Author]--
		}
		check.Equal(t, name+": within the limit", len(c.arrivals)-len(evicted) <= limit, true)
		check.Equal(t, name+": the host's", remaining[Host], c.host)
		check.Equal(t, name+": bob's", remaining["bob"], c.bob)
	}
}

func TestFileBudget(t *testing.T) {
	const quota, plenty = MaxFetchedPerAuthor, 1 << 50
	var b FileBudget
	check.Equal(t, "the largest file", b.Fits("bob", MaxFetchedFile, plenty, plenty), true)
	check.Equal(t, "a larger one", b.Fits("bob", MaxFetchedFile+1, plenty, plenty), false)
	b.Charge("bob", quota-1)
	check.Equal(t, "the author's last byte", b.Fits("bob", 1, plenty, plenty), true)
	check.Equal(t, "beyond the author's quota", b.Fits("bob", 2, plenty, plenty), false)
	check.Equal(t, "half of the store", b.Fits("dan", 1, 2*quota, plenty), true)
	check.Equal(t, "more of the store", b.Fits("dan", 2, 2*quota, plenty), false)
	check.Equal(t, "half of the disk", b.Fits("dan", 1, plenty, quota+1), true)
	check.Equal(t, "more of the disk", b.Fits("dan", 1, plenty, quota), false)
}

func TestAutomaticDownloadsAreEvictedBeforeTheUsersData(t *testing.T) {
	p := keeping(Forever)
	fetched := p.Rank(Attachment{IsFetched: true})
	for _, a := range []Attachment{{}, {IsUnopened: true}, {IsGuests: true}, {IsHosts: true}} {
		check.Equal(t, fmt.Sprintf("before %+v", a), fetched < p.Rank(a), true)
	}
	check.Equal(t, "without an archive", keeping(Window).Rank(Attachment{IsFetched: true}), Cached)
}

package letters_test

import (
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestClockJumpsDoNotChangeLetterExpiry(t *testing.T) {
	jumps := []time.Duration{time.Hour, 45 * day, 9000 * day, -time.Hour, -45 * day, -9000 * day}
	for _, jump := range long.Pick(jumps[2:4], jumps) {
		simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
			short := func(now time.Time) string {
				return ann.posts(letters.Letter{To: bob.ID(), Expires: now.Add(time.Minute)})
			}
			canceled := ann.writes(bob, "canceled")
			ann.Cancel(t.Context(), canceled)
			old := short(time.Now())
			time.Sleep(10500 * time.Millisecond)
			justBefore := short(time.Now())
			long := ann.writes(bob, "long")
			ann.SetClock(time.Now().Add(jump))
			justAfter := short(time.Now().Add(jump))
			ann.wantState(47*time.Second, old, letters.Waiting)
			ann.wantState(5*time.Second, old, letters.Expired)
			ann.wantState(5*time.Second, justBefore, letters.Waiting)
			ann.wantState(0, justAfter, letters.Waiting)
			ann.wantState(6*time.Second, justBefore, letters.Expired)
			ann.wantState(0, justAfter, letters.Expired)
			ann.reopen(func() {})
			bob.takes("inbox")
			ann.wantState(time.Second, long, letters.Done)
			ann.wantState(0, canceled, letters.Canceled)
		})
	}
}

func TestLettersOutlastAClockThatIsSetBetweenRuns(t *testing.T) {
	for _, years := range [][]int{{1970, 2026}, {2025, 2026}, {2026, 1970}, {2026, 1970, 2026}, {2026, 2090, 2026}} {
		simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
			boot := func(year int) {
				ann.reopen(func() { ann.SetClock(time.Date(year, 1, 1, 0, 1, 0, 0, time.UTC)) })
			}
			boot(years[0])
			canceled := ann.writes(bob, "canceled")
			ann.Cancel(t.Context(), canceled)
			key := ann.writes(bob, "alarm")
			for _, year := range years[1:] {
				boot(year)
			}
			if s := ann.status(key); s.Posted.UTC().Year() < 2025 != (years[len(years)-1] == 1970) || s.Expires.Sub(s.Posted) != 30*day {
				t.Errorf("%v: the letter lives from %v to %v", years, s.Posted, s.Expires)
			}
			bob.takes("inbox")
			ann.wantState(time.Second, key, letters.Done)
			ann.wantState(0, canceled, letters.Canceled)
		})
	}
}

func TestExpiryIsLoggedAndSeenForThirtyDays(t *testing.T) {
	for _, overdue := range []time.Duration{time.Minute, 100 * day} {
		simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
			key := ann.writes(bob, "too late")
			ann.abort()
			got := bob.takes("inbox")
			ann.age(30*day + overdue)
			ann.wantLog("a letter has expired", key)
			ann.age(29 * day)
			if _, err := ann.Answer(t.Context(), key); !errors.Is(err, letters.ErrExpired) || len(got.list()) > 0 {
				t.Errorf("after 29 days: %v, and %q has arrived", err, got.list())
			}
			ann.age(2 * day)
			ann.wantState(0, key, "")
		})
	}
}

func TestALateAnswerStaysThirtyDays(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		key := ann.writes(bob, "just in time")
		ann.age(29 * day)
		bob.takes("inbox")
		time.Sleep(time.Second)
		ann.age(29 * day)
		ann.wantState(0, key, letters.Done)
		ann.age(2 * day)
		ann.wantState(0, key, "")
	})
}

func TestTheOldestLanesAreForgotten(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.reopen(func() { bob.opts.Lanes = 2 })
		bob.takes("inbox")
		var last string
		for _, lane := range []string{"a", "b", "c", "d"} {
			last = ann.posts(letters.Letter{To: bob.ID(), Lane: lane})
			ann.wantState(2*time.Second, last, letters.Done)
			bob.SetClock(time.Unix(0, 0))
		}
		db := bob.connect()
		defer db.Close()
		var lanes, newest int
		err := db.QueryRow("SELECT count(*), sum(lane = ?) FROM lanes", last[:32]).Scan(&lanes, &newest)
		if err != nil || lanes != 2 || newest != 1 {
			t.Errorf("%d lanes are kept, and %d of them is the newest: %v", lanes, newest, err)
		}
	})
}

func TestAMillionLanes(t *testing.T) {
	if !*limits {
		t.Skip("needs -limits")
	}
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.reopen(func() {
			bob.edit("WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1000000)" +
				" INSERT INTO lanes SELECT printf('%032x', i), 1, i, NULL FROM n")
		})
		bob.takes("inbox")
		ann.wantState(3*time.Second, ann.writes(bob, "one more"), letters.Done)
		db := bob.connect()
		defer db.Close()
		var lanes, oldest int
		err := db.QueryRow("SELECT count(*), min(used) FROM lanes").Scan(&lanes, &oldest)
		if err != nil || lanes != 900_001 || oldest != 100_001 {
			t.Errorf("%d lanes are kept, from %d on: %v", lanes, oldest, err)
		}
	})
}

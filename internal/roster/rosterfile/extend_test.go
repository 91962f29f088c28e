package rosterfile

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// usedInvitation returns an invitation of one hour that has admitted s-A and s-B. The owner has removed s-A.
func usedInvitation(t *testing.T, count int) (Dir, *Invitation) {
	d := initialized(t)
	in := open(t, d, sensors(count), noon)
	wantEnroll(t, d, in, 1, "A", "s-A")
	wantEnroll(t, d, in, 2, "B", "s-B")
	check.NoError(t, d.Confirm(curve.Key{2, 1}))
	edit(t, d, func(c *Content) error { return c.Remove("s-A") })
	return d, in
}

func end(t *testing.T, d Dir, in *Invitation) {
	t.Helper()
	_, _, err := d.EndInvitation(in, func(Progress) bool { return true })
	check.NoError(t, err)
}

func TestWhichInvitationsCanBeReused(t *testing.T) {
	extend := Reuse{Extend: true}
	readmit := Reuse{Readmit: "s-a"}
	revoke := func(_ *testing.T, d Dir, _ *Invitation) { check.Must(d.RevokeInvitation("s")) }
	rules := func(t *testing.T, d Dir, _ *Invitation) {
		edit(t, d, func(c *Content) error {
			return errors.Join(c.Add(curve.Key{7}, "s-door", nil), c.Add(curve.Key{8}, "gw-1", nil), c.SetRules("s-door * *"), c.Remove("s-door"), c.Remove("gw-1"))
		})
	}
	for name, c := range map[string]struct {
		slots int
		setup func(*testing.T, Dir, *Invitation)
		terms Terms
		reuse Reuse
		after time.Duration
		want  string // the error, or the new terms
	}{
		"more slots":        {3, nil, Terms{Count: 5}, extend, time.Minute, "5 until 13:00"},
		"more time":         {3, nil, Terms{For: 2 * time.Hour}, extend, time.Minute, "3 until 14:01"},
		"expired":           {3, end, Terms{}, extend, 5 * time.Hour, "3 until 18:00"},
		"expired unnoticed": {3, nil, Terms{}, extend, 5 * time.Hour, "3 until 18:00"},
		"used up":           {2, end, Terms{Count: 3}, extend, time.Minute, "3 until 13:00"},
		"no new slot":       {2, end, Terms{For: time.Hour}, extend, 0, "pass a higher total"},
		"too few slots":     {3, nil, Terms{Count: 1}, extend, 0, "pass a higher total"},
		"too many slots":    {3, nil, Terms{Count: MaxMembers}, extend, 0, "1 to 9999"},
		"same role":         {3, nil, Terms{Roles: []string{"Sensor"}}, extend, 0, "3 until 13:00"},
		"other role":        {3, nil, Terms{Roles: []string{"admin"}}, extend, 0, "cannot change"},
		"clock set back":    {3, end, Terms{For: time.Hour}, extend, -time.Hour, "set the clock"},
		"revoked":           {3, revoke, Terms{}, extend, 0, "was revoked"},
		"ended and revoked": {3, func(t *testing.T, d Dir, in *Invitation) { end(t, d, in); revoke(t, d, in) }, Terms{}, extend, 0, "was revoked"},
		"another prefix since": {3, func(t *testing.T, d Dir, _ *Invitation) {
			open(t, d, Terms{Prefix: "lamp", Count: 1}, noon.Add(2*time.Hour))
		}, Terms{}, extend, 5 * time.Hour, "3 until 18:00"},
		"no signing key": {3, func(t *testing.T, d Dir, _ *Invitation) { check.NoError(t, d.remove(formats.RosterSigningKey)) }, Terms{}, extend, 0, "is missing"},

		"readmit when used up":    {2, end, Terms{}, readmit, time.Minute, "2 until 13:00"},
		"readmit when expired":    {3, nil, Terms{}, readmit, time.Hour, "add --extend"},
		"readmit when ended":      {3, end, Terms{}, readmit, 0, "add --extend"},
		"readmit and extend":      {2, end, Terms{}, Reuse{Extend: true, Readmit: "s-a"}, 5 * time.Hour, "2 until 18:00"},
		"readmit with more slots": {2, nil, Terms{Count: 3}, readmit, 0, "other terms"},
		"readmit with a role":     {2, nil, Terms{Roles: []string{"admin"}}, readmit, 0, "cannot change"},
		"readmit a member":        {3, nil, Terms{}, Reuse{Readmit: "s-B"}, 0, "still a member"},
		"readmit a stranger":      {3, nil, Terms{}, Reuse{Readmit: "s-C"}, 0, "no removed member"},
		"readmit another prefix":  {3, rules, Terms{}, Reuse{Readmit: "gw-1"}, 0, "s-SERIAL"},
		"readmit a rule's name":   {3, rules, Terms{}, Reuse{Readmit: "s-door"}, 0, "rules of its own"},
	} {
		t.Run(name, func(t *testing.T) {
			d, first := usedInvitation(t, c.slots)
			if c.setup != nil {
				c.setup(t, d, first)
			}
			c.terms.Prefix = "s"
			_, err := d.ReuseInvitation(c.terms, c.reuse, noon.Add(c.after))
			got := fmt.Sprint(err)
			if err == nil {
				saved := check.Must(d.Invitation("s"))
				check.Equal(t, "the nonce", saved.Nonce, first.Nonce)
				check.Equal(t, "it is open", saved.IsOpen(noon.Add(c.after)), true)
				got = fmt.Sprint(saved.Count, " until ", saved.Expires().Format("15:04"))
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAReplacedCodeIsNotExtended(t *testing.T) {
	d, first := usedInvitation(t, 2)
	end(t, d, first)
	wantEnroll(t, d, first, 2, "B", "no longer open")
	second := open(t, d, sensors(2), noon)
	extended := check.Must(d.ReuseInvitation(sensors(9), Reuse{Extend: true}, noon))
	check.Equal(t, "the extended nonce", extended.Nonce, second.Nonce)
	wantEnroll(t, d, first, 3, "C", "no longer open")
}

func TestANameIsReadmittedOnce(t *testing.T) {
	d, plain := usedInvitation(t, 2)
	edit(t, d, func(c *Content) error { return c.SetRules("sensor write readings/{name}/*") })
	in := check.Must(d.ReuseInvitation(Terms{Prefix: "s"}, Reuse{Readmit: "S-a"}, noon))
	check.Equal(t, "complete before the device has joined", check.Must(d.Progress(in)).IsComplete(), false)
	wantEnroll(t, d, plain, 3, "A", "all its devices")
	wantEnroll(t, d, in, 1, "A", "key was removed")
	wantEnroll(t, d, in, 3, "C", "all its devices")
	wantEnroll(t, d, in, 3, "a", "s-A")
	wantEnroll(t, d, in, 3, "a", "s-A")
	wantEnroll(t, d, in, 4, "A", "all its devices")
	wantEnroll(t, d, in, 1, "A", "key was removed")
	check.NoError(t, d.Confirm(curve.Key{3, 1}))
	progress := check.Must(d.Progress(in))
	check.Equal(t, "the progress", progress.String(), "2 of 2 slots were used")
	check.Equal(t, "complete", progress.IsComplete(), true)
	member, _ := progress.Roster.Policy.Member(curve.Key{3, 1})
	check.Equal(t, "the roles", member.Roles, []string{"sensor"})

	edit(t, d, func(c *Content) error { return c.Remove("s-A") })
	check.Must(d.ReuseInvitation(sensors(3), Reuse{Extend: true}, noon))
	wantEnroll(t, d, in, 4, "A", "removed member")
	wantEnroll(t, d, in, 4, "C", "s-C")
}

func TestANameThatGainsRulesIsNotReadmitted(t *testing.T) {
	d, _ := usedInvitation(t, 2)
	in := check.Must(d.ReuseInvitation(Terms{Prefix: "s"}, Reuse{Readmit: "s-A"}, noon))
	edit(t, d, func(c *Content) error {
		return errors.Join(c.Add(curve.Key{7}, "s-A", nil), c.SetRules("s-A * *"), c.Remove("s-A"))
	})
	wantEnroll(t, d, in, 3, "A", "rules of its own")
}

// An inviter decides to end without the lock, so another program may extend the invitation in between.
func TestAnInvitationThatWasJustExtendedDoesNotEnd(t *testing.T) {
	d, in := usedInvitation(t, 2)
	check.Equal(t, "complete", check.Must(d.Progress(in)).IsComplete(), true)
	check.Must(d.ReuseInvitation(sensors(3), Reuse{Extend: true}, noon))
	_, hasEnded, err := d.EndInvitation(in, Progress.IsComplete)
	check.NoError(t, err)
	check.Equal(t, "it has ended", hasEnded, false)
	wantEnroll(t, d, in, 3, "C", "s-C")
}

func TestAnInviterParsesOnlyARosterThatOthersHaveChanged(t *testing.T) {
	d, in := usedInvitation(t, 3)
	signed := check.Must(d.Enroll(in, curve.Key{3, 1}, "C", noon))
	check.Equal(t, "the signed roster is reused", check.Must(d.Progress(in)).Roster == signed, true)
	edit(t, d, func(c *Content) error { return c.Remove("s-C") })
	wantEnroll(t, d, in, 3, "C", "key was removed")
}

func TestThePreviousCodeCanBeRestored(t *testing.T) {
	d, flashed := usedInvitation(t, 3)
	now := noon
	replace := func() *Invitation {
		now = now.Add(2 * time.Hour)
		return open(t, d, Terms{Prefix: "s", Roles: []string{"admin"}, Count: 9, For: time.Hour}, now)
	}
	swap := func(want *Invitation) {
		t.Helper()
		got, err := d.ReuseInvitation(Terms{Prefix: "s"}, Reuse{Extend: true, Previous: true}, now)
		check.Equal(t, "refused", err != nil, want == nil)
		if want != nil {
			check.Equal(t, "the code", got.Nonce, want.Nonce)
			check.Equal(t, "the terms", got.Terms, want.Terms)
			check.Equal(t, "open", got.IsOpen(now), true)
		}
	}
	swap(nil)
	replace()
	unused := replace()
	_, err := d.Enroll(flashed, curve.Key{3}, "C", noon)
	check.Equal(t, "joining with the previous code", err, ErrNotOpen)
	swap(flashed)
	check.Equal(t, "its slots", check.Must(d.Progress(flashed)).String(), "2 of 3 slots were used")
	_, err = d.Enroll(unused, curve.Key{3}, "C", now)
	check.Equal(t, "joining with the replacement", err, ErrNotOpen)
	swap(unused)
	replace()
	swap(flashed)

	used := replace()
	check.Must(d.Enroll(used, curve.Key{3}, "C", now))
	last := replace()
	swap(used)
	swap(last)
	check.Equal(t, "the devices of both", len(check.Must(d.RevokeInvitation("s")).Devices), 1)
	inStock := replace()
	swap(nil)
	for range 2 { // A first code is kept even if no device has used it.
		replace()
		swap(inStock)
	}
}

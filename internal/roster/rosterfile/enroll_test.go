package rosterfile

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func sensors(count int) Terms { return Terms{Prefix: "s", Roles: []string{"sensor"}, Count: count} }

func open(t *testing.T, d Dir, terms Terms, now time.Time) *Invitation {
	t.Helper()
	in, err := d.OpenInvitation(terms, time.Hour, now)
	check.NoError(t, err)
	return in
}

func edit(t *testing.T, d Dir, e Edit) {
	t.Helper()
	_, err := d.Change(e)
	check.NoError(t, err)
}

// wantEnroll checks the name that a key gets, or the text of its refusal.
func wantEnroll(t *testing.T, d Dir, in *Invitation, id byte, serial, want string) {
	t.Helper()
	key := curve.Key{id, 1}
	r, err := d.Enroll(in, key, serial, noon)
	if err != nil {
		if !strings.Contains(err.Error(), want) || strings.HasPrefix(want, in.Prefix+"-") {
			t.Errorf("serial %q: got %q, want %q", serial, err, want)
		}
	} else if m, _ := r.Policy.Member(key); m.Name != want {
		t.Errorf("serial %q: got the name %q, want %q", serial, m.Name, want)
	}
}

func TestAnInvitationResumesOnlyOnItsTerms(t *testing.T) {
	d := initialized(t)
	first := open(t, d, sensors(2), noon)
	resumed := open(t, d, Terms{Prefix: "S", Roles: []string{"Sensor"}, Count: 2, For: time.Hour}, noon.Add(time.Hour-1))
	if resumed.Nonce != first.Nonce || !resumed.Expires().Equal(noon.Add(time.Hour)) {
		t.Errorf("%+v was resumed as %+v", first, resumed)
	}
	for _, terms := range []Terms{sensors(3), {Prefix: "s", Count: 2}, {Prefix: "s", Roles: first.Roles, Count: 2, For: time.Minute}} {
		if _, err := d.OpenInvitation(terms, time.Hour, noon); err == nil || !strings.Contains(err.Error(), "--count 2 --for 1h0m0s --role sensor") {
			t.Errorf("%+v gives %v", terms, err)
		}
	}
	if _, err := d.OpenInvitation(sensors(2), time.Hour, time.Unix(0, 0)); err == nil || !strings.Contains(err.Error(), "set the clock") {
		t.Errorf("a clock in 1970 gives %v", err)
	}
	if _, err := d.Enroll(first, curve.Key{1}, "", first.Expires()); !errors.Is(err, ErrNotOpen) {
		t.Errorf("an expired invitation gives %v", err)
	}
	second := open(t, d, sensors(2), first.Expires())
	wantEnroll(t, d, first, 1, "a", "no longer open")
	wantEnroll(t, d, second, 1, "a", "s-a")
	other := open(t, d, Terms{Prefix: "lamp", Count: 1}, noon)
	_, err := d.RevokeInvitation("s")
	check.NoError(t, err)
	wantEnroll(t, d, second, 1, "a", "no longer open")
	wantEnroll(t, d, other, 2, "a", "lamp-a")
}

func TestBadTermsAreNotSaved(t *testing.T) {
	d := initialized(t)
	for want, terms := range map[string]Terms{
		"is empty":          {Count: 1},
		"reserved":          {Prefix: "a*", Count: 1},
		"the limit is 51":   {Prefix: strings.Repeat("a", 52), Count: 1},
		"1 to 9999":         {Prefix: "s"},
		"must be positive":  {Prefix: "s", Count: 1, For: -1},
		"a name and a role": {Prefix: "s", Count: 1, Roles: []string{"office"}},
	} {
		if _, err := d.OpenInvitation(terms, time.Hour, noon); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v gives %v, want %q", terms, err, want)
		}
	}
	if d.has(formats.RosterInvitations) {
		t.Error("an invitation was saved")
	}
	longest := strings.Repeat("a", 51)
	wantEnroll(t, d, open(t, d, Terms{Prefix: longest, Count: 1}, noon), 1, "", longest+"-010100000000")
}

func TestADamagedInvitationAdmitsNobody(t *testing.T) {
	d := initialized(t)
	in := open(t, d, sensors(1), noon)
	for text, want := range map[string]string{
		"": "damaged", "\x00\x00": "damaged", `{"version":1,"invitations":[null]}`: "damaged", `{"version":2,"invitations":3}`: "use a newer go-zyre",
	} {
		check.NoError(t, os.WriteFile(d.path(formats.RosterInvitations), []byte(text), 0o600))
		wantEnroll(t, d, in, 1, "a", want)
	}
}

func TestASlotBelongsToAKey(t *testing.T) {
	d := initialized(t)
	in := open(t, d, sensors(2), noon)
	wantEnroll(t, d, in, 1, "a", "s-a")
	wantEnroll(t, d, in, 1, "", "s-a")
	wantEnroll(t, d, in, 1, "copy", "must not contain a roster directory")
	check.NoError(t, d.Confirm(curve.Key{1, 1}))
	edit(t, d, func(c *Content) error { return c.SetRoles("s-a", nil) })
	wantEnroll(t, d, in, 1, "a", "s-a")
	wantEnroll(t, d, in, 1, "copy", "must not contain a roster directory")
	wantEnroll(t, d, in, 2, "b", "s-b")
	wantEnroll(t, d, in, 3, "c", "all its devices")
	wantEnroll(t, d, in, 2, "b", "s-b")

	progress, err := d.Progress(in)
	check.NoError(t, err)
	if progress.IsComplete() || progress.String() != "2 of 2 slots were used (not confirmed: s-b)" {
		t.Errorf("the progress is %v", progress)
	}
	if progress.Roster.Policy.HasRole(curve.Key{1, 1}, "sensor") {
		t.Error("asking again restored a role that the owner had removed")
	}
	edit(t, d, func(c *Content) error { return c.Remove("s-b") })
	wantEnroll(t, d, in, 3, "c", "all its devices")
	if progress, err := d.Progress(in); err != nil || !progress.IsComplete() {
		t.Errorf("after the removal, the progress is %v, %v", progress, err)
	}
}

func TestAnOwnerThatIsKilledBeforeItSignsLosesNoSlot(t *testing.T) {
	for _, next := range []byte{1, 2} {
		d := initialized(t)
		in := open(t, d, sensors(1), noon)
		before, err := os.ReadFile(d.path(formats.Roster))
		check.NoError(t, err)
		wantEnroll(t, d, in, 1, "a", "s-a")
		check.NoError(t, os.WriteFile(d.path(formats.Roster), before, 0o600))
		wantEnroll(t, d, in, next, "a", "s-a")
		wantEnroll(t, d, in, 3, "b", "all its devices")
	}
}

func TestConcurrentInvitersShareTheCount(t *testing.T) {
	d := initialized(t)
	in := open(t, d, sensors(3), noon)
	var all sync.WaitGroup
	for i := range byte(6) {
		all.Go(func() {
			if _, err := d.Enroll(in, curve.Key{i, 1}, "", noon); err != nil && !errors.Is(err, ErrFull) {
				t.Error(err)
			}
		})
		all.Go(func() {
			if _, err := d.Change(func(c *Content) error { return c.Add(curve.Key{i, 2}, fmt.Sprint("m", i), nil) }); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	progress, err := d.Progress(in)
	check.NoError(t, err)
	if len(progress.Devices) != 3 || len(progress.Roster.Members) != 1+3+6 {
		t.Errorf("%v, and the roster has %d members", progress, len(progress.Roster.Members))
	}
}

func TestAFleetCodeTakesNothingFromOthers(t *testing.T) {
	d := initialized(t)
	in := open(t, d, sensors(9), noon)
	open(t, d, Terms{Prefix: "other", Roles: []string{"s-planned"}, Count: 1}, noon)
	_, err := d.Admit(curve.Key{9}, "s-invited", []string{"s-admin", "s-retired"})
	check.NoError(t, err)
	wantEnroll(t, d, in, 1, "first", "s-first")
	wantEnroll(t, d, in, 2, "gone", "s-gone")
	edit(t, d, func(c *Content) error {
		return errors.Join(c.Add(curve.Key{3, 1}, "s-old", nil), c.Remove("s-old"), c.Remove("s-gone"),
			c.SetRules("s-retired * *"), c.SetRoles("s-invited", []string{"s-admin"}))
	})
	for serial, want := range map[string]string{
		"FIRST": "another member", "invited": "another member", "gone": "removed member", "Old": "removed member",
		"Admin": "is a role", "planned": "is a role", "RETIRED": "rules of its own",
		"a.reboot": "only ASCII", "a/b": "only ASCII", "a*": "only ASCII", "a b": "only ASCII", "\uff41dmin": "only ASCII",
		strings.Repeat("a", 63): "the limit is 64",
	} {
		wantEnroll(t, d, in, 4, serial, want)
	}
	wantEnroll(t, d, in, 2, "back", "key was removed")
	wantEnroll(t, d, in, 3, "back", "key was removed")

	wantEnroll(t, d, in, 4, "last", "s-last")
	edit(t, d, func(c *Content) error {
		c.Former = nil // as after 1000 more removals
		return nil
	})
	wantEnroll(t, d, in, 2, "back", "key was removed")
	wantEnroll(t, d, in, 5, "gone", "removed member")
}

// A device can search for such a key, which starts like a section of a certificate.
func TestAKeyThatStartsWithCurveDoesNotBlockEnrollment(t *testing.T) {
	d := initialized(t)
	in := open(t, d, sensors(2), noon)
	key, err := curve.ParseKey("curve" + strings.Repeat("1", 35))
	check.NoError(t, err)
	_, err = d.Enroll(in, key, "a", noon)
	check.NoError(t, err)
	wantEnroll(t, d, in, 2, "b", "s-b")
	check.NoError(t, d.Confirm(key))
	if progress, err := d.Progress(in); err != nil || progress.String() != "2 of 2 slots were used (not confirmed: s-b)" {
		t.Errorf("the progress is %v, %v", progress, err)
	}
}

func TestAFleetCodeCannotWidenARuleWithItsName(t *testing.T) {
	for _, c := range []struct{ rules, member, refused, admitted string }{
		{"sensor write logs/{name}*", "s-12", "s-1", "s-2"},
		{"sensor write logs/{name}*", "s-1", "s-12", "s-21"},
		{"sensor write logs/{name}*", "caf\u00e9-12", "cafe\u0301-1", "cafe\u0301-2"},
		{"sensor write logs/*{name}*", "gas-12", "s-1", "s-2"},
		{"* publish {name}-*.bin", "s-a", "s-A-b", "s-ab"},
		{"sensor write {name}-*\nsensor write {name}-*/x", "s-a-b", "s-a", "s-b"},
		{"sensor keep {name}\noffice write s-settings/color", "gw", "s-settings", "s-set"},
		{"sensor serve {name}\noffice call s-door.open", "gw", "s-door", "s-doors"},
		{"sensor serve {name}", "s-a.b", "s-a", "s-ab"},
		{"sensor write topic:{name}\noffice write topic:s-cmd*/all", "gw", "s-cmd1", "s-cm"},
		{"sensor serve {name}", "gw", "zyre-inventory", "zyre-1"},
		{"office * *\noffice write logs/s-*\nsensor write logs/{name}/*, topic:{name}", "s-1", "", "s-12"},
		{"office write logs/{name}*", "s-1", "", "s-12"},
	} {
		t.Run(c.rules, func(t *testing.T) {
			content := &Content{}
			check.NoError(t, content.Add(curve.Key{1}, "office", []string{"sensor"}))
			check.NoError(t, content.Add(curve.Key{2}, c.member, nil))
			check.NoError(t, content.SetRules(c.rules))
			e := enrollment{all: &invitations{}, in: &Invitation{Terms: sensors(1)}}
			e.in.Prefix, _, _ = strings.Cut(c.admitted, "-")
			e.Roster = &Roster{Content: *content}
			if why := e.conflictOf(c.refused, nil); c.refused != "" && !strings.Contains(why, "overlap") {
				t.Errorf("%s: got %q, want an overlap", c.refused, why)
			}
			if why := e.conflictOf(c.admitted, nil); why != "" {
				t.Errorf("%s %s", c.admitted, why)
			}
		})
	}
}

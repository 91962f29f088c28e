package access

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

var gateway, sensor, stranger = curve.Key{1}, curve.Key{2}, curve.Key{3}

func rosterWith(t *testing.T, text string) *Policy {
	t.Helper()
	rules, err := ParseRules(text)
	if err != nil {
		t.Fatal(err)
	}
	return OfRoster([]Member{{Key: gateway, Name: "gw"}, {Key: sensor, Name: "s1"}}, nil, rules)
}

func offerOf(digits, port int) string {
	return fmt.Sprintf(`{"sha256":%q,"port":%d}`, strings.Repeat("0", digits), port)
}

func TestCheckerCachesByKeyVerbAndNameUntilTheRulesChange(t *testing.T) {
	g := NewGuard(zre.ID{1}, gateway, rosterWith(t, "s1 call door"), nil)
	c := NewServiceChecker(g)
	for range 2 {
		if !c.Allows(sensor, Call, "door.open", nil) {
			t.Error("an allowed call is refused")
		}
		if c.Allows(gateway, Call, "door.open", nil) || c.Allows(sensor, Serve, "door.open", nil) || c.Allows(sensor, Call, "lamp", nil) {
			t.Error("the verdict is reused for another request")
		}
	}
	if len(c.verdicts) != 4 {
		t.Errorf("%d verdicts are cached, want 4", len(c.verdicts))
	}
	g.SetPolicy(rosterWith(t, "gw call door"))
	if err := c.Check(sensor, Call, "door.open", nil); !errors.Is(err, ErrDenied) {
		t.Errorf("after the change: %v", err)
	}
	for i := range maxVerdicts {
		c.Allows(sensor, Call, strconv.Itoa(i), nil)
	}
	if len(c.verdicts) != 1 {
		t.Errorf("%d verdicts are cached after an overflow, want 1", len(c.verdicts))
	}
}

func TestOnlyWellFormedOffersNeedNoRule(t *testing.T) {
	c := NewServiceChecker(NewGuard(zre.ID{1}, gateway, rosterWith(t, "s1 call door"), nil))
	padded := func(size int) string { return offerOf(64, 1) + strings.Repeat(" ", size-len(offerOf(64, 1))) }
	for body, want := range map[string]bool{
		offerOf(64, 1): true, offerOf(63, 1): false, offerOf(65, 1): false, offerOf(64, 0): false,
		padded(64 << 10): true, padded(64<<10 + 1): false,
		strings.Replace(offerOf(64, 1), "}", `,"port":"x"}`, 1): false,
	} {
		if got := c.Allows(sensor, Call, "files", []byte(body)); got != want {
			t.Errorf("%.100q (%d bytes): got %v", body, len(body), got)
		}
	}
}

func TestARosterWithoutRulesAdmitsOnlyMembers(t *testing.T) {
	p := rosterWith(t, "")
	if !AllowsService(p, sensor, Call, "door", nil) || AllowsService(p, stranger, Call, "door.$ping", nil) {
		t.Error("want members allowed, and other keys refused")
	}
}

func TestMayOffer(t *testing.T) {
	p := rosterWith(t, "gw serve door, lamp.on")
	for service, want := range map[string]bool{
		"door": true, "lamp": true, "files": true, ResultsService: true, "map/a": true, "map": false, "other/a": false, "oven": false,
	} {
		if got := MayOfferService(p, gateway, service); got != want {
			t.Errorf("%s: got %v", service, got)
		}
	}
}

func TestAdmitChecksBothSides(t *testing.T) {
	for rules, want := range map[string]string{
		"s1 call door\ngw serve door": "<nil>",
		"gw * door":                   `s1 may not call "door.open": no rule of the roster allows it`,
		"s1 * door":                   `gw may not serve "door.open": no rule of the roster allows it`,
	} {
		g := NewGuard(zre.ID{1}, gateway, rosterWith(t, rules), nil)
		if got := fmt.Sprint(AdmitService(g, sensor, "door.open", nil)); got != want {
			t.Errorf("%q: got %s, want %s", rules, got, want)
		}
	}
	if err := AdmitService(nil, stranger, "door", nil); err != nil {
		t.Errorf("without security: %v", err)
	}
}

type unsettledRoster struct{ Roster }

func TestCheckOwnWaitsForNewerRulesBeforeItRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGuard(zre.ID{1}, gateway, rosterWith(t, "gw call door"), unsettledRoster{})
		if err := CheckOwnService(t.Context(), g, Call, "door.open", nil); err != nil {
			t.Error(err)
		}
		result := make(chan error)
		go func() { result <- CheckOwnService(t.Context(), g, Call, "lamp.on", nil) }()
		synctest.Wait()
		g.SetPolicy(rosterWith(t, "gw call lamp"))
		g.Settle()
		if err := <-result; err != nil {
			t.Error(err)
		}
		want := ServiceRefusal(g.Policy(), gateway, Call, "door.open")
		if err := CheckOwnService(t.Context(), g, Call, "door.open", nil); err == nil || err.Error() != want.Error() {
			t.Errorf("got %v, want %v", err, want)
		}
	})
}

func TestScope(t *testing.T) {
	c := NewServiceChecker(NewGuard(zre.ID{1}, gateway, rosterWith(t, ""), nil))
	if got := c.Scope(c.Key(zre.ID{1})); got != " "+gateway.String() {
		t.Errorf("a member has the scope %q", got)
	}
	if got := c.Scope(stranger); got != "" {
		t.Errorf("an unlisted key has the scope %q", got)
	}
}

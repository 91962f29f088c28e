package access

import (
	"bytes"
	"encoding/binary"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

func policyWith(t *testing.T, text string) *Policy {
	t.Helper()
	rules, err := ParseRules(text)
	if err != nil {
		t.Fatal(err)
	}
	return OfRoster([]Member{{Key: curve.Key{1}, Name: "s1"}}, nil, rules)
}

func TestANilGuardAllowsEverything(t *testing.T) {
	var g *Guard
	g.OnChange(func() {})()
	if err := errors.Join(g.Check(g.Key(zre.ID{1}), Call, "x"), g.CheckOwn(t.Context(), Call, "x")); err != nil {
		t.Error(err)
	}
}

func TestRefusalsAreLoggedAtABoundedRate(t *testing.T) {
	var log bytes.Buffer
	g := NewGuard(zre.ID{1}, curve.Key{2}, policyWith(t, "s1 hold x\n"), nil)
	g.SetLogger(slog.New(slog.NewTextHandler(&log, nil)))
	for i := range 1000 {
		err := g.Check(curve.Key{1}, Call, strings.Repeat("x", i))
		if !errors.Is(err, ErrDenied) || !strings.HasPrefix(err.Error(), "s1 may not call ") {
			t.Fatal(err)
		}
	}
	if lines := strings.Count(log.String(), "member=s1 verb=call object="); lines != refusalBurst {
		t.Errorf("the log has %d refusals:\n%s", lines, &log)
	}
}

type anyRoster struct{ Roster }

func TestOwnChecksWaitForACurrentRoster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGuard(zre.ID{1}, curve.Key{1}, policyWith(t, "s1 hold x\n"), anyRoster{})
		result := make(chan error)
		go func() { result <- g.CheckOwn(t.Context(), Call, "reboot") }()
		synctest.Wait()
		g.SetPolicy(policyWith(t, "s1 call reboot\n"))
		g.Settle()
		if err := <-result; err != nil {
			t.Error(err)
		}
		if err := g.CheckOwn(t.Context(), Hold, "x"); !errors.Is(err, ErrDenied) {
			t.Errorf("the old rule gives %v", err)
		}
	})
}

func TestDepartedPeersAreBounded(t *testing.T) {
	g := NewGuard(zre.ID{1}, curve.Key{1}, nil, nil)
	idOf := func(i int) (id zre.ID) {
		binary.BigEndian.PutUint32(id[4:], uint32(i))
		return id
	}
	for i := range maxDeparted + 3 {
		g.Entered(idOf(i), curve.Key{2})
		g.Exited(idOf(i))
		if i == 1 {
			g.Entered(idOf(i), curve.Key{3})
		}
	}
	if !g.Key(idOf(0)).IsZero() || g.Key(idOf(1)) != (curve.Key{3}) || !g.Key(idOf(2)).IsZero() || g.Key(idOf(3)) != (curve.Key{2}) {
		t.Errorf("the keys are %v, %v, %v and %v", g.Key(idOf(0)), g.Key(idOf(1)), g.Key(idOf(2)), g.Key(idOf(3)))
	}
}

package access

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

func TestOwnChecks(t *testing.T) {
	const refusal = `s1 may not hold "y": no rule of the roster allows it`
	g := NewGuard(zre.ID{1}, curve.Key{1}, policyWith(t, "s1 hold x\n"), anyRoster{})
	// The guard has not settled, and none of these waits for that.
	if err := errors.Join(g.CheckOwn(t.Context(), Hold, "x"), g.OwnRefusal(Hold, "x"), g.Check(curve.Key{1}, Hold, "x")); err != nil {
		t.Error(err)
	}
	wantText(t, "OwnRefusal", g.OwnRefusal(Hold, "y"), refusal)
	wantText(t, "Check", g.Check(curve.Key{1}, Hold, "y"), refusal)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	err := g.CheckOwn(canceled, Hold, "y")
	wantText(t, "CheckOwn", err, refusal)
	if errors.Is(err, io.EOF) {
		t.Error("a refusal matches any error")
	}
}

func TestLogShortensObjectsAndCountsSuppressedRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		g := NewGuard(zre.ID{1}, curve.Key{1}, policyWith(t, "s1 hold x\n"), nil)
		g.SetLogger(slog.New(slog.NewTextHandler(&log, nil)))
		wantLine := func(key byte, verb Verb, suffix string) {
			t.Helper()
			log.Reset()
			_ = g.Check(curve.Key{key}, verb, strings.Repeat("y", 201))
			if !strings.HasSuffix(log.String(), "="+strings.Repeat("y", 200)+suffix) {
				t.Errorf("logged %q", &log)
			}
		}
		for range 5 {
			_ = g.Check(curve.Key{1}, Call, "y")
		}
		wantLine(1, Serve, "\n")
		wantLine(2, Call, "\n")
		<-time.After(time.Minute)
		wantLine(1, Call, " suppressed=2\n")
	})
}

func TestOnChangeSeesTheNewPolicyUntilStopped(t *testing.T) {
	g := NewGuard(zre.ID{1}, curve.Key{1}, nil, nil)
	var calls []string
	stop := g.OnChange(func() { calls = append(calls, "first "+g.Self().Name) })
	g.OnChange(func() { calls = append(calls, "second") })
	g.SetPolicy(policyWith(t, ""))
	stop()
	g.SetPolicy(nil)
	wantText(t, "the list of calls", calls, "[first s1 second second]")
}

func TestOnlyAGuardWithARosterHasToSettle(t *testing.T) {
	for _, roster := range []Roster{nil, anyRoster{}} {
		g := NewGuard(zre.ID{1}, curve.Key{7}, nil, roster)
		settled := false
		select {
		case <-g.Settled():
			settled = true
		default:
		}
		if settled != (roster == nil) || g.Roster() != roster || g.Key(zre.ID{1}) != (curve.Key{7}) {
			t.Errorf("with roster %v: settled %v, own key %v", roster, settled, g.Key(zre.ID{1}))
		}
	}
	if (*Guard)(nil).Roster() != nil {
		t.Error("a nil guard has a roster")
	}
}

func TestTopicChecks(t *testing.T) {
	const refusal = `s1 may not write "topic:office": no rule of the roster allows it`
	g := NewGuard(zre.ID{1}, curve.Key{1}, policyWith(t, "s1 write topic:home\n"), nil)
	for topic, want := range map[string]string{"home/door": "<nil>", "office": refusal} {
		wantText(t, "CheckTopic", g.CheckTopic(curve.Key{1}, topic), want)
		wantText(t, "CheckOwnTopic", g.CheckOwnTopic(t.Context(), topic), want)
	}
}

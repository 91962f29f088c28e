package engine

import (
	"fmt"
	"strings"
	"testing"
)

func TestSubscriptions(t *testing.T) {
	for _, c := range []struct{ imports, withIdentifiers, without string }{
		{"a/b a/# a/# c", "[{a/# []} {c []}]", "[{a/# []} {c []}]"},
		{"a/+/x c a/b/#", "[{a/+/x []} {c []} {a/b/# []}]", "[{c []} {a/+/# [a/+/x a/b/#]}]"},
		{"# $SYS/a", "[{# []} {$SYS/a []}]", "[{# []} {$SYS/a []}]"},
	} {
		e := New(Config{Import: strings.Fields(c.imports)})
		equal(t, []string{describe(e.Subscriptions(true)), describe(e.Subscriptions(false))}, c.withIdentifiers, c.without)
	}
}

func describe(subscriptions []Subscription) string {
	return strings.NewReplacer(" false", "", "true", "stored").Replace(fmt.Sprint(subscriptions))
}

func TestOnlyFiltersForValuesAskForStoredMessages(t *testing.T) {
	e := New(Config{Import: []string{"a/#", "b/x", "c"}, ImportRetained: []string{"a/x", "b/+", "+/y", "c"}})
	const want = "[{a/# []} {a/x [] stored} {b/+ [] stored} {+/y [] stored} {c [] stored}]"
	equal(t, []string{describe(e.Subscriptions(true)), describe(e.Subscriptions(false))}, want, want)
}

func TestStateFilters(t *testing.T) {
	e := New(Config{Prefix: "zyre", Import: []string{"a/#", "a/b"}, Maps: []string{"a", "b"}})
	equal(t, e.StateFilters(), "zyre/#", "a/+/#", "b/#")
	equal(t, []bool{e.IsStateTopic("b/x"), e.IsStateTopic("c/x")}, true, false)
}

func TestCopiesForOverlappingFiltersAreImportedOnce(t *testing.T) {
	// Each digit is a subscription for which the same message arrives.
	for subscriptions, want := range map[string]int{"12": 1, "1212": 2, "2112": 2, "222": 3, "00": 2} {
		h := started(t)
		for _, digit := range subscriptions {
			h.FromBroker(Incoming{Message: parse("t/x=on"), IsImport: true, Subscription: int(digit - '0')})
			h.FromBroker(Incoming{Message: parse("u/y=between"), IsImport: true, Subscription: 3})
		}
		if got := len(takeAll(h.NextImport, func() {})); got != want {
			t.Errorf("%s: imported %d messages, want %d", subscriptions, got, want)
		}
	}
	h := started(t)
	h.FromBroker(Incoming{Message: parse("t/x=on"), IsImport: true, Subscription: 1})
	h.FromBroker(Incoming{Message: parse("t/x=off"), IsImport: true, Subscription: 2})
	h.wantImports("t/x=on", "t/x=off")
}

package engine

import (
	"fmt"
	"testing"
	"time"
)

// exportedBy passes on values that a bridge has exported.
func (h *harness) exportedBy(bridge, prefix string, messages ...string) {
	for _, m := range messages {
		h.FromBroker(Incoming{Message: parse(m), Bridge: bridge, Prefix: prefix, IsImport: true})
	}
}

func TestOnlyRetainedMessagesOfTheirFiltersBecomeValues(t *testing.T) {
	h := withValues(t).settle()
	h.broker("!far/a=1", "!far/a=1", "far/a=2", "!far/a=", "!cmd/a=3", "!other=4")
	h.FromBroker(Incoming{Message: parse("!far/key=1"), Bridge: "FAR", State: "far", IsImport: true})
	h.wantImports("!far/a=1", "!far/a=1", "far/a=2", "!far/a=", "cmd/a=3")
	equal(t, []int{len(h.imports.values.byTopic)}, 0)
}

func TestExportsOfAnEarlierBridgeDoNotReturn(t *testing.T) {
	h := withValues(t)
	h.mesh("!v/current=2")
	h.exportedBy("STOPPED", "zyre", "!v/a=1")
	h.exportedBy("UNPLUGGED", "zyre", "!v/b=1")
	h.exportedBy("UNNAMED", "zyre", "!v/current=1")
	h.state("UNPLUGGED", "!zyre/bridges/gw=online")
	h.state("UNNAMED", "!zyre/bridges/ABCDEF=online")
	h.settle().wantImports()
	h.wantValues("!v/current=2")
	h.Exited("NODE", "node")
	h.pass(resyncTime)
	h.wantImports()
}

func TestValuesOfOtherMeshesAreImported(t *testing.T) {
	h := withValues(t)
	h.exportedBy("OFFLINE", "far", "!v/prefix=1")
	h.exportedBy("OFFLINE", "zyre", "!far/filter=1")
	h.exportedBy("TWIN", "zyre", "!v/online=1")
	h.state("TWIN", "!zyre/bridges/twin=online")
	h.settle().wantImports("!v/online=1", "!v/prefix=1", "!far/filter=1")
	h.exportedBy("TWIN", "zyre", "!v/online=2")
	h.wantImports("!v/online=2")
	h.state("TWIN", "!zyre/bridges/twin=offline")
	h.pass(0)
	h.wantImports()
}

func TestAReconnectImportsOnlyTheDifferences(t *testing.T) {
	h := withValues(t).settle()
	h.broker("!far/same=1", "!far/slow=1", "!far/changed=1", "!far/removed=1")
	h.wantImports("!far/same=1", "!far/slow=1", "!far/changed=1", "!far/removed=1")
	h.Disconnected()
	h.pass(2 * resyncTime)
	h.broker("!far/changed=2", "!far/same=1", "!far/changed=2")
	h.settle()
	h.pass(resyncTime - 1)
	h.broker("!far/slow=1")
	h.pass(1)
	h.pass(resyncTime - 1)
	h.wantImports("!far/changed=2")
	h.pass(1)
	h.wantImports("!far/removed=")
	h.broker("!far/same=1")
	h.wantImports("!far/same=1")
}

func TestAnExportReplacesAnImportedValue(t *testing.T) {
	h := withValues(t).settle()
	h.Entered("YOUNG", "key", "young", Profile{Started: 11}.Header())
	h.broker("!v/a=1", "!v/b=1")
	h.wantImports("!v/a=1", "!v/b=1")
	h.broker("!v/a=2")
	h.mesh("!v/a=3")
	h.wantValues("!v/a=3")
	h.exportedBy("YOUNG", "zyre", "!v/b=2")
	h.wantImports("withdraw v/a", "withdraw v/b")
	h.pass(0)
	h.wantImports()
}

func TestABridgeThatRetainsAValueTakesPrecedence(t *testing.T) {
	h := withValues(t).settle()
	h.addSenior(Profile{Import: []string{"far/#"}})
	h.Entered("YOUNG", "key", "young", Profile{Started: 11, ImportRetained: []string{"cmd/#"}}.Header())
	h.state("YOUNG", "!zyre/bridges/young=online")
	h.broker("!far/a=1", "far/a=2", "!cmd/a=3", "cmd/a=4")
	h.wantImports("!far/a=1", "cmd/a=4")
}

// expiring passes on values that the broker keeps for the given time.
func (h *harness) expiring(after time.Duration, messages ...string) {
	for _, m := range messages {
		h.FromBroker(Incoming{Message: parse(m), IsImport: true, ExpiresAt: h.now.Add(after)})
	}
}

func TestAnExpiredValueIsCleared(t *testing.T) {
	h := withValues(t).settle()
	h.expiring(5*time.Second, "!far/short=1", "!far/renewed=1", "!far/lasting=1")
	h.expiring(9*time.Second, "!far/renewed=1")
	h.broker("!far/lasting=2")
	h.wantImports("!far/short=1", "!far/renewed=1", "!far/lasting=1", "!far/renewed=1", "!far/lasting=2")
	h.pass(5*time.Second - 1)
	h.wantImports()
	h.pass(1)
	h.wantImports("!far/short=")
	h.Disconnected()
	h.pass(4 * time.Second)
	h.wantImports("!far/renewed=")
	h.pass(time.Hour)
	h.wantImports()
}

func TestAReconnectUpdatesTheExpiry(t *testing.T) {
	h := withValues(t).settle()
	h.expiring(time.Minute, "!far/extended=1")
	h.broker("!far/shortened=1")
	h.wantImports("!far/extended=1", "!far/shortened=1")
	h.Disconnected()
	h.expiring(time.Hour, "!far/extended=1")
	h.expiring(time.Minute, "!far/shortened=1")
	h.settle().pass(time.Minute)
	h.wantImports("!far/shortened=")
}

func TestAnExpiryDoesNotClearTheValueOfANode(t *testing.T) {
	h := withValues(t).settle()
	h.expiring(time.Minute, "!v/a=1")
	h.wantImports("!v/a=1")
	h.mesh("!v/a=2")
	h.wantValues("!v/a=2")
	h.wantImports("withdraw v/a")
	h.pass(time.Minute)
	h.wantImports()
	equal(t, []int{len(h.imports.values.byTopic)}, 0)
}

func TestValuesAreKeptUnlessEveryListingIsComplete(t *testing.T) {
	// The profile has two listings, after the empty one and that of its map. Each letter is a direct or a queued marker.
	for markers, isComplete := range map[string]bool{
		"dqdqdqdq": true, "dqdqddqq": true, "dqdqqdqqdq": true,
		"dq": false, "dqdqdq": false, "dqdqddq": false, "dqdqqdq": false, "dqdqdqqd": false,
		"": true, "qqqqqq": true, // Markers do not work with this broker.
	} {
		h := withValues(t).settle()
		h.broker("!far/a=1")
		h.wantImports("!far/a=1")
		h.Disconnected()
		for _, letter := range markers {
			h.MarkerArrived(letter == 'q')
		}
		h.settle().pass(resyncTime - 1)
		equal(t, []bool{h.TakeIncomplete()}, false)
		h.pass(1)
		equal(t, []bool{h.TakeIncomplete()}, !isComplete)
		if isComplete {
			h.wantImports("!far/a=")
		}
		h.pass(time.Hour)
		h.wantImports()
		equal(t, []bool{h.TakeIncomplete()}, false)
	}
}

func TestOnlyALongListingWithoutMarkersCausesAWarning(t *testing.T) {
	for count, want := range map[int]bool{0: false, shortListing - 1: false, shortListing: true} {
		h := withValues(t).settle()
		for i := range count {
			h.broker(fmt.Sprintf("!far/%d=1", i))
		}
		h.pass(resyncTime)
		equal(t, []bool{h.TakeIncomplete()}, want)
	}
}

func TestATakeoverImportsTheValuesThatAnIncompleteListingOmits(t *testing.T) {
	h := withValues(t).settle()
	h.addSenior(valueProfile)
	h.broker("!far/a=1")
	h.Disconnected()
	h.MarkerArrived(false)
	h.MarkerArrived(true)
	h.Exited("OLD", "old")
	h.settle().wantImports()
	h.pass(resyncTime)
	h.wantImports("!far/a=1")
}

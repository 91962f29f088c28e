package engine

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
)

var senior = Profile{Started: 9, Export: []string{"s/#"}, Import: []string{"t/s"}, Maps: []string{"m"}}

func TestProfileHeader(t *testing.T) {
	if got := parseProfile(senior.Header() + "\nfuture 1"); !reflect.DeepEqual(got, senior) {
		t.Errorf("got %+v", got)
	}
	long := Profile{Export: slices.Repeat([]string{"a b"}, MaxFilters+1)}
	equal(t, parseProfile(long.Header()).Export, long.Export[1:]...)
}

func TestOlderBridgeForwardsUntilItLeaves(t *testing.T) {
	h := newHarness(t)
	h.Entered("OLD", "key", "old", senior.Header())
	h.SetKey("m", "k", []byte("1"), Version{})
	h.MapOpened("m", allRemoved)
	h.mesh("s/a=1", "a=1")
	h.connect()
	h.broker("t/s=1", "t/a=1")
	h.pass(settleTime)
	h.wantExports(status)
	h.state("OLD", "!zyre/bridges/old=online", "!m/gone=1")
	h.pass(0)
	h.wantExports("a=1")
	h.wantImports("t/a=1")
	equal(t, []int{h.exports.bytes, h.imports.bytes}, 0, 0)

	// A bridge that is only disconnected from the broker buffers its messages, so it remains
	// responsible for them.
	h.state("OLD", "!zyre/bridges/old=offline")
	h.mesh("s/a=2")
	h.broker("t/s=2")
	h.wantExports()
	h.wantImports()
	equal(t, []string{h.Senior()}, "old")

	h.Exited("OLD", "old")
	h.pass(0)
	h.wantExports("!zyre/nodes/old=offline", "!m/k=1", status, "!m/gone=")
	h.mesh("s/a=3")
	h.broker("t/s=3")
	h.wantExports("s/a=3")
	h.wantImports("t/s=3")
	h.Entered("OLD", "key", "old", senior.Header())
	equal(t, []string{h.Senior()}, "old")
}

func TestBridgeOfAnotherBrokerOnlyDelaysTheStart(t *testing.T) {
	h := newHarness(t)
	h.Entered("OLD", "key", "old", senior.Header())
	h.connect()
	h.pass(seniorWait - 1)
	h.wantExports(status)
	h.pass(1)
	h.wantExports("!zyre/nodes/old=online")
	h.mesh("s/a=1")
	h.wantExports("s/a=1")
}

func TestSeniority(t *testing.T) {
	for _, c := range []struct {
		id      string
		started int64
		want    string
	}{{"Z", 9, "other"}, {"A", 10, "other"}, {"Z", 10, ""}, {"A", 11, ""}} {
		h := started(t)
		h.state(c.id, "!zyre/bridges/other=online")
		h.Entered(c.id, "key", "other", Profile{Started: c.started}.Header())
		equal(t, []string{h.Senior()}, c.want)
		h.SetKey("m", "k", []byte("1"), Version{})
		if sent := h.send(); !slices.Contains(sent, "!m/k=1") {
			t.Errorf("a map that no other bridge has is not published: %q", sent)
		}
	}
}

func TestAnotherKeyDoesNotInheritTheRoleOfABridge(t *testing.T) {
	h := started(t)
	h.Entered("OLD", "key", "old", senior.Header())
	h.state("OLD", "!zyre/bridges/old=online", "!zyre/bridges/old=offline")
	for range 2 {
		h.Exited("OLD", "old")
		h.Entered("OLD", "another key", "old", senior.Header())
		h.state("OLD", "!zyre/bridges/old=offline") // the broker repeats it on each connection
		equal(t, []string{h.Senior()}, "")
	}
	h.state("OLD", "!zyre/bridges/old=online")
	equal(t, []string{h.Senior()}, "old")
}

func TestPosingAsABridgeDoesNotSilenceTheOwnerOfAnID(t *testing.T) {
	h := started(t)
	h.Entered("SENSOR", "another key", "guest", Profile{Started: 11}.Header())
	h.Exited("SENSOR", "guest")
	h.Entered("SENSOR", "key", "sensor", "")
	h.FromMesh("SENSOR", Message{Topic: "a", Payload: []byte("1")})
	if sent := h.send(); !slices.Contains(sent, "a=1") {
		t.Errorf("the bridge sends only %q", sent)
	}
}

func TestTablesOfBridgesAreLimited(t *testing.T) {
	h := started(t)
	h.Entered("BACK", "key", "b", senior.Header())
	h.Exited("BACK", "b")
	h.Entered("BACK", "key", "b", senior.Header())
	for i := range maxDeparted + 1 {
		h.Entered(fmt.Sprint(i), "key", "b", senior.Header())
		h.Exited(fmt.Sprint(i), "b")
	}
	known := h.bridges.known
	equal(t, []bool{known["BACK"] != nil, known["0"] != nil, known["1"] != nil}, true, false, true)
	for i := range maxOnline + 1 {
		h.state(fmt.Sprint(i), fmt.Sprintf("!zyre/bridges/%d=online", i))
	}
	equal(t, []int{len(h.bridges.online)}, maxOnline)
}

func TestSubscribedBridges(t *testing.T) {
	h := started(t)
	h.Entered("OLD", "key", "old", senior.Header())
	equal(t, []int{h.SubscribedBridges("s/a"), h.SubscribedBridges("a"), h.SubscribedBridges("$SYS/a")}, 2, 1, 1)
	h.Exited("OLD", "old")
	equal(t, []int{h.SubscribedBridges("s/a")}, 1)
}

package engine

import "testing"

func TestPresence(t *testing.T) {
	h := started(t)
	h.Entered("1", "key", "a/b", "")
	h.Entered("2", "key", "12AB34", "")
	h.wantExports("!zyre/nodes/a%2Fb=online", "!zyre/nodes/12AB34=online")
	h.Entered("3", "key", "a/b", "")
	h.Exited("1", "a/b")
	h.wantExports()
	h.Exited("3", "a/b")
	h.Exited("2", "12AB34")
	h.wantExports("!zyre/nodes/a%2Fb=offline", "!zyre/nodes/12AB34=")
}

func TestLastWill(t *testing.T) {
	for name, want := range map[string]string{"gw": "zyre/bridges/gw=offline", "12AB34": "zyre/bridges/12AB34="} {
		will := New(Config{Prefix: "zyre", Name: name}).LastWill()
		equal(t, []string{will.Topic + "=" + string(will.Payload)}, want)
	}
}

func TestOnlyTheLatestValueOfAKeyIsSent(t *testing.T) {
	h := started(t)
	h.SetKey("m", "same", []byte("1"), Version{})
	h.SetKey("m", "deleted", []byte("1"), Version{})
	h.SetKey("m", "a#", []byte("1"), Version{})
	h.DeleteKey("m", "a#")
	h.wantExports("!m/same=1", "!m/deleted=1")
	h.wantDrops(`export 1 m/a#: an MQTT topic cannot contain "+" or "#"`)
	h.Disconnected()
	h.SetKey("m", "new", []byte("1"), Version{})
	h.SetKey("m", "new", []byte("2"), Version{})
	h.DeleteKey("m", "deleted")
	h.connect()
	h.wantExports(status, "!m/new=2", "!m/deleted=", "!m/same=1")
}

func TestStaleTopicsAreCorrected(t *testing.T) {
	h := newHarness(t)
	h.Entered("1", "key", "here", "")
	h.connect()
	h.state("EARLIER", "!zyre/bridges/earlier=offline", "!zyre/nodes/here=online", "!zyre/nodes/gone=online",
		"!zyre/nodes/off=offline", "!m/gone=offline", "!m/cleared=1", "!m/cleared=", "!zyre/unknown=1")
	h.state("FOREIGN", "!zyre/nodes/theirs=online", "!m/theirs=1", "!zyre/bridges/foreign=online")
	h.FromBroker(Incoming{Message: parse("!m/prefix=1"), Bridge: "FAR", State: "elsewhere"})
	h.broker("!m/client=1")
	h.pass(settleTime)
	h.wantExports(status, "!zyre/nodes/here=online", "!zyre/nodes/gone=offline")
	h.MapOpened("m", allRemoved)
	h.pass(0)
	h.wantExports("!m/gone=")

	h.state("EARLIER", "!m/late=1", "!m/gone=again")
	h.pass(0)
	h.wantExports("!m/late=")

	h.Disconnected()
	h.connect()
	h.state("FOREIGN", "!m/gone=again")
	h.pass(settleTime - 1)
	h.wantExports(status, "!zyre/nodes/here=online")
	h.pass(1)
	h.wantExports("!m/gone=")
}

func TestOverwrittenTopicsAreRestored(t *testing.T) {
	h := started(t)
	h.SetKey("m", "k", []byte("1"), Version{})
	h.Entered("1", "key", "a", "")
	h.wantExports("!m/k=1", "!zyre/nodes/a=online")
	h.broker("!m/k=1", "m/k=not retained")
	h.state("FOREIGN", "!m/k=theirs")
	h.pass(0)
	h.wantExports()
	for range 2 {
		h.broker("!m/k=2", "!m/k=")
		h.state("FOREIGN", "!zyre/nodes/a=offline", "!zyre/bridges/gw=offline")
		h.wantExports()
		h.pass(dropInterval)
		h.wantExports("!m/k=1", "!zyre/nodes/a=online", status)
		h.wantDrops("import 1 m/k: the topic mirrors the mesh and is read-only, so its value is restored")
	}
}

func TestMessagesDoNotCrossOnTheTopicOfAKey(t *testing.T) {
	h := started(t)
	h.SetKey("m", "x", []byte("1"), Version{})
	h.wantExports("!m/x=1")
	h.mesh("m/x=forged", "m/other=2")
	h.wantExports("m/other=2")
	h.wantDrops("export 1 m/x: the topic mirrors a key of a map, so write the key instead")

	h.broker("!m/x=retained", "m/x=not retained")
	h.wantImports()
	h.wantDrops("import 2 m/x: the topic mirrors the mesh and is read-only")
	h.pass(0)
	h.wantExports("!m/x=1")

	h.DeleteKey("m", "x")
	h.wantExports("!m/x=")
	h.mesh("m/x=3")
	h.broker("m/x=4")
	h.wantExports("m/x=3")
	h.wantImports("m/x=4")
}

func TestPendingRemovalsAreLimited(t *testing.T) {
	h := started(t)
	h.SetKey("m", "a", nil, Version{})
	h.SetKey("m", "b", nil, Version{})
	h.wantExports("!m/a=", "!m/b=")
	h.retained.dirty = make([]string, maxTopics-1)
	h.DeleteKey("m", "a")
	h.DeleteKey("m", "b")
	h.SetKey("m", "c", nil, Version{})
	equal(t, h.retained.dirty[maxTopics-1:], "m/a", "m/c")
	h.wantDrops("export 1 m/b: too many retained topics are queued for the broker")
}

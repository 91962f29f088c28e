package engine

import (
	"testing"
	"time"
)

func allRemoved(string, Version) bool { return true }

func TestVersionText(t *testing.T) {
	v := Version{Stamp: 0x1a2, TTL: 90 * time.Second, Bound: true}
	const text = "stamp=1a2 ttl=90000 bound=true"
	equal(t, []string{v.String(), Version{}.String()}, text, "")
	equal(t, []Version{ParseVersion(text), ParseVersion(text + " future=1"), ParseVersion("stamp=1 ttl=x"), ParseVersion("")}, v, v, Version{}, Version{})
}

func TestAnAbsentKeyIsClearedOnlyOnceItIsKnownToBeRemoved(t *testing.T) {
	h := started(t)
	stored := Version{Stamp: 7}
	h.FromBroker(Incoming{Topic: "m/a/b", Payload: []byte("1"), Retain: true, Version: stored, Bridge: "EARLIER", State: "zyre"})
	isKnown := false
	h.MapOpened("m", func(key string, v Version) bool { return isKnown && key == "a/b" && v == stored })
	h.pass(time.Hour)
	h.wantExports()
	isKnown = true
	h.pass(recheckInterval - 1)
	h.wantExports()
	h.pass(1)
	h.wantExports("!m/a/b=")
}

func TestAnEqualValueIsPublishedOnlyIfItsLifetimeChanges(t *testing.T) {
	h := started(t)
	write := func(versions ...Version) (published []Version) {
		for _, v := range versions {
			h.SetKey("m", "k", []byte("1"), v)
		}
		for m, ok := h.NextExport(); ok; m, ok = h.NextExport() {
			h.Acknowledged("")
			published = append(published, m.Version)
		}
		return published
	}
	equal(t, write(Version{Stamp: 1}, Version{Stamp: 2}), Version{Stamp: 2})
	equal(t, write(Version{Stamp: 3}))
	for _, v := range []Version{{Stamp: 4, Bound: true}, {Stamp: 5}, {Stamp: 6, TTL: time.Hour}} {
		equal(t, write(v), v)
	}
}

func TestAValueThatFitsOnlyWithoutItsVersionIsPublished(t *testing.T) {
	for _, room := range []int{0, -1} {
		h := started(t)
		m := Message{Topic: "m/k", Payload: []byte("1"), Retain: true, Version: Version{Stamp: 1}}
		const size = 90 // 11 bytes of headers with the topic and payload, and properties of 18, 19 and 42
		h.outbox.maxPacket = size + room
		h.SetKey("m", "k", m.Payload, m.Version)
		got, _ := h.NextExport()
		equal(t, []bool{string(got.Payload) == "1", got.Version == m.Version}, true, room == 0)
	}
}

package zyre

import "testing"

func TestSlowWatcherSkipsOnlyEnterExitPairs(t *testing.T) {
	w := peerWatch{ready: make(chan struct{}, 1)}
	known, flapping, staying := ID{1}, ID{2}, ID{3}
	for range maxWatchedEvents {
		w.add(&Event{Kind: Enter, Peer: flapping})
		w.add(&Event{Kind: Exit, Peer: flapping})
	}
	if len(w.events) != maxWatchedEvents {
		t.Errorf("%d events are queued", len(w.events))
	}
	w.add(&Event{Kind: Enter, Peer: flapping})
	w.add(&Event{Kind: Enter, Peer: staying})
	w.add(&Event{Kind: Exit, Peer: known})
	w.add(&Event{Kind: Exit, Peer: flapping})
	present := map[ID]bool{known: true}
	for ev, ok := w.pop(); ok; ev, ok = w.pop() {
		if present[ev.Peer] == (ev.Kind == Enter) {
			t.Fatalf("%v twice for %v", ev.Kind, ev.Peer)
		}
		present[ev.Peer] = ev.Kind == Enter
	}
	if present[known] || present[flapping] || !present[staying] {
		t.Errorf("present: %v", present)
	}
}

func TestAWatcherOwnsTheHeadersOfItsEvents(t *testing.T) {
	w := peerWatch{ready: make(chan struct{}, 1)}
	shared := map[string]string{"role": "db"}
	w.add(&Event{Kind: Enter, Headers: shared})
	ev, _ := w.pop()
	ev.Headers["role"] += " changed"
	if shared["role"] != "db" || ev.Headers["role"] != "db changed" {
		t.Errorf("other receivers have %v, and the watcher has %v", shared, ev.Headers)
	}
}

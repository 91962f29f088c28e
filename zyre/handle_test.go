package zyre

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
)

func TestLayerReceivesItsOwnMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Groups: []string{"G"}})
		bob := l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		var notes recordingObserver
		alice.Observe(Observer{Event: func(ev *Event) { notes.write("%s %s", ev.Kind, ev.Group) }})
		var kept []*Event
		stop, err := alice.Handle("ONE ", func(ev *Event) {
			notes.write("one %s %s %s %q", ev.Kind, ev.Name, ev.Group, ev.Frames)
			kept = append(kept, ev)
		})
		send(t, err)
		_, err = alice.Handle("TWO ", func(ev *Event) { notes.write("two %q", ev.Frames) })
		send(t, err)

		send(t, bob.Join("H"))
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("ONE a"), []byte("b")))
		send(t, bob.Shout(t.Context(), "G", []byte("ONE ")))
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("ONE")))
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("TWO c")))
		send(t, bob.Whisper(t.Context(), alice.ID()))
		send(t, bob.Leave("H"))
		synctest.Wait()
		want := []string{"JOIN H", `one WHISPER bob  ["ONE a" "b"]`, `one SHOUT bob G ["ONE "]`, `two ["TWO c"]`, "LEAVE H"}
		if got := notes.take(); !slices.Equal(got, want) {
			t.Errorf("told %q, want %q", got, want)
		}
		for _, want := range []string{`["ONE"]`, `[""]`} {
			if ev := awaitEvent(t, alice, Whisper, bob); fmt.Sprintf("%q", ev.Frames) != want {
				t.Errorf("the application got %s, want %s", &ev, want)
			}
		}
		stop()
		stop()
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("ONE d")))
		if ev := awaitEvent(t, alice, Whisper, bob); string(ev.Frames[0]) != "ONE d" {
			t.Errorf("after stop the application got %s", &ev)
		}
		if len(kept) != 2 || string(kept[0].Frames[1]) != "b" {
			t.Errorf("the events that were kept are %v now", kept)
		}
	})
}

func TestPrefixesOfLayersDiffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLAN().start(t, Config{})
		stop, err := n.Handle("AB", func(*Event) {})
		send(t, err)
		for _, prefix := range []string{"", "A", "AB", "ABC"} {
			if _, err := n.Handle(prefix, func(*Event) {}); err == nil {
				t.Errorf("%q is taken beside AB", prefix)
			}
		}
		stop()
		_, err = n.Handle("A", func(*Event) {})
		send(t, err)
	})
}

// In a stream, the layer and the application each get their own messages, complete and in
// order, whether they arrive one by one or in series.
func TestLayerReceivesItsMessagesFromABurst(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	const count = 20_000
	want := uint64(7) // only one goroutine at a time calls a layer
	done := make(chan struct{})
	_, err := bob.Handle("L", func(ev *Event) {
		if i := binary.BigEndian.Uint64(ev.Frames[0][1:]); i != want {
			t.Errorf("the layer got message %d, want %d", i, want)
		}
		if want += 10; want > count {
			close(done)
		}
	})
	send(t, err)
	go func() {
		var batch [][][]byte
		for i := range uint64(count) {
			kind := "A"
			if i%10 == 7 {
				kind = "L"
			}
			frames := [][]byte{append([]byte(kind), numbered(i, 8)...)}
			if i/1000%2 == 0 {
				frames = append(frames, []byte("second"))
			}
			batch = append(batch, frames)
		}
		if _, err := alice.WhisperBatch(t.Context(), bob.ID(), batch...); err != nil {
			t.Error(err)
		}
	}()
	for i := range uint64(count) {
		if i%10 == 7 {
			continue
		}
		ev := awaitEvent(t, bob, Whisper, alice)
		if !bytes.Equal(ev.Frames[0][1:], numbered(i, 8)) || ev.Frames[0][0] != 'A' {
			t.Fatalf("the application got %s, want message %d", &ev, i)
		}
	}
	<-done
}

// An application that does not receive delays its own messages, not those of a layer.
func TestALayerNeedNotWaitForTheApplication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", Limits: small})
		carol := l.start(t, Config{Name: "carol"})
		awaitConnected(t, alice, bob, carol)
		for i := range uint64(100) {
			send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 8)))
		}
		synctest.Wait()
		var got int
		_, err := bob.Handle("L", func(*Event) { got++ })
		send(t, err)
		for range 100 {
			send(t, carol.Whisper(t.Context(), bob.ID(), []byte("L")))
		}
		synctest.Wait()
		if got != 100 {
			t.Errorf("the layer got %d messages, want 100", got)
		}
	})
}

func TestDiscard(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Name, cfg.Discard = "bob", true
	bob := startReal(t, cfg)
	cfg.Name, cfg.Discard = "alice", false
	alice := startReal(t, cfg)
	awaitEvent(t, alice, Enter, bob)
	if _, err := bob.Recv(t.Context()); !errors.Is(err, eventqueue.ErrDiscard) {
		t.Errorf("Recv gives %v", err)
	}
	var taken int
	_, err := bob.Handle("L", func(*Event) { taken++ })
	send(t, err)
	count := long.Pick(3*defaultEventMsgs/10, 3*defaultEventMsgs)
	for range count {
		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("x")))
	}
	send(t, alice.Whisper(t.Context(), bob.ID(), []byte("L")))
	send(t, alice.Join("G"))
	check.Eventually(t, "all discarded", func() bool { return bob.Stats().Discarded == uint64(count) && len(bob.PeersByGroup("G")) > 0 })
	if s := bob.Stats(); s.Events != 0 || s.EventBytes != 0 || taken != 1 {
		t.Errorf("%d events with %d bytes wait; the layer got %d messages, want 1", s.Events, s.EventBytes, taken)
	}
	send(t, bob.Close(t.Context()))
	if _, err := bob.Recv(t.Context()); !errors.Is(err, ErrClosed) {
		t.Errorf("Recv gives %v after Close", err)
	}
}

// One read can contain messages for several layers and for the application, and other events.
func TestHandleAllKeepsTheOrderOfInterleavedEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLAN().start(t, Config{})
		var notes recordingObserver
		n.Observe(Observer{
			Event:   func(ev *Event) { notes.write("%s", ev.Kind) },
			Message: func(m Message) { notes.write("%d bytes", m.Bytes) },
		})
		for _, prefix := range []string{"A", "B"} {
			_, err := hooks.Of(n).HandleAll(prefix, func(events []Event) {
				var frames [][]byte
				for _, ev := range events {
					frames = append(frames, ev.Frames...)
				}
				notes.write("%s got %s", prefix, frames)
			})
			send(t, err)
		}
		whisper := func(text string) Event { return Event{Kind: Whisper, Frames: [][]byte{[]byte(text)}} }
		n.mu.Lock()
		left := n.dispatch([]Event{whisper("A"), whisper("A2"), whisper("app"), whisper("A..4"), {Kind: Join}, whisper("A...5"), whisper("B")})
		n.mu.Unlock()
		want := []string{
			"1 bytes", "2 bytes", "A got [A A2]", "3 bytes", "4 bytes", "A got [A..4]", "JOIN",
			"5 bytes", "A got [A...5]", "1 bytes", "B got [B]",
		}
		if got := notes.take(); !slices.Equal(got, want) {
			t.Errorf("the observer and the layers got %q, want %q", got, want)
		}
		if want := []Event{whisper("app"), {Kind: Join}}; !reflect.DeepEqual(left, want) {
			t.Errorf("the application got %v, want %v", left, want)
		}
	})
}

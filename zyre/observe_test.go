package zyre

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// recordingObserver is an Observer that records its calls.
type recordingObserver struct {
	mu    sync.Mutex
	lines []string
}

func (b *recordingObserver) write(format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lines = append(b.lines, fmt.Sprintf(format, args...))
}

func (b *recordingObserver) take() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	lines := b.lines
	b.lines = nil
	return lines
}

func (b *recordingObserver) observer() Observer {
	return Observer{
		Event: func(ev *Event) { b.write("%s %s%s", ev.Kind, ev.Name, ev.Group) },
		Group: func(kind EventKind, group string) { b.write("own %s %s", kind, group) },
		Message: func(m Message) {
			b.write("sent %v: %s to %v %s: %d frames, %d bytes", m.Sent, m.Kind, !m.Peer.IsZero(), m.Group, m.Frames, m.Bytes)
		},
	}
}

func TestObserverSeesEventsBeforeTheApplication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		var notes recordingObserver
		stop := alice.Observe(notes.observer())
		bob := l.start(t, Config{Name: "bob", Groups: []string{"G"}})
		awaitEvent(t, bob, Enter, alice)
		synctest.Wait()
		if got := notes.take(); !slices.Equal(got, []string{"ENTER bob", "JOIN bobG"}) {
			t.Errorf("told %q", got)
		}
		send(t, alice.Join("G"))
		send(t, alice.Join("G"))
		send(t, alice.Leave("H"))
		send(t, alice.Leave("G"))
		if got := notes.take(); !slices.Equal(got, []string{"own JOIN G", "own LEAVE G"}) {
			t.Errorf("told %q", got)
		}
		send(t, alice.Shout(t.Context(), "G", []byte("123"), []byte("45")))
		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("6")))
		send(t, alice.Whisper(t.Context(), bob.ID()))
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("78")))
		synctest.Wait()
		if got := notes.take(); !slices.Equal(got, []string{
			"sent true: SHOUT to false G: 2 frames, 5 bytes", "sent true: WHISPER to true : 1 frames, 1 bytes",
			"sent true: WHISPER to true : 1 frames, 0 bytes", "sent false: WHISPER to true : 1 frames, 2 bytes",
		}) {
			t.Errorf("told %q", got)
		}
		stop()
		stop()
		send(t, bob.Close(t.Context()))
		awaitEvent(t, alice, Exit, bob)
		if got := notes.take(); len(got) > 0 {
			t.Errorf("told %q after stop", got)
		}
		alice.Observe(notes.observer())
		send(t, alice.Close(t.Context()))
		if got := notes.take(); !slices.Equal(got, []string{"STOP alice"}) {
			t.Errorf("told %q", got)
		}
	})
}

// Observers see each message of a stream, although the engine does not, in both
// directions.
func TestObserverSeesEveryMessageOfABurst(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	var sent, received recordingObserver
	alice.Observe(sent.observer())
	bob.Observe(received.observer())
	const count = 5000
	var batch [][][]byte
	for i := range count {
		if frame := make([]byte, i%10); i < count/2 {
			send(t, alice.Whisper(t.Context(), bob.ID(), frame))
		} else {
			batch = append(batch, [][]byte{frame})
		}
	}
	_, err := alice.WhisperBatch(t.Context(), bob.ID(), batch...)
	send(t, err)
	for range count {
		awaitEvent(t, bob, Whisper, alice)
	}
	check := func(who string, b *recordingObserver) {
		var n int
		for _, line := range b.take() {
			if strings.Contains(line, fmt.Sprintf("WHISPER to true : 1 frames, %d bytes", n%10)) {
				n++
			}
		}
		if n != count {
			t.Errorf("%s observed %d whispers in order, want %d", who, n, count)
		}
	}
	check("the sender", &sent)
	check("the receiver", &received)
}

func TestObserversComeAndGoWhileTheNodeWorks(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	done := time.After(200 * time.Millisecond)
	var wg sync.WaitGroup
	for i := 0; ; i++ {
		select {
		case <-done:
			wg.Wait()
			return
		default:
		}
		wg.Go(func() {
			var b recordingObserver
			stop := bob.Observe(b.observer())
			stop()
			b.take()
			if err := bob.Join(fmt.Sprint("G", i%8)); err != nil {
				t.Error(err)
			}
			if got := b.take(); len(got) > 0 {
				t.Errorf("told %q after stop", got)
			}
		})
		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("x")))
		awaitEvent(t, bob, Whisper, alice)
	}
}

func TestObserverReplaysTheCurrentState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Groups: []string{"A"}})
		bob := l.start(t, Config{Name: "bob", Groups: []string{"G"}})
		awaitEvent(t, alice, Join, bob)
		var notes recordingObserver
		o := notes.observer()
		o.Present = true
		defer alice.Observe(o)()
		send(t, bob.Leave("G"))
		awaitEvent(t, alice, Leave, bob)
		if got := notes.take(); !slices.Equal(got, []string{"own JOIN A", "ENTER bob", "JOIN bobG", "LEAVE bobG"}) {
			t.Errorf("told %q", got)
		}
	})
}

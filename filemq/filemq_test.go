package filemq_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

var then = time.Unix(1_700_000_000, 5)

// watcher receives the events of a server or a client.
type watcher struct {
	t      *testing.T
	events chan filemq.Event
}

func watch(t *testing.T) *watcher { return &watcher{t, make(chan filemq.Event, 1<<16)} }

// until receives events until is returns true.
func (w *watcher) until(what string, is func(*filemq.Event) bool) filemq.Event {
	w.t.Helper()
	timer := time.NewTimer(waitTimeout)
	defer timer.Stop()
	var seen []string
	for {
		select {
		case ev := <-w.events:
			if is(&ev) {
				return ev
			}
			if seen = append(seen, fmt.Sprintf("%s %s %s", ev.Kind, ev.Path, ev.Reason)); len(seen) > 20 {
				seen = seen[1:]
			}
		case <-timer.C:
			w.t.Fatalf("no %s; the last were %q", what, seen)
		}
	}
}

func (w *watcher) kind(kind filemq.EventKind, path string) filemq.Event {
	w.t.Helper()
	return w.until(kind.String()+" "+path, func(ev *filemq.Event) bool { return ev.Kind == kind && ev.Path == path })
}

// serve publishes a store as /photos, at addr or a free port.
func serve(t *testing.T, source filemq.Source, addr string, with func(*filemq.ServerConfig)) (*filemq.Server, *watcher) {
	t.Helper()
	w := watch(t)
	cfg := filemq.ServerConfig{
		Listen: addr, Mounts: []filemq.Mount{{Path: "/photos", Source: source}},
		Notify: func(ev filemq.Event) { w.events <- ev },
	}
	if with != nil {
		with(&cfg)
	}
	s, err := filemq.Serve(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close(context.Background()) })
	return s, w
}

// connect subscribes to /photos.
func connect(t *testing.T, addr string, inbox filemq.Store, with func(*filemq.ClientConfig)) (*filemq.Client, *watcher) {
	t.Helper()
	w := watch(t)
	cfg := filemq.ClientConfig{Endpoint: "tcp://" + addr, Notify: func(ev filemq.Event) { w.events <- ev }}
	if with != nil {
		with(&cfg)
	}
	c, err := filemq.Connect(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	if err := c.Subscribe("/photos", inbox); err != nil {
		t.Fatal(err)
	}
	return c, w
}

func store() *memstore.Store { return memstore.New(memstore.Options{}) }

func put(t *testing.T, s *memstore.Store, name string, data []byte) {
	t.Helper()
	if err := s.Put(name, data, then); err != nil {
		t.Fatal(err)
	}
}

func random(n int) []byte {
	data := make([]byte, n)
	rng := rand.NewChaCha8([32]byte{byte(n)})
	_, _ = rng.Read(data) // never fails
	return data
}

// same waits until both stores have the same files.
func (w *watcher) same(got, want *memstore.Store) {
	w.t.Helper()
	done := func(*filemq.Event) bool { return slices.Equal(contents(got), contents(want)) }
	if !done(nil) {
		w.until(fmt.Sprintf("inbox like %v", contents(want)), done)
	}
}

func TestFilesAreDelivered(t *testing.T) {
	source, inbox := store(), store()
	put(t, source, "small", []byte("hello world\n"))
	put(t, source, "dir/large", random(3_500_000))
	put(t, source, "empty", nil)
	s, atServer := serve(t, source, "127.0.0.1:0", nil)
	c, w := connect(t, s.Addr().String(), inbox, nil)
	w.same(inbox, source)
	if ev := atServer.kind(filemq.Sent, "/photos/dir/large"); !ev.Remote.Addr().IsLoopback() || ev.Entry.Size != 3_500_000 {
		t.Errorf("%+v", ev)
	}
	put(t, source, "dir/large", random(10))
	if ev := w.kind(filemq.Delivered, "/photos/dir/large"); ev.Entry.Path != "dir/large" || !ev.Entry.ModTime.Equal(then) || ev.Offset != 0 {
		t.Errorf("%+v", ev)
	}
	_ = source.Delete(t.Context(), "small", then)
	w.kind(filemq.Deleted, "/photos/small")
	w.same(inbox, source)
	st := c.Stats()
	for end := time.Now().Add(waitTimeout); st.Delivered < 4 && time.Now().Before(end); st = c.Stats() {
		<-time.After(time.Millisecond) // a file gets its name a moment before the counters change
	}
	if st.Delivered != 4 || st.Deleted != 1 || st.Failed != 0 || st.Bytes != 3_500_022 {
		t.Errorf("%+v", st)
	}
	if err := c.Subscribe("/photos/dir", inbox); err == nil {
		t.Error("subscribed to what is subscribed to")
	}
}

// Client and server restart while files change. Nothing that has arrived is sent again.
func TestBothSidesRestart(t *testing.T) {
	source, inbox := store(), store()
	put(t, source, "a", random(100))
	put(t, source, "b", random(200))
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	addr := s.Addr().String()
	_ = s.Close(t.Context())

	c, w := connect(t, addr, inbox, nil)
	w.until("failed dial", func(ev *filemq.Event) bool { return ev.Kind == filemq.Disconnected })
	s, _ = serve(t, source, addr, nil)
	w.kind(filemq.Delivered, "/photos/b")
	_ = s.Close(t.Context())
	_ = source.Delete(t.Context(), "b", then)
	put(t, source, "c", random(300))
	s, _ = serve(t, source, addr, nil)
	w.kind(filemq.Delivered, "/photos/c")
	w.same(inbox, source)
	_ = c.Close(t.Context())

	put(t, source, "d", random(400))
	_ = source.Delete(t.Context(), "c", then)
	_, w = connect(t, addr, inbox, nil)
	w.kind(filemq.Deleted, "/photos/c")
	w.same(inbox, source)
	if st := s.Stats(); st.SentBytes != 300+400 {
		t.Errorf("sent %d bytes, want 700: %+v", st.SentBytes, st)
	}
}

// If a client is closed within a file, the next client gets the rest.
func TestInterruptedFileResumes(t *testing.T) {
	const size = 12_000_000
	source, inbox := store(), store()
	put(t, source, "large", random(size))
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	for n := 0; ; n++ {
		c, w := connect(t, s.Addr().String(), inbox, nil)
		ev := w.until("progress", func(ev *filemq.Event) bool {
			return ev.Kind == filemq.Delivered || ev.Kind == filemq.Progress && ev.Offset >= int64(n+1)*2_000_000
		})
		_ = c.Close(t.Context())
		begun, _ := inbox.Partials(t.Context())
		if ev.Kind == filemq.Delivered || len(begun) == 0 {
			break
		}
	}
	if !slices.Equal(contents(inbox), contents(source)) {
		t.Errorf("the inbox has %v", contents(inbox))
	}
	// Only what was in flight to the closed client is sent twice.
	if st := s.Stats(); st.Resumed < 2_000_000 {
		t.Errorf("%+v", st)
	}
}

func TestManyFilesForSeveralClients(t *testing.T) {
	const files = 2000
	source := store()
	for i := range files {
		put(t, source, fmt.Sprintf("%d/%d", i%10, i), random(i))
	}
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	var inboxes []*memstore.Store
	var watchers []*watcher
	for range 3 {
		inbox := store()
		_, w := connect(t, s.Addr().String(), inbox, nil)
		inboxes, watchers = append(inboxes, inbox), append(watchers, w)
	}
	for i, w := range watchers {
		n := 0
		w.until("all files", func(ev *filemq.Event) bool {
			if ev.Kind == filemq.Delivered {
				n++
			}
			return n == files
		})
		w.same(inboxes[i], source)
	}
}

// When a server reports an event, the message has been sent, so a Notify that waits for
// the client does not block it.
func TestFileIsSentBeforeNotifyIsCalled(t *testing.T) {
	source, inbox := store(), store()
	put(t, source, "f", random(50_000))
	there := make(chan struct{})
	late := make(chan bool, 1)
	s, _ := serve(t, source, "127.0.0.1:0", func(cfg *filemq.ServerConfig) {
		cfg.Notify = func(ev filemq.Event) {
			if ev.Kind != filemq.Sent {
				return
			}
			select {
			case <-there:
				late <- false
			case <-time.After(waitTimeout):
				late <- true
			}
		}
	})
	_, w := connect(t, s.Addr().String(), inbox, nil)
	w.kind(filemq.Delivered, "/photos/f")
	close(there)
	if <-late {
		t.Error("the file was reported but not sent until Notify returned")
	}
}

// While Notify blocks, events wait. None is lost.
func TestSlowNotifyLosesNoEvents(t *testing.T) {
	source, inbox := store(), store()
	for i := range 3000 {
		put(t, source, fmt.Sprint(i), nil)
	}
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	gate, delivered := make(chan struct{}), make(chan struct{}, 4000)
	connect(t, s.Addr().String(), inbox, func(cfg *filemq.ClientConfig) {
		cfg.Notify = func(ev filemq.Event) {
			<-gate
			if ev.Kind == filemq.Delivered {
				delivered <- struct{}{}
			}
		}
	})
	close(gate)
	timer := time.NewTimer(waitTimeout)
	defer timer.Stop()
	for range 3000 {
		select {
		case <-delivered:
		case <-timer.C:
			t.Fatal("not all are delivered")
		}
	}
	if !slices.Equal(contents(inbox), contents(source)) {
		t.Errorf("the inbox has %v", contents(inbox))
	}
}

func TestContentIsTheSame(t *testing.T) {
	source, inbox := store(), store()
	data := random(2_345_678)
	put(t, source, "f", data)
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	_, w := connect(t, s.Addr().String(), inbox, nil)
	w.kind(filemq.Delivered, "/photos/f")
	if got, _ := inbox.Get("f"); !bytes.Equal(got, data) {
		t.Errorf("%d bytes that are not the same", len(got))
	}
}

//go:build long

package transfers

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// killsEnv is the number of kills in each of these tests. If it is unset, there are only a few.
const killsEnv = "ZYRE_KILLS"

func killsOr(few int) int {
	if n, err := strconv.Atoi(os.Getenv(killsEnv)); err == nil {
		return n
	}
	return few
}

// The server and the client are killed at random points, again and again, while files are
// written, replaced, shortened and deleted. No incomplete file may get its final name. In the
// end both directories must be equal, and little may have been sent twice.
func TestFilemqSurvivesKills(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	kills := killsOr(long.Pick(3, 12))
	w := newKillWorld(t)
	w.wire = newCountingWire(t)
	for range kills {
		w.edit()
		w.start()
		w.await(w.wire.count() + w.rng.Int64N(6<<20))
		w.killOne()
		w.checkNoPartialFiles()
	}
	w.start()
	w.until(w.same)
	if w.t.Failed() {
		return
	}
	w.sentOnce(kills, w.wire.count())
}

// sentOnce fails the test if more than 2 % of the published bytes were sent twice.
func (w *killWorld) sentOnce(kills int, sent int64) {
	w.t.Helper()
	more := float64(sent-w.published) / float64(w.published) * 100
	w.t.Logf("%d kills: %d bytes of content, %d over the wire: %.2f %% more", kills, w.published, sent, more)
	limit := w.published + w.published/50
	if os.Getenv(killsEnv) == "" {
		// On a busy machine, one kill can lose megabytes in socket buffers, which does not average
		// out over only a few kills.
		limit += 4 << 20
	}
	if sent > limit {
		w.t.Errorf("%d bytes went over the wire for %d of content, want at most %d", sent, w.published, limit)
	}
}

type killWorld struct {
	t              *testing.T
	rng            *rand.Rand
	source, inbox  string
	wire           *countingWire
	server, client *killableProcess
	history        map[string]bool // name and digest of every published file
	published      int64           // bytes
	round          int
	sendDelay      time.Duration // how long after an edit the transfer can begin
}

func newKillWorld(t *testing.T) *killWorld {
	t.Setenv(clitest.AsProgram, "yes")
	return &killWorld{
		t: t, rng: rand.New(rand.NewPCG(1, 2)), source: t.TempDir(), inbox: t.TempDir(),
		history: map[string]bool{},
	}
}

// edit changes a few files. It keeps a large one until it has arrived, so that each must be
// sent once.
func (w *killWorld) edit() {
	w.round++
	for i := range w.round {
		if name := fmt.Sprintf("large/%d", i); w.arrived(name) {
			w.remove(name)
		}
	}
	w.write(fmt.Sprintf("large/%d", w.round), 5<<20+w.rng.IntN(3<<20))
	for i := range 40 {
		if name := fmt.Sprintf("many/%d", i); w.round == 1 || w.arrived(name) {
			w.write(name, 5000+w.rng.IntN(40_000))
		}
	}
	w.write(fmt.Sprintf("d%d/small", w.rng.IntN(5)), w.rng.IntN(5000))
	w.write("shrinks", 10000/w.round)
	w.write("empty", 0)
	if w.round%4 == 0 {
		w.remove(fmt.Sprintf("d%d/small", w.rng.IntN(5)))
	}
}

// write replaces a file atomically.
func (w *killWorld) write(name string, size int) {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(w.rng.Uint32())
	}
	path := filepath.Join(w.source, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(w.source, ".new"), data, 0o644); err != nil {
		w.t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(w.source, ".new"), path); err != nil {
		w.t.Fatal(err)
	}
	w.published += int64(size)
	w.history[edition(name, data)] = true
}

// arrived reports whether the inbox has the current version of a file.
func (w *killWorld) arrived(name string) bool {
	want, err := os.ReadFile(filepath.Join(w.source, name))
	if err != nil {
		return false
	}
	got, err := os.ReadFile(filepath.Join(w.inbox, name))
	return err == nil && bytes.Equal(got, want)
}

func (w *killWorld) remove(name string) { _ = os.Remove(filepath.Join(w.source, name)) }

func edition(name string, data []byte) string { return fmt.Sprintf("%s %x", name, sha256.Sum256(data)) }

// start starts the server and the client, unless they run. A server gets another port each
// time.
func (w *killWorld) start() {
	w.t.Helper()
	if w.server == nil {
		w.server = w.spawn("filemq", "server", "--json", "--bind", "tcp://127.0.0.1:*", "--quiet", "10ms", "--publish", w.source+":/p", "--log-level", "off")
		w.wire.redirect(strings.TrimPrefix(w.awaitReady(w.server), "tcp://"))
	}
	if w.client == nil {
		w.client = w.spawn("filemq", "client", "--json", "--connect", "tcp://"+w.wire.addr(), "--subscribe", "/p", "--inbox", w.inbox, "--log-level", "off")
		w.awaitReady(w.client)
	}
}

// killableProcess is a process of this program for the test to kill.
type killableProcess struct {
	*lifecycle.Child
	ready chan string // gets the endpoint of its line READY
	ended chan struct{}
}

// spawn starts a process, which is killed at the end of the test at the latest.
func (w *killWorld) spawn(args ...string) *killableProcess {
	w.t.Helper()
	c, err := lifecycle.StartChild(context.Background(), args...)
	if err != nil {
		w.t.Fatal(err)
	}
	m := &killableProcess{Child: c, ready: make(chan string, 1), ended: make(chan struct{})}
	w.t.Cleanup(func() { kill(m) })
	go func() {
		defer close(m.ended)
		c.EachLine(func(ev console.JSONEvent) {
			if ev.Type == "READY" && ev.Endpoint != nil {
				m.ready <- *ev.Endpoint
			}
		})
	}()
	return m
}

// awaitReady waits until a process is ready, and returns its endpoint.
func (w *killWorld) awaitReady(m *killableProcess) (endpoint string) {
	w.t.Helper()
	select {
	case endpoint = <-m.ready:
	case <-m.ended:
		w.t.Fatalf("a process has ended: %s", m.Stderr.String())
	}
	return endpoint
}

func kill(m *killableProcess) {
	_ = m.Kill()
	<-m.ended
}

func (w *killWorld) killOne() {
	which := &w.server
	if w.rng.IntN(2) == 0 {
		which = &w.client
	}
	kill(*which)
	*which = nil
}

// await waits until this many bytes have been sent. It gives up within a second, because there may
// be less to send.
func (w *killWorld) await(bytes int64) {
	timer := time.NewTimer(time.Duration(200+w.rng.IntN(600)) * time.Millisecond)
	defer timer.Stop()
	for {
		moved, n := w.wire.moved()
		if n >= bytes {
			return
		}
		select {
		case <-moved:
		case <-timer.C:
			return
		}
	}
}

// until polls holds until it returns "" instead of a problem.
func (w *killWorld) until(holds func() string) {
	end := time.NewTimer(3 * clitest.Timeout)
	defer end.Stop()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for holds() != "" {
		select {
		case <-tick.C:
		case <-end.C:
			w.t.Errorf("after %v: %s", 3*clitest.Timeout, holds())
			return
		}
	}
}

// files returns the content of each file in a directory.
func files(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	found := map[string][]byte{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil // the file was just removed
		case d.IsDir() && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case d.IsDir() || strings.HasPrefix(d.Name(), "."):
			return nil
		}
		name, _ := filepath.Rel(dir, path)
		if data, err := os.ReadFile(path); err == nil {
			found[filepath.ToSlash(name)] = data
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// same describes a difference between the directories, or returns "".
func (w *killWorld) same() string {
	want, got := files(w.t, w.source), files(w.t, w.inbox)
	for name, data := range want {
		if there, ok := got[name]; !ok || !bytes.Equal(there, data) {
			return fmt.Sprintf("%s is not what it should be (there: %v, %d bytes, want %d)", name, ok, len(there), len(data))
		}
	}
	for name := range got {
		if _, ok := want[name]; !ok {
			return name + " should be gone"
		}
	}
	return ""
}

// checkNoPartialFiles checks that every received file is one of the published versions.
func (w *killWorld) checkNoPartialFiles() {
	w.t.Helper()
	for name, data := range files(w.t, w.inbox) {
		if !w.history[edition(name, data)] {
			w.t.Fatalf("%s has %d bytes that were never published", name, len(data))
		}
	}
}

// A client that was killed after nine tenths of a file gets only the last tenth after its
// restart.
func TestFilemqResumesAfterAKill(t *testing.T) {
	long.Only(t)
	const size = 100 << 20
	w := newKillWorld(t)
	w.wire = newCountingWire(t)
	w.write("large", size)
	w.start()
	w.until(func() string {
		if n := w.wire.count(); n < size/10*9 {
			return fmt.Sprintf("%d bytes over the wire", n)
		}
		return ""
	})
	kill(w.client)
	w.client = nil
	before := w.wire.count()
	w.start()
	w.until(w.same)
	again := w.wire.count() - size
	t.Logf("killed at %d of %d bytes; %d bytes were sent twice, or around them", before, size, again)
	// Data in flight is lost. A busy machine looks like a high-latency link, which has the largest
	// window.
	const window = 16 << 20
	if again > window+size/50 {
		t.Errorf("%d bytes were sent twice", again)
	}
}

// countingWire forwards connections and counts the bytes that the server sends.
type countingWire struct {
	l    net.Listener
	runs sync.WaitGroup

	mu    sync.Mutex
	to    string
	n     int64
	step  chan struct{} // closed when the next bytes arrive
	conns map[net.Conn]bool
}

func newCountingWire(t *testing.T) *countingWire {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &countingWire{l: l, step: make(chan struct{}), conns: map[net.Conn]bool{}}
	w.runs.Go(w.accept)
	t.Cleanup(func() {
		_ = l.Close()
		w.mu.Lock()
		for c := range w.conns {
			_ = c.Close()
		}
		w.mu.Unlock()
		w.runs.Wait()
	})
	return w
}

func (w *countingWire) addr() string { return w.l.Addr().String() }

// redirect makes w forward new connections to another address.
func (w *countingWire) redirect(to string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.to = to
}

func (w *countingWire) count() int64 {
	_, n := w.moved()
	return n
}

func (w *countingWire) moved() (<-chan struct{}, int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.step, w.n
}

// Write counts.
func (w *countingWire) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.n += int64(len(b))
	close(w.step)
	w.step = make(chan struct{})
	return len(b), nil
}

func (w *countingWire) accept() {
	for {
		client, err := w.l.Accept()
		if err != nil {
			return
		}
		w.mu.Lock()
		to := w.to
		w.mu.Unlock()
		server, err := net.Dial("tcp", to)
		if err != nil {
			_ = client.Close()
			continue
		}
		w.mu.Lock()
		w.conns[client], w.conns[server] = true, true
		w.mu.Unlock()
		w.runs.Go(func() { pass(io.MultiWriter(client, w), client, server) })
		w.runs.Go(func() { pass(server, server, client) })
	}
}

// pass copies until one end closes, and then closes both.
func pass(w io.Writer, to, from net.Conn) {
	_, _ = io.Copy(w, from)
	_ = to.Close()
	_ = from.Close()
}

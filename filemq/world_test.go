package filemq_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var (
	firstSeed = flag.Uint64("first", 0, "the first of the seeds that TestWorld and TestStoredBytesAreNotResent play")
	worlds    = flag.Uint64("worlds", 0, "how many seeds each of them plays; if 0, some hundred")
)

// seeds returns the range of seeds to play.
func seeds(many, few uint64) (first, end uint64) {
	n := long.Pick(few, many)
	if *worlds > 0 {
		n = *worlds
	}
	return *firstSeed, *firstSeed + n
}

// TestWorld runs a server and clients in a random world: files are written, replaced, deleted and
// changed while they are read, connections break, and both sides crash or can't read or write.
// Every delivered file must be one that was published. Once the faults have stopped, every inbox
// must equal the directory.
func TestWorld(t *testing.T) {
	for seed, end := seeds(600, 40); seed < end; seed++ {
		w := newWorld(seed)
		w.edits, w.faults = true, true
		for range 40 {
			w.trouble()
			w.run(time.Duration(w.rng.IntN(3000)) * time.Millisecond)
		}
		w.faults = false
		w.run(longestRepair)
		if err := cmp.Or(w.err, w.verdict()); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// TestStoredBytesAreNotResent checks that no byte of an unchanged file is sent again after it
// was stored, whatever breaks meanwhile.
func TestStoredBytesAreNotResent(t *testing.T) {
	for seed, end := seeds(300, 20); seed < end; seed++ {
		w := newWorld(seed)
		total := uint64(0)
		for i := range 20 {
			total += uint64(len(w.publish(fmt.Sprintf("f%d", i))))
		}
		for range 40 {
			w.trouble()
			w.run(time.Duration(w.rng.IntN(300)) * time.Millisecond)
		}
		w.run(3 * time.Minute)
		if err := cmp.Or(w.err, w.verdict()); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for i, p := range w.clients {
			if p.bytes+p.client.Stats().Bytes != total {
				t.Fatalf("seed %d: client %d has got %d bytes of %d", seed, i, p.bytes+p.client.Stats().Bytes, total)
			}
		}
	}
}

// world is a server, its clients and the network between them.
type world struct {
	rng     *rand.Rand
	now     mono.Time
	err     error
	edits   bool // files may change
	faults  bool // reads and writes of files may fail
	source  *memstore.Store
	known   filemq.Revision // of source, the last revision that the server knows
	server  *engine.Server  // nil while it is down
	fx      engine.Effects
	next    engine.Link // the next link of the server
	clients []*inbox
	wires   []*cable
	mail    []delayedAction
	history map[published]bool
}

// published is a content that a file had at some time.
type published struct {
	path   string
	digest filemq.SHA256
}

// inbox is a client and the store that it fills.
type inbox struct {
	w      *world
	client *engine.Client
	store  filemq.Store
	fx     engine.Effects
	open   map[uint64]filemq.Partial
	failed map[uint64]bool // by serial
	bytes  uint64          // received by earlier clients of this inbox
}

const mountPath = "/photos"

// longestRepair is longer than a failed file may wait for its next try.
const longestRepair = 20 * time.Minute

// always is the context of stores, which never wait here.
var always = context.Background()

func newWorld(seed uint64) *world {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, 19)), source: memstore.New(memstore.Options{}),
		history: map[published]bool{}, next: 1,
	}
	w.startServer()
	for range 1 + w.rng.IntN(3) {
		p := &inbox{w: w, store: memstore.New(memstore.Options{})}
		w.clients = append(w.clients, p)
		p.start()
	}
	return w
}

// publish writes a file, often of several chunks.
func (w *world) publish(name string) []byte {
	data := make([]byte, w.rng.IntN(8)*w.rng.IntN(100))
	for i := range data {
		data[i] = byte(w.rng.Uint32())
	}
	if err := w.source.Put(name, data, time.Unix(0, int64(w.now))); err != nil {
		panic(err)
	}
	st, _ := w.source.Snapshot(always)
	for _, e := range st.Entries {
		if e.Path == name {
			w.history[published{name, e.SHA256}] = true
		}
	}
	w.notifyServer()
	return data
}

// notifyServer reports the changes to the server.
func (w *world) notifyServer() {
	if w.server == nil {
		return
	}
	in := &engine.Changed{}
	st, err := w.source.Snapshot(always)
	if in.All = w.known == 0; !in.All && w.known < st.Revision {
		st, err = w.source.Changes(always, w.known)
	}
	if err != nil {
		panic(err)
	}
	w.known = st.Revision
	for _, e := range st.Entries {
		e.Path = engine.Join(mountPath, e.Path)
		in.Entries = append(in.Entries, e)
	}
	w.stepServer(in)
}

func (w *world) startServer() {
	w.server = engine.NewServer(engine.ServerConfig{
		Limits: engine.ServerLimits{Chunk: 50, QueueBytes: 400, Credit: 1 << (10 + w.rng.IntN(40))}})
	w.known = 0
	w.notifyServer()
}

func (p *inbox) start() {
	p.open, p.failed = map[uint64]filemq.Partial{}, map[uint64]bool{}
	p.client = engine.NewClient(engine.ClientConfig{Seed: p.w.rng.Uint64(), Limits: engine.ClientLimits{Window: 128 << p.w.rng.IntN(10)}})
	p.client.Start(p.w.now, &p.fx)
	if err := p.client.Subscribe(p.w.now, 0, mountPath, &p.fx); err != nil {
		panic(err)
	}
	p.perform()
}

// trouble injects a random fault.
func (w *world) trouble() {
	switch k := w.rng.IntN(10); {
	case k < 5 && w.edits:
		name := fmt.Sprintf("f%d", w.rng.IntN(8))
		if w.rng.IntN(3) == 0 {
			_ = w.source.Delete(always, name, time.Unix(0, int64(w.now)))
			w.notifyServer()
			return
		}
		w.publish(name)
	case k < 7 && len(w.wires) > 0:
		w.cut(w.wires[w.rng.IntN(len(w.wires))])
	case k == 7:
		w.crashClient(w.clients[w.rng.IntN(len(w.clients))])
	case k == 8 && w.server != nil:
		for len(w.wires) > 0 {
			w.cut(w.wires[0])
		}
		w.server = nil
	case w.server == nil:
		w.startServer()
	}
}

// crashClient ends the process of a client and starts another.
func (w *world) crashClient(p *inbox) {
	for _, c := range slices.Clone(w.wires) {
		if c.p == p {
			w.wires = slices.DeleteFunc(w.wires, func(x *cable) bool { return x == c })
			w.lose(c)
			w.stepServer(&engine.Lost{Link: c.atServer, Why: "crashed"})
		}
	}
	for _, part := range p.open {
		_ = part.Close() // the stored bytes remain
	}
	p.bytes += p.client.Stats().Bytes
	p.start()
}

// verdict compares the published files with the delivered ones.
func (w *world) verdict() error {
	if w.server == nil {
		w.startServer()
		w.run(longestRepair) // damage is found only now
	}
	want := contents(w.source)
	for i, p := range w.clients {
		if got := contents(p.store); !slices.Equal(got, want) {
			return fmt.Errorf("client %d has\n%v, want\n%v\n%+v\n%+v", i, got, want, p.client.Stats(), w.server.Stats())
		}
		if begun, _ := p.store.Partials(always); len(begun) > 0 && !w.edits {
			return fmt.Errorf("client %d has %v in part", i, begun)
		}
	}
	return nil
}

// contents lists the files of a store.
func contents(s filemq.Source) (list []string) {
	st, _ := s.Snapshot(always)
	for i := range st.Entries {
		if e := &st.Entries[i]; !e.Deleted {
			list = append(list, e.String())
		}
	}
	return list
}

//go:build long

package logcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/page"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A condition is what has really happened to a program.
type condition string

const (
	running    condition = "running"
	paused     condition = "paused"
	killed     condition = "killed"
	poweredOff condition = "powered off"
	stopped    condition = "stopped"
)

// A phase lasts until the next one of its program.
type phase struct {
	from      time.Time
	condition condition
	id        string // the node's ID
	isCutOff  bool   // a partition separates it from the collector
	isApart   bool   // a partition separates it from some other node
}

// An actor is a simulated host, with the history of its program.
type actor struct {
	name    string
	host    *zyretest.Host
	process *memnet.Process
	id      string
	phases  []phase
}

func (a *actor) last() phase { return a.phases[len(a.phases)-1] }

// An incident is a mesh of real nodes, reporters and a collector, which suffers faults.
type incident struct {
	t         *testing.T
	lan       *zyretest.LAN
	config    zyre.Config
	keepsIDs  bool
	db        string // the path of store
	store     store.Store
	page      *page.Page
	began     time.Time
	actors    []*actor     // the first is the collector
	isCrashed *atomic.Bool // the collector's latest run was killed
}

// crashingStore stores nothing after its collector was killed.
type crashingStore struct {
	store.Store
	isCrashed *atomic.Bool
}

func (s crashingStore) Append(ctx context.Context, records []zrelog.Record) error {
	if s.isCrashed.Load() {
		return errors.New("the collector was killed")
	}
	return s.Store.Append(ctx, records)
}

func newIncident(t *testing.T, lan *zyretest.LAN, config zyre.Config, keepsIDs bool) *incident {
	config.Logger = slog.New(slog.DiscardHandler)
	in := &incident{t: t, lan: lan, config: config, keepsIDs: keepsIDs, began: time.Now()}
	in.db = filepath.Join(t.TempDir(), "log.db")
	in.store = check.Must(sqlite.Open(t.Context(), in.db, sqlite.Options{}))
	in.add("collector", in.collect)
	for i := 1; i <= 4; i++ {
		in.add(fmt.Sprint("pump-", i), in.listen)
	}
	return in
}

func (in *incident) close() {
	for _, a := range in.actors {
		in.do(a, killed)
	}
	if err := in.store.Close(); err != nil {
		in.t.Error(err)
	}
}

func (in *incident) add(name string, program func(context.Context, *actor, zyre.Config) error) {
	a := &actor{name: name}
	in.actors = append(in.actors, a)
	number := byte(len(in.actors))
	a.host = in.lan.Host(name, func(ctx context.Context, _ string) error {
		network := check.Must(virtual.Choose(ctx, nil))
		a.process = network.(*virtual.Process).Network.(*memnet.Process)
		config := in.config
		config.Name = name
		config.ID = virtual.UUID(network)
		if in.keepsIDs {
			config.ID = zyre.ID{number}
		}
		a.id = config.ID.String()
		return program(ctx, a, config)
	})
	a.phases = []phase{{from: time.Now(), condition: running, id: a.id}}
}

// collect does what "log collect --http" does, without a real socket.
func (in *incident) collect(ctx context.Context, _ *actor, config zyre.Config) error {
	in.isCrashed = new(atomic.Bool)
	s := crashingStore{in.store, in.isCrashed}
	markStart(ctx, s, time.Now(), config.Logger)
	shown := page.New(page.Options{Store: s})
	defer shown.Close()
	in.page = shown
	c, err := collector.Start(ctx, collector.Config{Node: config, Sink: pageSink{s, shown, new(waitingSince)}, Duplicate: shown.Duplicate})
	if err != nil {
		return err
	}
	shown.SetCollector(config.ID)
	<-ctx.Done()
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = c.Close(closing) // It fails after a kill.
	markStop(s, time.Now(), config.Logger)
	return nil
}

func (in *incident) listen(ctx context.Context, _ *actor, config zyre.Config) error {
	config.Discard = true
	config.Groups = []string{"pumps"}
	node, err := zyre.Start(ctx, config)
	if err != nil {
		return err
	}
	zrelog.Attach(node, zrelog.Options{})
	<-ctx.Done()
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	return node.Shutdown(closing)
}

// do brings the program of a into a condition.
func (in *incident) do(a *actor, c condition) {
	next := a.last()
	if a == in.actors[0] && (c == killed || c == poweredOff) {
		in.isCrashed.Store(true)
	}
	next.from = time.Now()
	switch {
	case c == running && next.condition == paused:
		if a == in.actors[0] { // The ticker of watchPauses cannot be paused.
			if err := markSleep(in.t.Context(), in.store, in.page, a.pausedAt(), time.Now()); err != nil {
				in.t.Fatal(err)
			}
		}
		a.process.SetPaused(false)
	case c == running:
		a.host.Start()
	case c == paused:
		a.process.SetPaused(true)
	case c == killed:
		a.host.Kill()
	case c == poweredOff:
		a.host.PowerOff()
	case c == stopped:
		a.host.Stop()
	}
	synctest.Wait()
	next.condition = c
	next.id = a.id
	a.phases = append(a.phases, next)
	in.t.Logf("%s: %s is %s (%.6s)", in.clock(next.from), a.name, c, a.id)
}

// pausedAt returns when the current pause began.
func (a *actor) pausedAt() (at time.Time) {
	for i := len(a.phases) - 1; a.phases[i].condition == paused; i-- {
		at = a.phases[i].from
	}
	return at
}

// partition separates side from the others, and heals any earlier partition. If isBridged, the collector reaches all nodes.
func (in *incident) partition(isBridged bool, side ...*actor) {
	in.lan.Heal()
	var names []string
	for _, a := range side {
		names = append(names, a.name)
	}
	for i, a := range in.actors {
		for _, b := range side {
			if !slices.Contains(side, a) && (i > 0 || !isBridged) {
				in.lan.Cut(a.host, b.host)
				in.lan.Cut(b.host, a.host)
			}
		}
		next := a.last()
		next.from = time.Now()
		next.isApart = len(side) > 0
		next.isCutOff = !isBridged && slices.Contains(side, a)
		a.phases = append(a.phases, next)
	}
	in.t.Logf("%s: partition of %v, bridged %v", in.clock(time.Now()), names, isBridged)
}

// strike causes or repairs one random fault.
func (in *incident) strike(rng *rand.Rand) {
	pumps := slices.Clone(in.actors[1:])
	rng.Shuffle(len(pumps), func(i, k int) { pumps[i], pumps[k] = pumps[k], pumps[i] })
	a := in.actors[rng.IntN(len(in.actors))]
	for _, other := range append(pumps, in.actors[0]) {
		if other.last().condition != running && rng.IntN(2) == 0 {
			a = other
		}
	}
	switch was := a.last(); {
	case was.isApart && rng.IntN(2) == 0:
		in.partition(false)
	case !was.isApart && rng.IntN(7) == 0:
		in.partition(rng.IntN(2) == 0, pumps[:1+rng.IntN(2)]...)
	case was.condition == running:
		in.do(a, []condition{paused, paused, paused, killed, killed, poweredOff, stopped}[rng.IntN(7)])
	case was.condition == paused && rng.IntN(5) == 0:
		in.do(a, killed)
	default:
		in.do(a, running)
	}
}

func (in *incident) clock(at time.Time) string {
	return fmt.Sprintf("%.1f s", at.Sub(in.began).Seconds())
}

// get asks the page's API.
func (in *incident) get(answer any, format string, args ...any) {
	request := httptest.NewRequestWithContext(in.t.Context(), http.MethodGet, "http://localhost/api/v1/"+fmt.Sprintf(format, args...), nil)
	response := httptest.NewRecorder()
	in.page.ServeHTTP(response, request)
	if err := json.Unmarshal(response.Body.Bytes(), answer); err != nil {
		in.t.Fatalf("%s: %v: %s", request.URL, err, response.Body)
	}
}

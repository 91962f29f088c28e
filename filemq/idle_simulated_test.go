package filemq_test

import (
	"cmp"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	idleTime  = 2 * time.Second
	idleFiles = 20 // of 10 kB each, which take a second at idleRate
	idleRate  = 200_000
)

// slowSource is a Source whose disk takes a while to open a file.
type slowSource struct {
	*memstore.Store
	delay time.Duration
}

func (s slowSource) Open(ctx context.Context, path string) (filemq.Content, error) {
	select {
	case <-time.After(s.delay):
		return s.Store.Open(ctx, path)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// An idleScene is a client that waits until the server is idle, while something goes wrong.
type idleScene struct {
	isEmpty   bool          // the server starts without files
	delay     time.Duration // of the link, in each direction
	diskDelay time.Duration
	limit     time.Duration // of the wait; 0 for none

	at         time.Duration // when the trouble begins
	outage     time.Duration
	downtime   time.Duration // of the server
	addsFile   bool          // the server publishes a file during the trouble
	isHopeless bool          // the client must fail
}

func TestIdleNeedsAnAnswer(t *testing.T) {
	const ms, forever = time.Millisecond, time.Hour
	for name, s := range map[string]idleScene{
		"healthy":                     {},
		"healthy without files":       {isEmpty: true},
		"healthy and distant":         {delay: 150 * ms},
		"slow disk":                   {diskDelay: 2 * idleTime},
		"stuck disk":                  {diskDelay: forever, isHopeless: true},
		"outage in the transfer":      {at: 500 * ms, outage: 5 * time.Second},
		"outage that disconnects":     {at: 500 * ms, outage: 24 * time.Second},
		"endless outage":              {at: 500 * ms, outage: forever, isHopeless: true},
		"outage before any file":      {isEmpty: true, at: 20 * ms, outage: 5 * time.Second, addsFile: true},
		"outage between the answers":  {at: 2 * time.Second, outage: 5 * time.Second, addsFile: true},
		"last answer never arrives":   {at: 2 * time.Second, outage: forever, isHopeless: true},
		"server restarts":             {at: 500 * ms, downtime: 5 * time.Second, addsFile: true},
		"restart before any file":     {isEmpty: true, at: 500 * ms, downtime: time.Second, addsFile: true},
		"restart of what may be C":    {isEmpty: true, at: 500 * ms, downtime: time.Second, isHopeless: true},
		"server exits":                {at: 500 * ms, downtime: forever, isHopeless: true},
		"limit after an answer":       {limit: 2 * time.Second},
		"limit in an outage":          {limit: 2 * time.Second, at: 500 * ms, outage: forever, isHopeless: true},
		"limit with an overdue reply": {limit: 5 * time.Second, at: 2 * time.Second, outage: forever, isHopeless: true},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, s.play) })
	}
}

func (s idleScene) play(t *testing.T, lan *zyretest.LAN) {
	ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
	lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: idleRate, Delay: s.delay})
	lan.SetLink(bob.Host, ann.Host, zyretest.Link{Rate: idleRate, Delay: s.delay})
	source := storeWith("file", idleFiles, 10_000).(*memstore.Store)
	if s.isEmpty {
		source = memstore.New(memstore.Options{})
	}
	serve := func() *filemq.Server {
		return check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{
			Listen: ":7000", Network: ann.Mesh.Node().Network(),
			Mounts: []filemq.Mount{{Path: "/", Source: slowSource{source, s.diskDelay}}},
		}))
	}
	server := serve()
	defer func() { server.Close(t.Context()) }()
	result := make(chan idleResult, 1)
	go func() { result <- s.fetch(t, bob.Mesh.Node().Network()) }()

	time.Sleep(s.at)
	if s.outage > 0 {
		lan.Partition(ann.Host)
	}
	if s.downtime > 0 {
		abort, cancel := context.WithCancel(t.Context())
		cancel()
		server.Close(abort)
	}
	if s.addsFile {
		source.Put("late", []byte("late"), time.Now())
	}
	time.Sleep(min(s.outage+s.downtime, time.Minute))
	lan.Heal()
	if s.downtime > 0 {
		server = serve()
	}
	s.check(t, <-result, server.Stats().Files)
}

func TestTheLimitOfAConfirmationFollowsTheRoundTrip(t *testing.T) {
	const delay, limit = 900 * time.Millisecond, 3 * time.Second
	for outage, want := range map[bool]idlewatch.Result{false: idlewatch.Complete, true: idlewatch.Unconfirmed} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
			lan.SetLink(ann.Host, bob.Host, zyretest.Link{Delay: delay})
			lan.SetLink(bob.Host, ann.Host, zyretest.Link{Delay: delay})
			mounts := []filemq.Mount{{Path: "/", Source: storeWith("file", 1, 10)}}
			server := check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{Listen: ":7000", Network: ann.Mesh.Node().Network(), Mounts: mounts}))
			defer server.Close(t.Context())
			client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://ann:7000", Network: bob.Mesh.Node().Network()}))
			defer client.Close(t.Context())
			check.NoError(t, client.Subscribe("/", memstore.New(memstore.Options{})))
			time.Sleep(time.Minute)
			if outage {
				lan.Partition(ann.Host)
			}
			began := time.Now()
			check.Equal(t, "the result", hooks.Of(client).AwaitIdle(t.Context(), 20*time.Millisecond, limit), want)
			if took := time.Since(began); took > limit+9*delay {
				t.Errorf("it took %v", took)
			}
			lan.Heal()
		})
	}
}

// idleResult is what a client has when AwaitIdle returns.
type idleResult struct {
	isConfirmed bool
	files       int
	quiet       time.Duration // since the last event, other than Disconnected
}

func (s idleScene) fetch(t *testing.T, network link.Network) (r idleResult) {
	var last atomic.Pointer[time.Time]
	client := check.Must(filemq.Connect(filemq.ClientConfig{
		Endpoint: "tcp://ann:7000", Network: network,
		Notify: func(ev filemq.Event) {
			if ev.Kind != filemq.Disconnected {
				last.Store(new(time.Now()))
			}
		},
	}))
	defer client.Close(t.Context())
	if err := client.Subscribe("/", memstore.New(memstore.Options{})); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(s.limit, time.Hour))
	defer cancel()
	r.isConfirmed = hooks.Of(client).AwaitIdle(ctx, idleTime, 0) == idlewatch.Complete
	r.quiet = time.Since(*last.Load())
	r.files = int(client.Stats().Delivered)
	return r
}

func (s idleScene) check(t *testing.T, r idleResult, published int) {
	if r.isConfirmed == s.isHopeless {
		t.Errorf("confirmed: %v, with %d of %d files", r.isConfirmed, r.files, published)
	}
	if r.isConfirmed && r.files != published {
		t.Errorf("confirmed with %d of %d files", r.files, published)
	}
	if most := idleTime + idlewatch.Patience + time.Second; r.quiet > most {
		t.Errorf("returned %v after the last event, want at most %v", r.quiet, most)
	}
	isUndisturbed := s.at == 0 && s.limit == 0 && !s.isHopeless
	if isUndisturbed && r.quiet.Round(10*time.Millisecond) != idleTime {
		t.Errorf("returned %v after the last event, want %v", r.quiet, idleTime)
	}
}

func TestASlowNotifyDoesNotMakeTheServerSeemSilent(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
		server := check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{
			Listen: ":7000", Network: ann.Mesh.Node().Network(),
			Mounts: []filemq.Mount{{Path: "/", Source: storeWith("file", idleFiles, 10)}},
		}))
		defer server.Close(t.Context())
		var delivered atomic.Int32
		notify := func(ev filemq.Event) {
			if ev.Kind == filemq.Disconnected {
				t.Errorf("the client has disconnected: %s", ev.Reason)
			}
			if ev.Kind == filemq.Delivered && delivered.Add(1) == 1 {
				time.Sleep(50 * time.Second)
			}
		}
		client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://10.0.0.1:7000", Network: bob.Mesh.Node().Network(), Notify: notify}))
		defer client.Close(t.Context())
		check.NoError(t, client.Subscribe("/", memstore.New(memstore.Options{})))
		time.Sleep(2 * time.Minute)
		check.Equal(t, "delivered files", delivered.Load(), idleFiles)
	})
}

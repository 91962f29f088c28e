//go:build long

package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Each server allows rollingDeadline for Shutdown. It needs ampleDeadline if its endpoints get calls until
// they close, or if an open response uses up all the time.
const (
	rollingDeadline = 4 * time.Second
	ampleDeadline   = 12 * time.Second
)

// Except for the slow calls, a handler takes up to longestCall, and may then make a call that takes nestedCall.
const (
	longestCall = 2 * time.Second
	nestedCall  = time.Second / 2
)

// rolling is a rolling restart of the servers of a random application.
type rolling struct {
	t            *testing.T
	parts        []appPart
	hasSlowCalls bool // some idempotent calls exceed rollingDeadline, and must move as they would after a crash
	caller       *service.Mesh
	box          *letters.Box // the caller's; nil if the application has none
	voters       []zyre.ID
	ready        chan bool // a server has started
	isOver       atomic.Bool

	runs    sync.Map // the latest *appRun of each server, by ID
	begun   sync.Map // the *appRun that has begun each request last, by its ID; also the keys of letters
	written sync.Map // the keys of the writes that were acknowledged
	arrived sync.Map // the keys in the letters and publications that were received
	maps    sync.Map // the newest replica of each map, by name
	term    atomic.Pointer[lease.Term]
}

func TestRollingRestart(t *testing.T) {
	simulateSeeds(t, "rolling", 4, func(t *testing.T, lan *zyretest.LAN, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 0))
		r := &rolling{t: t, hasSlowCalls: seed%3 == 0, ready: make(chan bool)}
		r.parts = randomApp(rng, !r.hasSlowCalls)
		t.Log(r.parts)
		caller := lan.Host("caller", r.runCaller)
		r.addVoters(lan)
		if seed%2 == 0 {
			r.addStandby(lan)
		}
		link := zyretest.Link{Delay: time.Duration(rng.IntN(20)) * time.Millisecond, Jitter: 5 * time.Millisecond}
		var servers []*zyretest.Host
		for i := range 2 + rng.IntN(2) {
			name := fmt.Sprint("server", i)
			server := lan.Host(name, func(ctx context.Context, dir string) error { return r.runApp(ctx, dir, name) })
			for _, other := range append([]*zyretest.Host{caller}, servers...) {
				lan.SetLink(server, other, link)
				lan.SetLink(other, server, link)
			}
			servers = append(servers, server)
			<-r.ready
		}
		r.showLongestCalls()
		var load sync.WaitGroup
		load.Go(func() { r.load(rand.New(rand.NewPCG(seed, 1))) })
		for i, server := range servers {
			resume := r.pauseReaders(rng)
			closeDashboard := r.openDashboard(fmt.Sprint("server", i))
			time.Sleep(time.Duration(2000+rng.IntN(2000)) * time.Millisecond)
			server.Stop()
			resume()
			closeDashboard()
			server.Start()
			<-r.ready
		}
		r.isOver.Store(true)
		load.Wait()
		for key := range r.written.Range {
			zyretest.Wait(t, func() bool { return r.isKept(key.(string)) }, "the write %s is lost", key)
		}
		if r.voters != nil {
			zyretest.Wait(t, func() bool { return r.term.Load().Context().Err() == nil }, "nobody holds the lease")
		}
	})
}

func (r *rolling) partsOf(kind string) []appPart {
	return slices.DeleteFunc(slices.Clone(r.parts), func(p appPart) bool { return p.kind != kind })
}

func (r *rolling) addVoters(lan *zyretest.LAN) {
	for _, p := range r.partsOf("lease") {
		for i := range 3 {
			voter := meshtest.AddHost(lan, fmt.Sprint("voter", i))
			check.Must(lease.Vote(voter.Mesh, p.name, filepath.Join(voter.Dir, "lease")))
			r.voters = append(r.voters, voter.ID())
		}
	}
}

// runCaller is the program of the node that stays. It receives the servers' letters and publications.
func (r *rolling) runCaller(ctx context.Context, dir string) error {
	path := filepath.Join(dir, "letters.db")
	node := check.Must(zyre.Start(ctx, zyre.Config{ID: check.Must(letters.NodeID(path)), Discard: true}))
	defer node.Shutdown(ctx)
	r.caller = check.Must(service.Of(node))
	check.Must(r.caller.Serve("callback", r.callBack))
	if len(r.partsOf("box")) > 0 {
		r.box = check.Must(letters.Open(r.caller, path, letters.Options{}))
		check.NoError(r.t, r.box.Receive("audit", r.receiveLetter))
	}
	for p, err := range check.Must(node.Subscribe("events")).Messages(ctx) {
		if err != nil {
			return err
		}
		r.arrived.Store(string(p.Payload), true)
	}
	return nil
}

func (r *rolling) receiveLetter(_ context.Context, d *letters.Delivery) ([]byte, error) {
	r.arrived.Store(string(d.Body), true)
	return nil, nil
}

// receiveOrder is the servers' handler for letters.
func (r *rolling) receiveOrder(ctx context.Context, d *letters.Delivery) ([]byte, error) {
	if _, again := r.begun.Swap(d.Key, nil); again {
		r.t.Errorf("letter %s ran twice", d.Body)
	}
	if err := clock.Sleep(ctx, longestCall/2); err != nil {
		return nil, err
	}
	return r.receiveLetter(ctx, d)
}

// openDashboard requests a response that never ends, if the application has an HTTP server.
func (r *rolling) openDashboard(server string) (closeIt func()) {
	if len(r.partsOf("http")) == 0 {
		return func() {}
	}
	browser := &http.Client{Transport: &http.Transport{DialContext: r.caller.Node().Dial}}
	response := check.Must(browser.Get("http://" + server))
	return func() { response.Body.Close() }
}

func (r *rolling) isKept(key string) bool {
	part, _, _ := strings.Cut(key, "/")
	_, isKept := r.arrived.Load(key)
	if sm, isMap := r.maps.Load(part); isMap {
		_, isKept = sm.(*shared.Map).Get(key)
	}
	return isKept
}

// pauseReaders chooses some maps, and starts to read or follow each of their replicas. The readers then pause, like
// a command whose output is not read. They exit when the result is called.
func (r *rolling) pauseReaders(rng *rand.Rand) (resume func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	var readers sync.WaitGroup
	for _, p := range r.partsOf("map") {
		if rng.IntN(2) == 0 {
			continue
		}
		newest, _ := r.maps.Load(p.name)
		for i := range 100 { // more than a caller's flow control window holds
			check.NoError(r.t, newest.(*shared.Map).Set(ctx, fmt.Sprint("filler/", i), make([]byte, 16000)))
		}
		time.Sleep(time.Second)
		for _, server := range r.caller.Node().PeersByGroup(naming.MapGroup + p.name) {
			follow := service.Line("follow", fmt.Sprint(rng.IntN(2)))
			readers.Go(func() {
				for _, err := range r.caller.Stream(ctx, naming.MapService+p.name+".read", nil, service.To(server.ID), follow) {
					check.NoError(r.t, err)
					<-ctx.Done()
					return
				}
			})
		}
	}
	return func() {
		cancel()
		readers.Wait()
	}
}

// load makes calls and posts letters until the restarts are over.
func (r *rolling) load(rng *rand.Rand) {
	var calls sync.WaitGroup
	defer calls.Wait()
	endpoints := r.partsOf("endpoint")
	singles := r.partsOf("single")
	for i := 0; !r.isOver.Load(); i++ {
		time.Sleep(time.Duration(1+rng.IntN(100)) * time.Millisecond)
		p := endpoints[rng.IntN(len(endpoints))]
		req := appRequest{ID: fmt.Sprint(i), Takes: time.Duration(rng.Int64N(int64(longestCall)))}
		req.Callback = []string{"", "", "same", "any"}[rng.IntN(4)]
		own := rand.New(rand.NewPCG(rng.Uint64(), 0))
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			switch kind := own.IntN(8); {
			case kind == 7 && len(singles) > 0:
				r.callAny(ctx, singles[0], req, own)
			case kind == 0:
				req.Takes /= 2 // A stopping node can be expected to finish only a call of average length.
				r.callAll(ctx, p.name, req)
			case kind == 1:
				req.Takes /= 2
				r.callOne(ctx, p.name, req, i+1)
			case kind <= 3:
				r.callWithKey(ctx, p.name, req, own)
			default:
				r.callAny(ctx, p, req, own)
			}
		})
		if r.box != nil && i%10 == 0 {
			check.Must(r.box.Post(r.t.Context(), letters.Letter{Service: "orders", Lane: fmt.Sprint(i / 10 % 4), Body: []byte(req.ID)}))
			r.written.Store(req.ID, true)
		}
	}
}

// callAny makes a call that may go to any instance, and must succeed.
func (r *rolling) callAny(ctx context.Context, p appPart, req appRequest, rng *rand.Rand) {
	req.Idempotent = rng.IntN(2) == 0
	if rng.IntN(3) == 0 && len(p.callees) > 0 {
		req.Callee = p.callees[rng.IntN(len(p.callees))]
		req.IsLocal = rng.IntN(2) == 0
	}
	if r.hasSlowCalls && req.Idempotent {
		req.Takes *= 4
	}
	if err := req.call(ctx, r.caller, p.name, rng.IntN(2) == 0); err != nil {
		r.t.Errorf("%+v: %v", req, err)
	}
}

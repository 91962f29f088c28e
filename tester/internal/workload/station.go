// Package workload implements the application that the slow-link scenarios run. A Station contains
// a node and its layers, and executes one step of a scenario at a time.
package workload

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/zyre"
)

// Request is the request to a process of package actor that carries a step.
const Request = "workload"

// Interface is the network interface of a station's host.
const Interface = "eth0"

// A Step is something that a station does. Most steps have a number, n.
type Step string

// The steps. Messages and calls go to the station that has started as the server.
const (
	Server   Step = "server"   // start, with services, a voter and a TCP server
	Client   Step = "client"   // start
	Meet     Step = "meet"     // wait for n peers
	Leave    Step = "leave"    // close the node
	Events   Step = "events"   // return Exits and Evasive
	Whisper  Step = "whisper"  // whisper n bytes
	Flood    Step = "flood"    // whisper n bytes in small messages
	Receive  Step = "receive"  // wait until whispers with n bytes have arrived
	Sense    Step = "sense"    // shout n readings, 250 kB per second
	Watch    Step = "watch"    // wait for reading n, and return the Median age of the newest
	Hold     Step = "hold"     // get the lease
	Keep     Step = "keep"     // fail if the lease ends within n seconds, or has ended
	Call     Step = "call"     // call with n bytes, and return the Median latency of concurrent small calls
	Stream   Step = "stream"   // get an answer of n bytes as a stream
	TCP      Step = "tcp"      // get n bytes over plain TCP
	SetValue Step = "set"      // write n bytes to a map
	GetValue Step = "get"      // open that map, and expect the n bytes
	Inbox    Step = "inbox"    // accept files
	Publish  Step = "publish"  // publish a file of n bytes
	HaveFile Step = "havefile" // wait for that file
)

// Result contains the measurements of a step.
type Result struct {
	Took    time.Duration
	Median  time.Duration
	Exits   []string // the reasons of the first maxExits EXIT events
	Evasive int      // number of EVASIVE events
}

const (
	maxExits     = 16
	pollInterval = 10 * time.Millisecond
	closeTimeout = 3 * time.Second
)

// A Station is the application of one host. The zero value is ready for the step Server or
// Client.
type Station struct {
	stepMu  sync.Mutex // held during a step; guards the fields up to work
	node    *zyre.Node
	mesh    *service.Mesh
	server  zyre.Peer
	dir     string
	term    context.Context // ends with the lease
	closers []func(context.Context) error
	work    sync.WaitGroup

	received atomic.Int64 // bytes of whispers
	files    atomic.Int64 // bytes of complete files
	newest   atomic.Pointer[reading]

	eventsMu sync.Mutex
	events   Result // guarded by eventsMu
}

// Do carries out a step.
func (s *Station) Do(ctx context.Context, step Step, n int) (r Result, err error) {
	s.stepMu.Lock()
	defer s.stepMu.Unlock()
	starts := step == Server || step == Client
	if starts != (s.mesh == nil) {
		return r, errors.New("a station must be started exactly once, before any other step")
	}
	began := time.Now()
	switch step {
	case Server, Client:
		err = s.start(ctx, step)
	case Meet:
		err = s.meet(ctx, n)
	case Leave:
		err = s.node.Close(ctx)
	case Events:
		s.eventsMu.Lock()
		r = s.events
		s.eventsMu.Unlock()
	case Whisper:
		err = s.node.Whisper(ctx, s.server.ID, make([]byte, n))
	case Flood:
		err = s.flood(ctx, n)
	case Receive:
		err = awaitBytes(ctx, &s.received, n)
	case Sense:
		err = s.sense(ctx, n)
	case Watch:
		r.Median, err = s.watch(ctx, n)
	case Hold:
		err = s.hold(ctx)
	case Keep:
		err = s.keep(ctx, time.Duration(n)*time.Second)
	case Call:
		r.Median, err = s.call(ctx, n)
	case Stream:
		err = s.stream(ctx, n)
	case TCP:
		err = s.download(ctx, n)
	case SetValue, GetValue:
		err = s.useMap(ctx, step, n)
	case Inbox:
		err = s.acceptFiles()
	case Publish:
		err = s.publish(n)
	case HaveFile:
		err = awaitBytes(ctx, &s.files, n)
	default:
		err = fmt.Errorf("unknown step %q", step)
	}
	r.Took = time.Since(began)
	return r, err
}

// EncryptVariable is the environment variable that makes stations encrypt, if it is not empty.
const EncryptVariable = "ZYRE_TEST_ENCRYPT"

func (s *Station) start(ctx context.Context, role Step) (err error) {
	s.dir, err = tempdir.Make("", "zyre-workload-")
	if err != nil {
		return err
	}
	cfg := zyre.Config{Name: string(role), Groups: []string{string(role)}}
	if os.Getenv(EncryptVariable) != "" {
		cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
	}
	s.node, err = zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, s.node.Close)
	s.work.Go(s.readEvents)
	s.mesh, err = service.Attach(s.node, service.Options{})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, s.mesh.Close)
	if role == Client {
		return nil
	}
	return errors.Join(s.serveCalls(), s.vote(), s.serveTCP())
}

func (s *Station) meet(ctx context.Context, peers int) error {
	if err := s.node.WaitFor(ctx, func() bool { return len(s.node.Peers()) >= peers }); err != nil {
		return fmt.Errorf("connected to %d of %d peers: %w", len(s.node.Peers()), peers, err)
	}
	if found := s.node.PeersByName(string(Server)); len(found) > 0 {
		s.server = found[0]
	}
	return nil
}

// Close closes the node and its layers, and removes their files.
func (s *Station) Close() error {
	s.stepMu.Lock()
	defer s.stepMu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	for _, end := range slices.Backward(s.closers) {
		_ = end(ctx) // the scenario is over, and its peers are leaving too
	}
	s.closers = nil
	s.work.Wait()
	return tempdir.Remove(s.dir)
}

func awaitBytes(ctx context.Context, count *atomic.Int64, want int) error {
	_ = poll.Until(ctx, pollInterval, func() bool { return count.Load() >= int64(want) }) // the count is more informative
	return checkSize(count.Load(), want)
}

func checkSize(got int64, want int) error {
	if got != int64(want) {
		return fmt.Errorf("%d of %d bytes arrived", got, want)
	}
	return nil
}

func median(times []time.Duration) (time.Duration, error) {
	if len(times) == 0 {
		return 0, errors.New("nothing was measured")
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

package rollout

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// simulate runs a test in virtual time, in parallel with the others.
func simulate(t *testing.T, test func(t *testing.T, lan *zyretest.LAN)) {
	t.Parallel()
	zyretest.Simulate(t, 1, test)
}

// host is a simulated machine with a node and its services.
type host struct {
	*zyretest.Host
	mesh  *service.Mesh
	dir   string
	order string // NumbersGroup, OrdersGroup or empty
}

// start runs main on a new host, and returns when its node has discovered the others.
func (h *host) start(lan *zyretest.LAN, cfg zyre.Config, role string, main func(context.Context) error) {
	cfg.Discard = true
	if role != "" {
		cfg.Headers = map[string]string{Header: role}
		if h.order != "" {
			cfg.Groups = append(slices.Clip(cfg.Groups), h.order)
		}
	}
	// Nodes may share a name, but hosts may not. No two of them start at the same virtual time.
	h.Host = lan.Host(cfg.Name+time.Now().Format("-0405"), func(ctx context.Context, dir string) error {
		node, err := zyre.Start(context.WithoutCancel(ctx), cfg)
		if err != nil {
			return err
		}
		defer node.Close(context.Background())
		mesh, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		defer mesh.Close(context.Background())
		h.mesh = mesh
		h.dir = dir
		return main(ctx)
	})
	time.Sleep(2 * time.Second)
}

// serve starts a host that provides a single service.
func serve(lan *zyretest.LAN, name, role, serviceName string, handler service.Handler) *host {
	h := new(host)
	h.start(lan, zyre.Config{Name: name}, role, func(ctx context.Context) error {
		_, err := h.mesh.Serve(serviceName, handler)
		<-ctx.Done()
		return err
	})
	return h
}

// device is a host with a Receiver. Set the first group of fields before calling start.
type device struct {
	cfg     zyre.Config
	options content.Options
	how     Receiving
	command func(context.Context, *execute.Command) error // nil for none
	prepare func(dir string) error                        // called before each start; may be nil
	flush   func() error                                  // replaces the flush of the journal; may be nil
	count   int                                           // outcomes after which Run returns; 0 for no limit

	ignoresInput bool // leaves stdin to the command

	host
	receiver *Receiver

	mu       sync.Mutex
	inputs   []string  // guarded by mu; what each command read from stdin
	env      []string  // guarded by mu; of the last command
	outcomes []Outcome // guarded by mu
	logged   strings.Builder
}

func succeed(context.Context, *execute.Command) error { return nil }

func (d *device) start(lan *zyretest.LAN) *device {
	d.cfg.Name = cmp.Or(d.cfg.Name, "lamp")
	role := Stores
	if d.command != nil {
		role = Runs
	}
	d.order = OrdersGroup
	d.host.start(lan, d.cfg, role, d.main)
	return d
}

func (d *device) main(ctx context.Context) error {
	if d.prepare != nil {
		if err := d.prepare(d.dir); err != nil {
			return err
		}
	}
	events := make(chan content.Event, 4096)
	opt := d.options
	opt.Inbox = d.dir
	Prepare(&opt)
	opt.Notify = func(ev content.Event) { events <- ev }
	c, err := content.Attach(d.mesh.Node(), opt)
	if err != nil {
		return err
	}
	defer c.Close(context.Background())
	var command *Command
	if d.command != nil {
		command = &Command{Args: []string{"install"}, Inbox: d.dir, Stdout: io.Discard, Stderr: io.Discard}
	}
	r, err := NewReceiver(d.mesh, c, command, slog.New(slog.NewTextHandler(&d.logged, nil)), d.how)
	if err != nil {
		return err
	}
	d.receiver = r
	r.execute = d.execute
	if d.flush != nil {
		r.flush = d.flush
	}
	go r.Run(ctx, func(o Outcome) bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.outcomes = append(d.outcomes, o)
		return len(d.outcomes) != d.count
	})
	for {
		select {
		case ev := <-events:
			r.Note(&ev)
		case <-ctx.Done():
			return r.Close(context.Background())
		}
	}
}

func (d *device) execute(ctx context.Context, c *execute.Command) error {
	if d.ignoresInput {
		return d.command(ctx, c)
	}
	input, err := io.ReadAll(c.Stdin)
	d.mu.Lock()
	d.inputs = append(d.inputs, strings.TrimSpace(string(input)))
	d.env = c.Env
	d.mu.Unlock()
	return errors.Join(err, d.command(ctx, c))
}

// expectRuns checks the contents of the files that the command has run for, in order.
func (d *device) expectRuns(t *testing.T, want string) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if got := strings.Join(d.inputs, " "); got != want {
		t.Errorf("the command ran for %q, want %q", got, want)
	}
}

func (d *device) journal(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(d.dir, JournalName))
	check.NoError(t, err)
	return string(text)
}

// publisher is a host with a Tracker. The test's goroutine calls the methods of the tracker.
type publisher struct {
	host
	content *content.Content
	tracker *Tracker
	numbers *Publisher
	how     Publishing        // for the next start
	quiet   time.Duration     // likewise
	sources map[string]string // the path of each name in a standing offer
	events  chan content.Event
	news    []Report
}

func startPublisher(lan *zyretest.LAN, cfg zyre.Config, plan Plan) *publisher {
	p := &publisher{events: make(chan content.Event, 4096)}
	p.order = NumbersGroup
	p.how = Publishing{Stay: plan.Stay, Role: plan.Role}
	if plan.Stay {
		p.how.SourceOf = func(name string) (string, bool) { return p.sources[name], false }
		p.sources = map[string]string{"fw": "/fw"}
	}
	role := AsksCommands
	if len(plan.Expect) > 0 {
		role = AsksAll
	}
	cfg.Name = cmp.Or(cfg.Name, "gw")
	p.start(lan, cfg, role, func(ctx context.Context) (err error) {
		if p.tracker, err = NewTracker(ctx, p.mesh, plan); err != nil {
			return err
		}
		opt := content.Options{Quiet: cmp.Or(p.quiet, -1), Notify: func(ev content.Event) {
			if ev.Kind == content.Sent || ev.Kind == content.Failed {
				p.events <- ev
			}
		}}
		p.tracker.Watch(&opt)
		if p.content, err = content.Attach(p.mesh.Node(), opt); err != nil {
			return err
		}
		defer p.content.Close(context.Background())
		p.how.Dir = filepath.Join(p.dir, "config")
		if p.numbers, err = NewPublisher(p.mesh, p.content, p.how); err != nil {
			return err
		}
		defer p.numbers.Close()
		p.tracker.Start(ctx, p.numbers)
		defer p.tracker.Stop()
		<-ctx.Done()
		return nil
	})
	return p
}

// publish publishes a file that contains one line.
func (p *publisher) publish(t *testing.T, name, line string) {
	t.Helper()
	check.NoError(t, p.content.PublishReader(strings.NewReader(line+"\n"), name))
}

const lookInterval = 100 * time.Millisecond

// run drives the tracker for a while, as the command "publish" does.
func (p *publisher) run(d time.Duration) {
	for range d / lookInterval {
		time.Sleep(lookInterval)
		for len(p.events) > 0 {
			p.tracker.Note(new(<-p.events))
		}
		p.news = append(p.news, p.tracker.Look(time.Now(), new(p.content.Stats()))...)
	}
}

// finish drives the tracker until it stops waiting, and returns how long that took.
func (p *publisher) finish(t *testing.T) time.Duration {
	t.Helper()
	start := time.Now()
	for p.run(lookInterval); !p.tracker.IsReady() || p.tracker.Waiting(time.Now()) != nil; p.run(lookInterval) {
		if time.Since(start) > 10*time.Minute {
			t.Fatalf("still waiting for %v", p.tracker.Waiting(time.Now()))
		}
	}
	return time.Since(start)
}

// expectVerdicts finishes the roll-out, and compares the verdicts.
func (p *publisher) expectVerdicts(t *testing.T, want ...string) {
	t.Helper()
	p.finish(t)
	expectReports(t, p.tracker.Verdicts(), want...)
}

// expectReports compares reports in the form "TYPE DEVICE WHY", in any order.
func expectReports(t *testing.T, reports []Report, want ...string) {
	t.Helper()
	var got []string
	for _, r := range reports {
		got = append(got, strings.TrimSpace(r.Type+" "+r.Device+" "+r.Why()))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

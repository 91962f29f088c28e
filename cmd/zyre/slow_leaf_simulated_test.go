package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A leafTask is something that a leaf does with its gateway. The fields of sendingCommand describe both.
type leafTask struct {
	sendingCommand
	// isResident means that the leaf is already running before an event. It then repeats stdin every second.
	isResident bool
	// offer is a second command of the gateway, which begins with the event. The proof then appears at the leaf.
	offer string
}

// leafTasks returns a task for each short command, except doctor, which opens real sockets, and those of a
// device's program.
func leafTasks() map[string]leafTask {
	program := func(method, params, peer, proof string) leafTask {
		return leafTask{command: "pipe --box DIR/box.db", stdin: request(method, params), peer: peer, proof: proof, isResident: true}
	}
	tasks := map[string]leafTask{
		"program message": program("publish", `"topic":"news","text":"hello"`, "sub news", "hello"),
		"program call":    program("call", `"service":"echo","text":"hello"`, "echo", "hello from NAME"),
		"program map":     program("map.set", `"map":"m","key":"k","text":"hello"`, "map watch m", "hello"),
		"program letter":  program("post", `"service":"history","text":"hello"`, "inbox --service history --box DIR/box.db", "hello"),
		"program file":    {sendingCommand: sendingCommand{command: "receive DIR", peer: "listen", proof: "hello"}, isResident: true, offer: "publish hello --stay"},
		"pipe map.get":    {sendingCommand: sendingCommand{command: "pipe", stdin: request("map.get", `"map":"m","key":"k"`), peer: "pipe", proof: `"text":"NAME"`}},
		"map ls":          {sendingCommand: sendingCommand{command: "map ls m", peer: "map keep m"}},
		"ping":            {sendingCommand: sendingCommand{command: "ping --for 3s", peer: "ping", proof: "NAME"}},
	}
	for name, c := range sendingCommands {
		tasks[name] = leafTask{sendingCommand: c}
	}
	return tasks
}

// The events after which a task begins.
const (
	leafStart      = "start"
	gatewayReboot  = "gateway reboot"
	gatewayAddress = "gateway address"
	leafAddress    = "leaf address"
)

// A leafScene runs a task in a mesh that has been idle.
type leafScene struct {
	leafTask
	event string
	flags string // of all nodes
	// losesRequests means that the gateway gets no requests for beacons, and that a bystander does.
	losesRequests bool
	loss          float64 // of broadcasts, from the event on
	seed          uint64

	roster            *meshtest.Roster
	atLeaf, atGateway *clitest.Output
	happened          chan struct{}
	exited            chan int

	mu        sync.Mutex
	processes map[string]*memnet.Process // by host
}

const (
	// leafTimeout is how long a task may take before it counts as not delivered.
	leafTimeout = 2 * time.Minute
	// requestTime is how long a new leaf requests beacons if it has a peer.
	requestTime = 7 * time.Second
)

// play returns how long after the event the task was complete, or leafTimeout.
func (s *leafScene) play(t *testing.T) (took time.Duration) {
	prepareForCommands(t)
	if s.hasRoster {
		s.roster = meshtest.NewRoster(t, "", "ann", "bob")
	}
	s.atLeaf, s.atGateway = clitest.NewOutput(), clitest.NewOutput()
	s.processes = map[string]*memnet.Process{}
	zyretest.Simulate(t, s.seed, func(t *testing.T, lan *zyretest.LAN) {
		s.happened, s.exited = make(chan struct{}), make(chan int, 1)
		gateway := lan.Host("bob", s.runGateway)
		leaf := lan.Host(meshtest.Owner, s.runLeaf)
		if s.losesRequests {
			meshtest.AddHostWith(lan, "ann", zyre.Config{Discard: true})
		}
		time.Sleep(70*time.Second + time.Duration(s.seed)*7300*time.Millisecond)
		s.process("bob").Host().Net().SetLoss(memnet.Loss{Datagrams: s.loss})
		switch s.event {
		case gatewayReboot:
			gateway.PowerOff()
			time.Sleep(10 * time.Second)
			gateway.Start()
		case gatewayAddress:
			s.process("bob").Renumber()
		case leafAddress:
			s.process(meshtest.Owner).Renumber()
		}
		if s.losesRequests {
			lan.Cut(leaf, gateway)
			defer time.AfterFunc(requestTime, lan.Heal).Stop()
		}
		close(s.happened)
		for began := time.Now(); took < leafTimeout && !s.isComplete(); took = time.Since(began) {
			time.Sleep(100 * time.Millisecond)
		}
	})
	return took
}

func (s *leafScene) isComplete() bool {
	output := s.atGateway
	if s.offer != "" || strings.Contains(s.proof, "NAME") {
		output = s.atLeaf
	}
	isProven := strings.Contains(output.String(), strings.ReplaceAll(s.proof, "NAME", "bob"))
	return isProven && (s.isResident || len(s.exited) > 0)
}

func (s *leafScene) process(host string) *memnet.Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.processes[host]
}

func (s *leafScene) boot(host, dir string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := virtual.Owner(dir).(*virtual.Process)
	p.Wrapper = memnet.Roaming{Network: p}
	s.processes[host] = p.Network.(*memnet.Process)
}

func (s *leafScene) run(ctx context.Context, line, host, dir string, stdin io.Reader, out io.Writer) int {
	args := strings.Fields(strings.NewReplacer("NAME", "bob", "DIR", dir).Replace(line + " " + s.flags))
	if s.roster != nil {
		args = append(args, "--roster", s.roster.Dir(host))
	}
	return clitest.Run(ctx, args, stdin, out, io.Discard)
}

func (s *leafScene) runGateway(ctx context.Context, dir string) error {
	s.boot("bob", dir)
	var offers sync.WaitGroup
	defer offers.Wait()
	offers.Go(func() {
		if s.offer != "" && s.awaitEvent(ctx) {
			s.run(ctx, s.offer, "bob", dir, nil, io.Discard)
		}
	})
	if s.peer == "echo" {
		return serveEchoWith(ctx, s.config("bob"))
	}
	idle, _ := io.Pipe()
	defer idle.Close()
	stdin := io.MultiReader(strings.NewReader(request("map.set", `"map":"m","key":"k","text":"bob"`)), idle) // for pipe
	s.run(ctx, s.peer+" --name bob", "bob", dir, stdin, s.atGateway)
	return nil
}

func (s *leafScene) config(name string) zyre.Config {
	cfg := zyre.Config{Name: name, Discard: true, LowPower: strings.Contains(s.flags, "--low-power")}
	if strings.Contains(s.flags, slowFlag) {
		cfg.Interval = 30 * time.Second
	}
	return cfg
}

func (s *leafScene) awaitEvent(ctx context.Context) bool {
	select {
	case <-s.happened:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s *leafScene) runLeaf(ctx context.Context, dir string) error {
	s.boot(meshtest.Owner, dir)
	if !s.isResident || s.event == leafStart {
		s.awaitEvent(ctx)
	}
	text := strings.ReplaceAll(s.stdin, "NAME", "bob")
	var stdin io.Reader = strings.NewReader(text)
	if s.isResident {
		r, w := io.Pipe()
		defer r.Close()
		stdin = r
		go func() {
			defer w.Close()
			for s.awaitEvent(ctx) && ctx.Err() == nil {
				_, _ = io.WriteString(w, text) // It fails only once the program has exited.
				_ = clock.Sleep(ctx, time.Second)
			}
		}()
	}
	if code := s.run(ctx, s.command+" --leaf", meshtest.Owner, dir, stdin, s.atLeaf); code == cli.ExitOK {
		s.exited <- code
	}
	<-ctx.Done()
	return nil
}

const slowFlag = "--interval 30s"

// compareIntervals plays a scene with the default interval and with slow beacons.
func compareIntervals(t *testing.T, task leafTask, event, flags string, loss float64, seed uint64) (usual, slow time.Duration) {
	usual = (&leafScene{leafTask: task, event: event, flags: flags, loss: loss, seed: seed}).play(t)
	slow = (&leafScene{leafTask: task, event: event, flags: flags + " " + slowFlag, loss: loss, seed: seed}).play(t)
	t.Logf("%q, loss %.1f, seed %d: %v, and %v with slow beacons", flags, loss, seed, usual, slow)
	return usual, slow
}

func TestSlowBeaconsCostALeafNothing(t *testing.T) {
	long.Only(t)
	const allowance, lossySeeds = 3 * time.Second, 3
	writeHello(t)
	for name, task := range leafTasks() {
		for _, event := range []string{leafStart, gatewayReboot, gatewayAddress, leafAddress} {
			if event == leafAddress && !task.isResident {
				continue // A command that starts afterwards cannot tell it from a start.
			}
			t.Run(fmt.Sprint(name, "/", event), func(t *testing.T) {
				for _, flags := range []string{"", "--low-power"} {
					if usual, slow := compareIntervals(t, task, event, flags, 0, 1); usual >= leafTimeout || slow > usual+allowance {
						t.Errorf("%q: took %v, and %v with slow beacons", flags, usual, slow)
					}
				}
				for seed := range uint64(lossySeeds) {
					if usual, slow := compareIntervals(t, task, event, "--low-power", 0.2, seed); usual < leafTimeout && slow >= leafTimeout {
						t.Errorf("seed %d: with loss, only slow beacons deliver nothing", seed)
					}
				}
			})
		}
	}
}

// If the requests of a leaf do not reach a gateway, the leaf must wait for that gateway's next beacon.
func TestALeafWaitsForARecipientThatDoesNotAnswerRequests(t *testing.T) {
	writeHello(t)
	tasks := leafTasks()
	for _, name := range []string{"pub", "shout", "whisper", "call", "call --all", "map set", "post", "log write", "publish", "pipe call", "pipe whisper", "pipe map.get"} {
		t.Run(name, func(t *testing.T) {
			if name != "pipe whisper" {
				long.Only(t)
			}
			s := leafScene{leafTask: tasks[name], flags: slowFlag, losesRequests: true}
			if took := s.play(t); took < requestTime || took > 32*time.Second {
				t.Errorf("took %v, want the time until the gateway's next beacon", took)
			}
		})
	}
}

// A program's next requests must not wait behind a message that nobody wants.
func TestAProgramOnALeafDoesNotWaitForSubscribers(t *testing.T) {
	unwanted := request("shout", `"group":"G","text":"x"`) + strings.Repeat(request("publish", `"topic":"other","text":"x"`), 10)
	c := sendingCommand{command: "pipe", stdin: unwanted + request("publish", `"topic":"news","text":"hello"`), peer: "sub news", proof: "hello"}
	s := leafScene{sendingCommand: c, flags: slowFlag}
	if took := s.play(t); took > 4*time.Second {
		t.Errorf("took %v", took)
	}
}

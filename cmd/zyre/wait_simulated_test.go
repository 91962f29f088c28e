package main

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A sendingCommand is a command that sends or asks, and the command that its peers ann and bob run. DIR stands for
// a host's directory, HOST for its name, and NAME for the recipient.
type sendingCommand struct {
	command, stdin, peer string
	// proof appears in the output of a peer that was reached. If it contains NAME, it appears in the output of
	// the command instead.
	proof     string
	healthy   time.Duration // how long the command may take on a healthy network
	needsOne  bool          // any one peer is enough
	hasRoster bool
}

func (c sendingCommand) namesRecipient() bool { return strings.Contains(c.command+c.stdin, "NAME") }

const (
	quick   = 100 * time.Millisecond
	settled = 500 * time.Millisecond
	// listing is for commands that first listen for their default --wait.
	listing = 2*time.Second + quick
)

func request(method, params string) string {
	return `{"jsonrpc":"2.0","id":1,"method":"` + method + `","params":{` + params + "}}\n"
}

var sendingCommands = map[string]sendingCommand{
	"shout":      {command: "shout G hello", peer: "listen --group G", proof: "hello", healthy: settled},
	"pub":        {command: "pub news hello", peer: "sub news", proof: "hello", healthy: settled},
	"call --all": {command: "call echo hello --all", peer: "echo", proof: "NAME", healthy: settled},
	"publish":    {command: "publish hello", peer: "receive DIR", proof: "hello", healthy: settled},
	"log write":  {command: "log write hello --require-store=false", peer: "log tail", proof: "hello", healthy: quick},
	"chat":       {command: "chat --group G", stdin: "hello\n", peer: "listen --group G", proof: "hello", healthy: settled},
	"peers":      {command: "peers", peer: "listen", proof: "NAME", healthy: listing},
	"services":   {command: "services", peer: "echo", proof: "NAME", healthy: listing},
	"inventory":  {command: "inventory", peer: "receive DIR", proof: "NAME", healthy: listing},
	"roster":     {command: "roster roles ann lamp --wait 3s", peer: "listen", proof: "NAME", healthy: settled, hasRoster: true},
	"pipe shout": {command: "pipe", stdin: request("shout", `"group":"G","text":"hello"`), peer: "listen --group G", proof: "hello", healthy: settled},
	"pipe pub":   {command: "pipe", stdin: request("publish", `"topic":"news","text":"hello"`), peer: "sub news", proof: "hello", healthy: settled},
	"pipe log":   {command: "pipe", stdin: request("log", `"text":"hello"`), peer: "log tail", proof: "hello", healthy: quick},

	"whisper":          {command: "whisper NAME hello", peer: "listen", proof: "hello", healthy: settled},
	"whisper member":   {command: "whisper NAME hello", peer: "listen", proof: "hello", healthy: settled, hasRoster: true},
	"call --to":        {command: "call echo hello --to NAME", peer: "echo", proof: "hello from NAME", healthy: settled},
	"post":             {command: "post NAME hello --box DIR/box.db", peer: "inbox --box DIR/box.db", proof: "hello", healthy: settled},
	"publish --to":     {command: "publish hello --to NAME --wait 3s", peer: "receive DIR", proof: "hello", healthy: settled},
	"publish --expect": {command: "publish hello --expect NAME --wait 3s", peer: "receive DIR", proof: "hello", healthy: settled},
	"pipe whisper":     {command: "pipe", stdin: request("whisper", `"peer":"NAME","text":"hello"`), peer: "listen", proof: "hello", healthy: settled},

	"call":        {command: "call echo hello", peer: "echo", proof: "hello from NAME", healthy: quick, needsOne: true},
	"pipe call":   {command: "pipe", stdin: request("call", `"service":"echo","text":"hello"`), peer: "echo", proof: "hello from NAME", healthy: quick, needsOne: true},
	"call --each": {command: "call echo --each", stdin: "hello\n", peer: "echo", proof: "hello from NAME", healthy: quick, needsOne: true},
	"map set":     {command: "map set m key hello", peer: "map keep m", healthy: quick, needsOne: true},
}

// A waitScene is a run of a command while its packets to bob are lost.
type waitScene struct {
	to     string        // replaces NAME
	outage time.Duration // 0 for a healthy network
	hasAnn bool
	// signalAfter, if positive, is when the command is stopped.
	signalAfter time.Duration
	// isBobUnheard makes the outage hit his beacons too.
	isBobUnheard bool
	// stdin, if not nil, replaces that of the command.
	stdin io.Reader
	// bob, if not nil, replaces his command.
	bob zyretest.Program
}

type waitResult struct {
	code    int
	took    time.Duration
	stderr  string
	reached map[string]bool
	stdout  string
	printed map[string]string // by peer
}

// prepareForCommands must precede a simulation that runs commands.
func prepareForCommands(t *testing.T) {
	hosttest.NewHome(t)
	// Package signal creates its channels on first use, which must happen outside a simulation.
	_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	stop()
}

func (s waitScene) play(t *testing.T, c sendingCommand) (r waitResult) {
	prepareForCommands(t)
	var mesh *meshtest.Roster
	if c.hasRoster {
		mesh = meshtest.NewRoster(t, "", "ann", "bob")
	}
	argsOf := func(line, host, dir string) []string {
		args := strings.Fields(strings.NewReplacer("NAME", s.to, "DIR", dir, "HOST", host).Replace(line))
		if mesh != nil {
			args = append(args, "--roster", mesh.Dir(host))
		}
		return args
	}
	stdout, stderr := clitest.NewOutput(), clitest.NewOutput()
	printed := map[string]*clitest.Output{"ann": clitest.NewOutput(), "bob": clitest.NewOutput()}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addPeer := func(name string) *zyretest.Host {
			return lan.Host(name, func(ctx context.Context, dir string) error {
				if name == "bob" && s.bob != nil {
					return s.bob(ctx, dir)
				}
				if c.peer == "echo" {
					return serveEcho(ctx, name)
				}
				// Its beacons must arrive although it does not hear ours.
				args := append(argsOf(c.peer, name, dir), "--name", name, "--interval", "100ms")
				idle, _ := io.Pipe()
				defer idle.Close()
				clitest.Run(ctx, args, idle, printed[name], io.Discard)
				return nil
			})
		}
		bob := addPeer("bob")
		if s.hasAnn {
			addPeer("ann")
		}
		start, exited := make(chan bool), make(chan int, 1)
		owner := lan.Host("owner", func(ctx context.Context, dir string) error {
			<-start
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer time.AfterFunc(cmp.Or(s.signalAfter, time.Hour), cancel).Stop()
			stdin := cmp.Or[io.Reader](s.stdin, strings.NewReader(strings.ReplaceAll(c.stdin, "NAME", s.to)))
			exited <- clitest.Run(ctx, argsOf(c.command, meshtest.Owner, dir), stdin, stdout, stderr)
			return nil
		})
		time.Sleep(3 * time.Second)
		if s.isBobUnheard {
			lan.Cut(bob, owner)
		}
		if s.outage > 0 {
			lan.Cut(owner, bob)
			defer time.AfterFunc(s.outage, lan.Heal).Stop()
		}
		began := time.Now()
		close(start)
		r.code = <-exited
		r.took = time.Since(began)
		time.Sleep(time.Second) // for the peers' output
	})
	r.collect(c, stdout, stderr, printed)
	return r
}

// collect records the output of the command and its peers.
func (r *waitResult) collect(c sendingCommand, stdout, stderr *clitest.Output, printed map[string]*clitest.Output) {
	r.stderr = stderr.String()
	r.reached = map[string]bool{}
	r.stdout = stdout.String()
	r.printed = map[string]string{}
	for name, output := range printed {
		r.printed[name] = output.String()
		if strings.Contains(c.proof, "NAME") {
			output = stdout
		}
		r.reached[name] = strings.Contains(output.String(), strings.ReplaceAll(c.proof, "NAME", name))
	}
}

// expect checks that the command has succeeded in time, and has reached a peer.
func (r waitResult) expect(t *testing.T, peer string, most time.Duration, isBobNamed bool) {
	t.Helper()
	r.expectExit(t, cli.ExitOK, peer, most, isBobNamed)
}

func (r waitResult) expectExit(t *testing.T, code int, peer string, most time.Duration, isBobNamed bool) {
	t.Helper()
	if r.code != code {
		t.Errorf("the exit code is %d: %s", r.code, r.stderr)
	}
	if r.took > most {
		t.Errorf("the command took %v, want at most %v", r.took, most)
	}
	if !r.reached[peer] {
		t.Errorf("%s was not reached: %s", peer, r.stderr)
	}
	if strings.Contains(r.stderr, "at 10.0.0.1:") != isBobNamed {
		t.Errorf("want a warning about bob: %t; standard error is %q", isBobNamed, r.stderr)
	}
}

func TestEveryCommandWaitsByTheSameRule(t *testing.T) {
	const outage, limit = 6 * time.Second, 10 * time.Second
	writeHello(t)
	for name, c := range sendingCommands {
		run := func(scene string, test func(t *testing.T)) {
			t.Run(name+"/"+scene, func(t *testing.T) {
				if scene != "late peer" {
					long.Only(t)
				}
				test(t)
			})
		}
		run("healthy", func(t *testing.T) {
			waitScene{to: "bob", hasAnn: !c.needsOne}.play(t, c).expect(t, "bob", c.healthy, false)
		})
		run("late peer", func(t *testing.T) {
			waitScene{to: "bob", outage: outage, hasAnn: !c.needsOne}.play(t, c).expect(t, "bob", limit, false)
		})
		run("silent peer", func(t *testing.T) {
			most, isBobNamed := limit+settled, true
			if c.needsOne || c.namesRecipient() {
				most = c.healthy
				isBobNamed = name == "publish --expect" // Other receivers get the file too.
			}
			waitScene{to: "ann", outage: time.Hour, hasAnn: true}.play(t, c).expect(t, "ann", most, isBobNamed)
		})
	}
}

// writeHello changes to a directory that contains the file "hello".
func writeHello(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("hello", []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestCommandsWaitForAConnectedReceiver(t *testing.T) {
	writeHello(t)
	for name, c := range map[string]sendingCommand{
		"publish": {command: "publish hello --group G --wait 1m", peer: "receive DIR --group G", proof: "hello"},
		"chat":    {command: "chat --group G --wait 1m", stdin: "/file hello\n", peer: "receive DIR --group G", proof: "hello"},
	} {
		// bob starts 3 s before the command.
		for delay, wantsFile := range map[time.Duration]bool{9 * time.Second: true, time.Hour: false} {
			t.Run(name+"/"+delay.String(), func(t *testing.T) {
				var hasFile atomic.Bool
				r := waitScene{hasAnn: true, bob: slowReceiver(delay, &hasFile)}.play(t, c)
				code := cli.ExitOK
				if name == "publish" && !wantsFile {
					code = cli.ExitFailure
				}
				r.expectExit(t, code, "ann", 11*time.Second, false)
				if hasFile.Load() != wantsFile {
					t.Errorf("bob has the file: %t", hasFile.Load())
				}
				if strings.Contains(r.stderr, "bob") == wantsFile {
					t.Errorf("standard error is %q", r.stderr)
				}
			})
		}
	}
}

func TestPublishDoesNotWaitForAReceiverThatWantsOtherPublishers(t *testing.T) {
	writeHello(t)
	bob := func(ctx context.Context, dir string) error {
		clitest.Run(ctx, []string{"receive", dir, "--name", "bob", "--from", "carol", "--insecure"}, nil, io.Discard, io.Discard)
		return nil
	}
	r := waitScene{hasAnn: true, bob: bob}.play(t, sendingCommands["publish"])
	r.expect(t, "ann", settled, false)
	if strings.Contains(r.stderr, "bob") {
		t.Errorf("standard error is %q", r.stderr)
	}
}

// slowReceiver returns a program that announces itself like zyre receive, but begins to fetch only after delay.
func slowReceiver(delay time.Duration, hasFile *atomic.Bool) zyretest.Program {
	return func(ctx context.Context, dir string) error {
		headers := map[string]string{rollout.Header: rollout.Stores}
		node, err := zyre.Start(ctx, zyre.Config{Name: "bob", Headers: headers, Groups: []string{"G", rollout.OffersGroup}, Discard: true})
		if err != nil {
			return err
		}
		defer node.Shutdown(context.WithoutCancel(ctx))
		if clock.Sleep(ctx, delay) != nil {
			return nil
		}
		_, err = content.Attach(node, content.Options{Inbox: dir, Notify: func(ev content.Event) {
			if ev.Kind == content.Delivered {
				hasFile.Store(true)
			}
		}})
		<-ctx.Done()
		return err
	}
}

// serveEcho offers the service "echo" until ctx is done. "zyre serve" would start a process, which needs real time.
func serveEcho(ctx context.Context, name string) error {
	return serveEchoWith(ctx, zyre.Config{Name: name, Interval: 100 * time.Millisecond, Discard: true})
}

func serveEchoWith(ctx context.Context, cfg zyre.Config) error {
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer node.Shutdown(context.WithoutCancel(ctx))
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		return err
	}
	_, err = m.Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) {
		return []byte(string(r.Body) + " from " + cfg.Name), nil
	})
	<-ctx.Done()
	return err
}

//go:build long && unix

package restarts

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/bridgecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt"
	"github.com/zyremesh/go-zyre/cmd/internal/pipe"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var restarts = flag.Int("restarts", 3, "how often each command is restarted under traffic")

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(chat.NewCommand, pipe.NewCommand, mqtt.NewCommand, bridgecmd.New, meshcmd.NewListen, meshcmd.NewSub))
}

// A process is the program, started with an input that stays open.
type process struct {
	*exec.Cmd
	stderr hosttest.Buffer
}

func start(t *testing.T, input string, stdout io.Writer, args ...string) *process {
	p := &process{Cmd: exec.Command(check.Must(os.Executable()), args...)}
	p.Env = append(os.Environ(), clitest.AsProgram+"=1")
	p.Stdout = stdout
	p.Stderr = &p.stderr
	stdin := check.Must(p.StdinPipe())
	check.Must(0, p.Start())
	t.Cleanup(func() {
		_ = p.Process.Kill() // Both fail if it was stopped.
		_ = p.Wait()
	})
	check.Must(io.WriteString(stdin, input))
	return p
}

func (p *process) stop() error {
	check.Must(0, p.Process.Signal(syscall.SIGTERM))
	defer time.AfterFunc(clitest.Timeout, func() { _ = p.Process.Kill() }).Stop()
	return p.Wait()
}

// A receiver is a command that passes shouts to CHAT, or publications to t, on to a destination.
type receiver struct {
	name         string
	isSubscriber bool
	input        string
	// prepare starts the destination, which writes what it gets to delivered. Without it, that is standard output.
	prepare func(t *testing.T, delivered io.Writer) (args []string)
	args    []string
}

var receivers = []receiver{
	{name: "listen", args: []string{"listen", "--group", "CHAT"}},
	{name: "sub", args: []string{"sub", "t"}, isSubscriber: true},
	{name: "chat", args: []string{"chat", "--json"}},
	{name: "pipe", args: []string{"pipe", "--group", "CHAT"}},
	{name: "pipeTopics", args: []string{"pipe"}, isSubscriber: true, input: `{"jsonrpc":"2.0","method":"subscribe","params":{"filter":"t"}}` + "\n"},
	{name: "mqtt", args: []string{"mqtt", "--export", "t"}, isSubscriber: true, prepare: func(t *testing.T, delivered io.Writer) []string {
		return []string{"--broker", startBroker(t, delivered)}
	}},
	{name: "bridge", args: []string{"bridge", "--site", "near", "--group", "CHAT"}, prepare: startFarSite},
}

// startFarSite starts a hub, and a site with a bridge and a listener.
func startFarSite(t *testing.T, delivered io.Writer) []string {
	port := clitest.Port(t)
	hub := "127.0.0.1:" + clitest.Port(t)
	start(t, "", delivered, clitest.OnLoopback(port, "listen", "--group", "CHAT")...)
	status := clitest.NewOutput()
	start(t, "", status, clitest.OnLoopback(port, "bridge", "--hub", hub, "--site", "far", "--group", "CHAT", "--json")...)
	if !status.Await("ACTING") {
		t.Fatal("the far bridge does not become active")
	}
	return []string{"--nats", "nats://" + hub}
}

// send sends a steady stream of messages until stop is called.
func (r receiver) send(t *testing.T, port int, confirmed *meshtest.Confirmed) (stop func()) {
	node := check.Must(zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: port, Discard: true}))
	ctx, cancel := context.WithCancel(t.Context())
	ended, end := context.WithCancel(ctx)
	end()
	subscriber := func() (id zyre.ID, ok bool) {
		peers := node.Peers()
		if len(peers) != 1 {
			return id, false
		}
		return peers[0].ID, node.WaitSubscribers(ended, "t", 1) == nil
	}
	var sending sync.WaitGroup
	sending.Go(func() {
		if r.isSubscriber {
			confirmed.Send(ctx, node, time.Millisecond, subscriber, func(text []byte) error { return node.Publish(ctx, "t", text) })
		} else {
			confirmed.Shout(ctx, node, "CHAT", time.Millisecond)
		}
	})
	return sync.OnceFunc(func() {
		cancel()
		sending.Wait()
		_ = node.Close(ctx) // Unconfirmed messages do not count.
	})
}

var itemPattern = regexp.MustCompile(`item\d+x`)

func TestAcknowledgedMessagesSurviveRestarts(t *testing.T) {
	for _, r := range receivers {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			port := hosttest.FreePort(t)
			args := clitest.OnLoopback(fmt.Sprint(port), r.args...)
			delivered := new(hosttest.Buffer)
			var stdout io.Writer = delivered
			if r.prepare != nil {
				args = append(args, r.prepare(t, delivered)...)
				stdout = io.Discard
			}
			var confirmed meshtest.Confirmed
			stopSending := r.send(t, port, &confirmed)
			defer stopSending()
			for run := range *restarts {
				before := confirmed.Count()
				status := clitest.NewOutput()
				p := start(t, r.input, io.MultiWriter(stdout, status), args...)
				// Most runs of a bridge end before it becomes active, which takes seconds.
				if r.prepare != nil && run%4 == 0 && !status.Await(map[string]string{"mqtt": "ACTING", "bridge": "is active"}[r.name]) {
					t.Fatalf("run %d does not become active: %s", run, &p.stderr)
				}
				zyretest.Wait(t, func() bool { return confirmed.Count() >= before+300 }, "run %d acknowledges nothing: %s", run, &p.stderr)
				if err := p.stop(); err != nil {
					t.Errorf("run %d: %v: %s", run, err, strings.TrimSpace(p.stderr.String()))
				}
			}
			stopSending()
			var missing []string
			for deadline := time.Now().Add(10 * time.Second); ; <-time.After(100 * time.Millisecond) {
				missing = confirmed.Missing(itemPattern.FindAllString(delivered.String(), -1))
				if len(missing) == 0 || time.Now().After(deadline) {
					break
				}
			}
			t.Logf("%d restarts, %d acknowledged messages", *restarts, confirmed.Count())
			if len(missing) > 0 {
				t.Errorf("%d acknowledged messages are missing, starting with %s", len(missing), missing[0])
			}
		})
	}
}

//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// commandsForAll are the rows of sendingCommands that send a message or a call to all recipients.
var commandsForAll = []string{"shout", "pub", "call --all", "chat", "pipe shout", "pipe pub"}

// An office is a network on which the host owner runs one command.
type office struct {
	*zyretest.LAN
	owner  *zyretest.Host
	flags  chan string // starts the command
	exited chan int
	stderr *clitest.Output

	mu         sync.Mutex
	deliveries map[string]int // by host
}

// inOffice returns how often each host has received the command's message. The command must succeed.
func inOffice(t *testing.T, seed uint64, c sendingCommand, play func(*office)) (deliveries map[string]int, stderr string) {
	prepareForCommands(t)
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
		o := &office{LAN: lan, flags: make(chan string), exited: make(chan int), stderr: clitest.NewOutput(), deliveries: map[string]int{}}
		o.owner = lan.Host("owner", func(ctx context.Context, _ string) error {
			toAnn := strings.NewReplacer("NAME", "ann").Replace
			args := strings.Fields(toAnn(c.command) + " " + <-o.flags)
			o.exited <- clitest.Run(ctx, args, strings.NewReader(toAnn(c.stdin)), io.Discard, o.stderr)
			return nil
		})
		play(o)
		if code := <-o.exited; code != cli.ExitOK {
			t.Errorf("the exit code is %d: %s", code, o.stderr)
		}
		time.Sleep(time.Second)
		o.mu.Lock()
		defer o.mu.Unlock()
		deliveries = maps.Clone(o.deliveries)
		stderr = o.stderr.String()
	})
	return deliveries, stderr
}

// run starts the command once the other hosts have connected.
func (o *office) run(flags string) {
	time.Sleep(3 * time.Second)
	o.flags <- flags
}

// recipient adds a host that receives the messages and calls of all commands.
func (o *office) recipient(name string, cfg zyre.Config) *zyretest.Host {
	count := func(text []byte) {
		o.mu.Lock()
		defer o.mu.Unlock()
		if string(text) == "hello" {
			o.deliveries[name]++
		}
	}
	cfg.Name = name
	cfg.Groups = []string{"G"}
	return o.Host(name, func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, cfg))
		defer node.Shutdown(ctx)
		check.Must(check.Must(service.Of(node)).Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) {
			count(r.Body)
			return nil, nil
		}))
		news := check.Must(node.Subscribe("news"))
		go func() {
			for m, err := range news.Messages(ctx) {
				if err == nil {
					count(m.Payload)
				}
			}
		}()
		for {
			ev, err := node.Recv(ctx)
			if err != nil {
				return nil
			}
			if len(ev.Frames) > 0 {
				count(ev.Frames[0])
			}
		}
	})
}

// linkOwner sets the conditions between the command and some hosts.
func (o *office) linkOwner(link zyretest.Link, hosts ...*zyretest.Host) {
	for _, h := range hosts {
		o.SetLink(o.owner, h, link)
		o.SetLink(h, o.owner, link)
	}
}

// frequentBeacons makes sure that a command hears of a node before it sends.
var frequentBeacons = zyre.Config{Interval: 50 * time.Millisecond}

// bystanders add a node that never answers, and return the command's flags for it.
var bystanders = map[string]func(*office) string{
	"nobody": func(*office) string { return "" },
	"a firewalled laptop": func(o *office) string {
		o.Cut(o.owner, meshtest.AddHostWith(o.LAN, "laptop", frequentBeacons).Host)
		return ""
	},
	"a dead peer": func(o *office) string {
		meshtest.AddHost(o.LAN, "spare").PowerOff()
		return "--peer tcp://spare:5000"
	},
	"a dead hub": func(o *office) string {
		meshtest.AddHost(o.LAN, "spare").PowerOff()
		return "--gossip-connect tcp://spare:5000"
	},
}

// churn starts new recipients, and restarts one, at random times after the command has sent.
func (o *office) churn(random *rand.Rand, cfg zyre.Config, restarting *zyretest.Host) {
	stops := []func(){restarting.Stop, restarting.Kill, restarting.PowerOff}
	for i := range 4 {
		time.Sleep(time.Second + time.Duration(random.Int64N(int64(time.Second))))
		if random.IntN(2) == 0 {
			stops[random.IntN(len(stops))]()
			restarting.Start()
			continue
		}
		cfg.Leaf = random.IntN(3) == 0
		o.recipient(fmt.Sprint("new", i), cfg)
	}
}

func TestASilentBystanderChangesNoDelivery(t *testing.T) {
	for _, name := range append([]string{"whisper", "pipe whisper", "call --to"}, commandsForAll...) {
		c := sendingCommands[name]
		want := map[string]int{"ann": 1, "bob": 1}
		if c.namesRecipient() {
			delete(want, "bob")
		}
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				for bystander, add := range bystanders {
					got, _ := inOffice(t, seed+1, c, func(o *office) {
						// New nodes are also announced by a relay or a hub that was never pending.
						o.recipient("bob", zyre.Config{Relay: seed%3 == 1, GossipBind: []string{"tcp://*:5000"}})
						var cfg zyre.Config
						flags := add(o)
						if seed%3 == 2 {
							cfg.GossipConnect = []string{"tcp://bob:5000"}
							flags += " --gossip-connect tcp://bob:5000"
						}
						ann := o.recipient("ann", cfg)
						o.run(flags)
						o.churn(rand.New(rand.NewPCG(seed, 0)), cfg, ann)
					})
					check.Equal(t, fmt.Sprintf("deliveries with seed %d beside %s", seed+1, bystander), got, want)
				}
			}
		})
	}
}

// runBehind starts the command with flags that lead to the host "slow", which answers after the first send. bob and
// carol have the configuration behind, and do not connect to ann.
func (o *office) runBehind(slow, behind zyre.Config, flags string) {
	slow.BeaconPort = -1
	host := meshtest.AddHostWith(o.LAN, "slow", slow).Host
	bob, carol := o.recipient("bob", behind), o.recipient("carol", behind)
	bob.Isolate(true)
	carol.Isolate(true)
	o.linkOwner(distantAndLossy, host, bob, carol)
	o.recipient("ann", zyre.Config{}).Isolate(true)
	o.run(flags)
}

// withLongWait gives c a wait of 10 s, because a hub from which nothing has arrived gets no more than that wait.
func withLongWait(c sendingCommand) sendingCommand {
	if c.command == "pipe" {
		c.stdin = strings.Replace(c.stdin, `"text"`, `"wait":10,"text"`, 1)
	} else {
		c.command += " --wait 10s"
	}
	return c
}

var distantAndLossy = zyretest.Link{Delay: 100 * time.Millisecond, Loss: 0.2}

func TestAMessageReachesThoseWhoAreSlowToConnect(t *testing.T) {
	address := []string{"tcp://slow:5000"}
	beside := func(cfg zyre.Config, link zyretest.Link, flags string) func(*office) {
		return func(o *office) {
			bob, carol := o.recipient("bob", cfg), o.recipient("carol", cfg)
			bob.Isolate(true)
			carol.Isolate(true)
			o.linkOwner(link, bob, carol)
			o.recipient("ann", zyre.Config{}).Isolate(true)
			o.run(flags)
		}
	}
	for situation, play := range map[string]func(*office){
		"handshake":          beside(frequentBeacons, distantAndLossy, ""),
		"host name":          beside(zyre.Config{BeaconPort: -1, Listen: ":5000"}, distantAndLossy, "--peer tcp://bob:5000 --peer tcp://carol:5000"),
		"incoming handshake": beside(zyre.Config{Leaf: true}, zyretest.Link{Delay: 70 * time.Millisecond}, ""),
		"hub": func(o *office) {
			o.runBehind(zyre.Config{GossipBind: []string{"tcp://*:5000"}}, zyre.Config{BeaconPort: -1, GossipConnect: address}, "--gossip-connect tcp://slow:5000")
		},
		"relay": func(o *office) {
			o.runBehind(zyre.Config{Listen: ":5000", Relay: true}, zyre.Config{BeaconPort: -1, Peers: address}, "--peer tcp://slow:5000")
		},
		"gateway": func(o *office) {
			o.runBehind(zyre.Config{Listen: ":5000"}, zyre.Config{Leaf: true, Peers: address}, "--peer tcp://slow:5000")
		},
	} {
		t.Run(situation, func(t *testing.T) {
			for seed := range long.Pick[uint64](6, 24) {
				name := commandsForAll[int(seed)%len(commandsForAll)]
				got, stderr := inOffice(t, seed+1, withLongWait(sendingCommands[name]), play)
				check.Equal(t, fmt.Sprintf("deliveries of %s with seed %d (%q)", name, seed+1, stderr), got, map[string]int{"ann": 1, "bob": 1, "carol": 1})
			}
		})
	}
}

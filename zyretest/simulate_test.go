package zyretest

import (
	"context"
	"errors"
	"flag"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

var badProgram = flag.String("bad", "", "the program that TestBadPrograms runs in this process")

// badPrograms fail their test with a text.
var badPrograms = map[string]struct {
	text string
	run  func(ctx context.Context) error
}{
	"error": {"host culprit, at 0.002 s: the program returned an error: no pump", func(context.Context) error {
		return errors.New("no pump")
	}},
	"panic": {"host culprit, at 0.002 s: the program panicked: no pump", func(context.Context) error {
		panic("no pump")
	}},
	"crash": {`{host: culprit, seed: 42`, func(ctx context.Context) error {
		go func() { panic("no pump") }()
		return nil
	}},
	"deaf": {"after its context has ended", func(context.Context) error { select {} }},
	"leak": {"goroutines have leaked", func(context.Context) error {
		go func() {
			for range time.Tick(time.Second) {
			}
		}()
		return nil
	}},
	"context": {"a simulation has no real network", func(context.Context) error {
		_, err := zyre.Start(context.Background(), zyre.Config{Interface: "lo"})
		return err
	}},
	"dial": {"opened a real socket to 127.0.0.1:0", func(ctx context.Context) error {
		_, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1:0")
		return err
	}},
	"http": {"no real socket to 127.0.0.1:0", func(context.Context) error {
		_, err := http.Get("http://127.0.0.1:0/")
		return err
	}},
	"unready": {"has failed but has not returned", func(context.Context) error { return errors.New("not ready") }},
	"listen": {"by one of the hosts [culprit]", func(ctx context.Context) error {
		l := check.Must(net.Listen("tcp", "127.0.0.1:0"))
		<-ctx.Done()
		return l.Close()
	}},
	"accept": {"uses a real socket", func(context.Context) error {
		_, err := check.Must(net.Listen("tcp", "127.0.0.1:0")).Accept()
		return err
	}},
	"mutex": {"is blocked on a mutex", func(context.Context) error {
		var mu sync.Mutex
		mu.Lock()
		time.AfterFunc(time.Second, mu.Unlock)
		mu.Lock()
		return nil
	}},
	"spin": {"busy loop", func(ctx context.Context) error {
		for ctx.Err() == nil {
			runtime.Gosched()
		}
		return nil
	}},
}

func TestBadPrograms(t *testing.T) {
	long.Only(t)
	if *badProgram != "" {
		checkInterval = 50 * time.Millisecond
		if *badProgram == "spin" {
			workingChecks = 40
		}
		for *badProgram == "listen" && !watchSockets().on {
			runtime.Gosched() // the goroutine that has started this test is about to wait for it
		}
		Simulate(t, 42, func(_ *testing.T, lan *LAN) {
			lan.Partition(addBare(lan, "good").Host)
			lan.Host("culprit", func(ctx context.Context, _ string) error { return badPrograms[*badProgram].run(ctx) })
			if *badProgram == "unready" {
				select {}
			}
		})
		return
	}
	for name, p := range badPrograms {
		t.Run(name, func(t *testing.T) {
			if name == "listen" && runtime.GOOS != "linux" {
				t.Skip("needs a list of open sockets")
			}
			out, err := exec.Command(os.Args[0], "-test.run=^TestBadPrograms$", "-bad="+name).CombinedOutput()
			want := []string{p.text}
			if name != "crash" {
				want = append(want, "seed 42", "partition [good]", "go test -cpu 1 -run '^TestBadPrograms$'")
			}
			if !strings.Contains(p.text, "culprit") {
				want = append(want, "host culprit")
			}
			for _, text := range want {
				if err == nil || !strings.Contains(string(out), text) {
					t.Fatalf("want a failure with %q, got %v:\n%s", text, err, out)
				}
			}
		})
	}
}

func TestTheLibraryOpensNoRealSocket(t *testing.T) {
	Simulate(t, 1, func(t *testing.T, _ *LAN) {
		errs := map[string]error{}
		cfg := link.Config{Socket: link.Dealer, Accept: []link.SocketType{link.Router}}
		_, errs["node"] = zyre.Start(t.Context(), zyre.Config{Interface: "lo"})
		_, errs["hub"] = zyre.ServeGossip(t.Context(), zyre.Config{GossipBind: []string{"tcp://127.0.0.1:*"}}, nil)
		_, errs["listen"] = link.Listen(t.Context(), "127.0.0.1:0", cfg, nil)
		_, errs["dial"] = link.Dial(t.Context(), nil, cfg)
		_, errs["filemq"] = filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://127.0.0.1:1"})
		for name, err := range errs {
			if !errors.Is(err, virtual.ErrRealNetwork) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

func TestNodesConnect(t *testing.T) {
	secure := zyre.Config{Security: &zyre.Security{Secret: "only for this test"}}
	for name, configs := range map[string][2]zyre.Config{
		"beacons": {},
		"secure":  {secure, secure},
		"peers":   {{BeaconPort: -1, Listen: "5000"}, {BeaconPort: -1, Peers: []string{"tcp://a:5000"}}},
		"gossip": {
			{BeaconPort: -1, GossipBind: []string{"tcp://*:7000"}},
			{BeaconPort: -1, GossipConnect: []string{"tcp://a:7000"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			Simulate(t, 1, func(t *testing.T, lan *LAN) {
				var a, b *zyre.Node
				lan.Host("a", runNode(configs[0], &a))
				lan.Host("b", runNode(configs[1], &b))
				time.Sleep(5 * time.Second)
				if len(a.Peers()) != 1 || len(b.Peers()) != 1 {
					t.Errorf("peers: %v and %v", a.Peers(), b.Peers())
				}
				for _, f := range b.Diagnose().Findings {
					if f.Severity != zyre.Remark {
						t.Errorf("Diagnose: %s", f.Text)
					}
				}
			})
		})
	}
}

func TestTheSeedDecidesIDs(t *testing.T) {
	draw := func(seed uint64) (ids [2]zyre.ID) {
		Simulate(t, seed, func(_ *testing.T, lan *LAN) {
			lan.Host("a", func(ctx context.Context, dir string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{}))
				ids = [2]zyre.ID{node.ID(), check.Must(zyre.LoadID(filepath.Join(dir, "id")))}
				return node.Close(ctx)
			})
		})
		return ids
	}
	if ids, other := draw(1), draw(2); ids != draw(1) || ids[0] == ids[1] || ids[0] == other[0] || ids[1] == other[1] {
		t.Errorf("IDs: %v, and %v with another seed", ids, other)
	}
}

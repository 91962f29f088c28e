package zyretest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

var talkers = flag.Int("talkers", 3, "number of nodes in TestNodesRecoverFromChaos")

// chaosLog returns what Chaos does to two of three hosts.
func chaosLog(t *testing.T, seed uint64, faults Faults) (story string) {
	Simulate(t, seed, func(t *testing.T, lan *LAN) {
		a := addBare(lan, "a")
		b := addBare(lan, "b")
		addBare(lan, "spared")
		began := time.Now()
		lan.Chaos(10*time.Minute, faults, a.Host, b.Host)
		wantTook(t, "Chaos", began, 10*time.Minute, 10*time.Minute+time.Second)
		if !a.running() || !b.running() || broadcasts(a, b)+broadcasts(b, a) != 400 {
			t.Error("Chaos has left a fault")
		}
		story = strings.Join(lan.faultLog.lines[3:], "\n")
	})
	return story
}

func TestChaosCausesTheChosenFaults(t *testing.T) {
	words := map[Faults]string{
		Partitions: "partition", Cuts: "cut", SlowLinks: "link", Resets: "reset",
		Stops: "stop", Kills: "kill", PowerOffs: "power off", 0: "spared",
	}
	for _, chosen := range []Faults{AllFaults, Partitions | Kills, Cuts | Resets, SlowLinks | Stops, PowerOffs} {
		story := chaosLog(t, 1, chosen)
		for kind, word := range words {
			if strings.Contains(story, word) != (chosen&kind != 0) {
				t.Errorf("faults %b: wrong about %q:\n%s", chosen, word, story)
			}
		}
	}
}

func TestTheSeedDecidesTheFaults(t *testing.T) {
	story := chaosLog(t, 7, AllFaults)
	if story != chaosLog(t, 7, AllFaults) || story == chaosLog(t, 8, AllFaults) {
		t.Error("want the same faults for the same seed, and others for another")
	}
}

// Each node shouts once a second.
func TestNodesRecoverFromChaos(t *testing.T) {
	Simulate(t, 1, func(t *testing.T, lan *LAN) {
		nodes := make([]*zyre.Node, *talkers)
		var heard atomic.Int64
		for i := range nodes {
			lan.Host(fmt.Sprint("h", i), func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"G"}}))
				defer node.Close(ctx)
				nodes[i] = node
				go func() {
					for ctx.Err() == nil {
						node.Shout(ctx, "G", []byte("hello"))
						time.Sleep(time.Second)
					}
				}()
				for ev := range node.Events(ctx) {
					if ev.Kind == zyre.Shout {
						heard.Add(1)
					}
				}
				return nil
			})
		}
		duration := long.Pick(10*time.Minute, time.Hour)
		lan.Chaos(duration, AllFaults)
		time.Sleep(time.Minute)
		if slices.ContainsFunc(nodes, func(n *zyre.Node) bool { return len(n.Peers()) != len(nodes)-1 }) {
			t.Error("the nodes have not all met again")
		}
		if all := int(duration.Seconds()) * len(nodes) * (len(nodes) - 1); int(heard.Load()) < all/2 {
			t.Errorf("%d of %d shouts have arrived", heard.Load(), all)
		}
	})
}

// Only a test can simulate, so the benchmark runs one in a child process.
func BenchmarkChaosHour(b *testing.B) {
	for _, nodes := range []string{"5", "20"} {
		b.Run(nodes+" nodes", func(b *testing.B) {
			var used time.Duration
			for b.Loop() {
				cmd := exec.Command(os.Args[0], "-test.run=^TestNodesRecoverFromChaos$", "-talkers="+nodes,
					fmt.Sprint("-test.cpu=", runtime.GOMAXPROCS(0)))
				cmd.Env = append(os.Environ(), long.Variable+"=1")
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, out)
				}
				used += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
			}
			b.ReportMetric(used.Seconds()/float64(b.N), "cpu-s/op")
		})
	}
}

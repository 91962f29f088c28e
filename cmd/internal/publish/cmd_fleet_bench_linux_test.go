//go:build long

package publish

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxConnecting limits the leaves that start together, so that a busy machine can keep up.
const maxConnecting = 200

// A benchFleet is a number of leaves that run "zyre receive" in this process.
type benchFleet struct {
	port, image string
	names       []string
	version     int
}

func startBenchFleet(b *testing.B, count int) *benchFleet {
	dir := b.TempDir()
	port := hosttest.FreePort(b)
	f := &benchFleet{port: strconv.Itoa(port), image: filepath.Join(dir, "firmware.bin")}
	// As in a real fleet, a gateway tells the leaves their number, so that they spread their dials.
	gateway, err := zyre.Start(b.Context(), zyre.Config{Name: "gateway", Interface: "lo", BeaconPort: port, Discard: true})
	mustSucceed(b, err)
	b.Cleanup(func() { _ = gateway.Close(context.Background()) })
	ctx, stop := context.WithCancel(context.Background())
	var leaves sync.WaitGroup
	b.Cleanup(leaves.Wait)
	b.Cleanup(stop)
	awaitLeaves := func(want int) {
		mustSucceed(b, gateway.WaitFor(ctx, func() bool { return gateway.Stats().Peers >= want }))
	}
	for i := range count {
		name := fmt.Sprintf("sensor-%04d", i)
		f.names = append(f.names, name)
		args := clitest.OnLoopback(f.port, "receive", filepath.Join(dir, name), "--leaf", "--name", name)
		leaves.Go(func() { clitest.Run(ctx, args, nil, io.Discard, io.Discard) })
		awaitLeaves(i - maxConnecting)
	}
	awaitLeaves(count)
	return f
}

func mustSucceed(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// command returns a child process, so that its CPU time excludes that of the leaves.
func (f *benchFleet) command(b *testing.B, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(b.Context(), os.Args[0], clitest.OnLoopback(f.port, args...)...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
	return cmd
}

func interrupt(cmd *exec.Cmd) {
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait()
}

func (f *benchFleet) newImage(b *testing.B) (path string) {
	f.version++
	mustSucceed(b, os.WriteFile(f.image, fmt.Append(nil, "version ", f.version), 0o600))
	return f.image
}

func (f *benchFleet) publish(b *testing.B, flags ...string) *exec.Cmd {
	args := []string{"publish", f.newImage(b), "--name", "office", "--wait", "5m", "--expect", strings.Join(f.names, ",")}
	return f.command(b, append(args, flags...)...)
}

// rollOut updates all leaves, and returns the CPU time of the publisher.
func (f *benchFleet) rollOut(b *testing.B, flags ...string) time.Duration {
	cmd := f.publish(b, flags...)
	if text, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, text)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// idleShare returns the share of a core that a standing offer uses once all leaves have confirmed.
func (f *benchFleet) idleShare(b *testing.B) float64 {
	const period = 20 * time.Second
	cmd := f.publish(b, "--stay")
	stdout, err := cmd.StdoutPipe()
	mustSucceed(b, err)
	mustSucceed(b, cmd.Start())
	defer interrupt(cmd)
	lines := bufio.NewScanner(stdout)
	for confirmed := 0; confirmed < len(f.names); {
		if !lines.Scan() {
			b.Fatalf("the publisher has exited after %d confirmations", confirmed)
		}
		confirmed += strings.Count(lines.Text(), "CONFIRMED")
	}
	go func() { _, _ = io.Copy(io.Discard, stdout) }()
	<-time.After(period / 4)
	before := cpuTimeOf(b, cmd.Process.Pid)
	<-time.After(period)
	return (cpuTimeOf(b, cmd.Process.Pid) - before).Seconds() / period.Seconds()
}

// cpuTimeOf returns the user and system time of a process, which Linux counts in units of 10 ms.
func cpuTimeOf(b *testing.B, pid int) (sum time.Duration) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	mustSucceed(b, err)
	for _, field := range strings.Fields(string(stat))[13:15] {
		ticks, err := strconv.Atoi(field)
		mustSucceed(b, err)
		sum += time.Duration(ticks) * 10 * time.Millisecond
	}
	return sum
}

// BenchmarkFleet reports the CPU time of a publisher. It should grow linearly with the number of leaves.
func BenchmarkFleet(b *testing.B) {
	for _, count := range []int{100, 1000} {
		b.Run(fmt.Sprint("leaves=", count), func(b *testing.B) {
			f := startBenchFleet(b, count)
			for _, flags := range [][]string{nil, {"--batch=5"}} {
				b.Run("roll-out"+strings.Join(flags, ""), func(b *testing.B) {
					var sum time.Duration
					for b.Loop() {
						sum += f.rollOut(b, flags...)
					}
					b.ReportMetric(float64(sum.Milliseconds())/float64(b.N), "cpu-ms/op")
				})
			}
			b.Run("idle", func(b *testing.B) {
				var sum float64
				for b.Loop() {
					sum += f.idleShare(b)
				}
				b.ReportMetric(100*sum/float64(b.N), "%core")
			})
		})
	}
}

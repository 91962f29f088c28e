//go:build unix

package leases

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// tick is a command that writes its epoch and the time until it is killed.
const tick = `trap '' TERM; while :; do echo "$ZYRE_LEASE_EPOCH $(date +%s%N)" >> "$TICKS"; sleep 0.02; done`

// program is a zyre process.
type program struct {
	*exec.Cmd
	out *clitest.Output
}

// place starts programs that can meet: all on this host, or each on a host of its own.
type place struct {
	t     *testing.T
	port  string
	ticks string
	lab   *netlab.Lab // nil: on loopback
	lan   *netlab.Bridge
	hosts []*netlab.Host
}

func (p *place) start(args ...string) *program {
	p.t.Helper()
	ctx := clitest.Context(p.t)
	self, err := os.Executable()
	if err != nil {
		p.t.Fatal(err)
	}
	cmd, iface := exec.CommandContext(ctx, self, clitest.OnLoopback(p.port, args[0], args[1])...), "lo"
	if p.lab != nil {
		host, err := p.lab.Host(ctx)
		if err == nil {
			p.hosts = append(p.hosts, host)
			err = host.Plug(ctx, "eth0", p.lan, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 1, 0, byte(len(p.hosts))}), 24))
		}
		if err != nil {
			p.t.Fatal(err)
		}
		cmd, iface = host.Command(ctx, self, args[0], args[1]), "eth0"
	}
	cmd.Args = append(cmd.Args, args[2:]...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1", "TICKS="+p.ticks, "ZYRE_INTERFACE="+iface)
	r := &program{cmd, clitest.NewOutput()}
	cmd.Stdout, cmd.Stderr = r.out, r.out
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended already
		_ = cmd.Wait()
	})
	return r
}

func (r *program) wants(t *testing.T, text string) {
	t.Helper()
	if !r.out.Await(text) {
		t.Fatalf("%q was not printed, but\n%s", text, r.out)
	}
}

// TestHoldersNeverOverlap freezes, kills or disconnects the holder of a lease. Another holder
// must take over, but only after the command of the first one has ended.
func TestHoldersNeverOverlap(t *testing.T) {
	for name, fault := range map[string]func(*place, *program) error{
		"frozen": func(_ *place, holder *program) error { return holder.Process.Signal(syscall.SIGSTOP) },
		"killed": func(_ *place, holder *program) error { return holder.Process.Kill() },
		"cut off": func(p *place, _ *program) error {
			return p.hosts[3].Cut(context.Background(), "eth0", netlab.Both)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := &place{t: t, port: clitest.Port(t), ticks: filepath.Join(t.TempDir(), "ticks")}
			if name == "cut off" {
				if err := netlab.Able(); err != nil {
					t.Skip(err)
				}
				var err, err2 error
				p.lab, err = netlab.New(context.Background())
				if err == nil {
					t.Cleanup(func() {
						if err := p.lab.Close(); err != nil {
							t.Error(err)
						}
					})
					p.lan, err2 = p.lab.Bridge(context.Background())
				}
				if err := errors.Join(err, err2); err != nil {
					t.Fatal(err)
				}
			}
			hold := []string{"lease", "hold", "job"}
			for range 3 {
				v := p.start("lease", "vote", "job", "--file", filepath.Join(t.TempDir(), "job"))
				v.wants(t, "--voter ")
				v.wants(t, "\n")
				hold = append(hold, "--voter", regexp.MustCompile("--voter ([0-9A-F]{32})").FindStringSubmatch(v.out.String())[1])
			}
			hold = append(hold, "--", "sh", "-c", tick)
			first := p.start(hold...)
			first.wants(t, "this node holds job, epoch 1")
			second := p.start(hold...)
			p.wantTick(1)
			if err := fault(p, first); err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			second.wants(t, "this node holds job")
			t.Logf("the next one begins after %v", time.Since(began))
			p.wantTick(2)
		})
	}
}

// wantTick waits until the command has run in this many epochs. It checks that the command
// never ran in two epochs at a time.
func (p *place) wantTick(epochs int) {
	p.t.Helper()
	for end := time.Now().Add(clitest.Timeout); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		text, err := os.ReadFile(p.ticks)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			p.t.Fatal(err)
		}
		seen, last := 0, uint64(0)
		for line := range strings.Lines(string(text)) {
			var epoch, at uint64
			if _, err := fmt.Sscan(line, &epoch, &at); err != nil {
				continue // the command was killed while it wrote the line
			}
			if epoch < last {
				p.t.Fatalf("the command of epoch %d runs after that of epoch %d has begun", epoch, last)
			}
			if epoch > last {
				seen, last = seen+1, epoch
			}
		}
		if seen >= epochs {
			return
		}
	}
	p.t.Fatalf("the command did not run in %d epochs", epochs)
}

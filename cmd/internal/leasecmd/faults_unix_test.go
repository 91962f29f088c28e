//go:build long && unix

package leasecmd

import (
	"context"
	"errors"
	"flag"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

var takeovers = flag.Int("takeovers", 1, "number of takeovers for each kind of fault")

// job writes its epoch from several processes, which try to outlive it.
const job = `
tick='trap "" TERM HUP; while echo "$ZYRE_LEASE_EPOCH" >>"$TICKS"; do sleep 0.05; done'
trap '' TERM
for how in nohup setsid "timeout 600"; do
	command -v ${how% *} >/dev/null && $how sh -c "$tick" >/dev/null 2>&1 &
done
(sh -c "$tick" &) &
sh -c "$tick"`

// program is a zyre process.
type program struct {
	*exec.Cmd
	out  *clitest.Output
	host *netlab.Host // nil on loopback
}

// place starts programs that can reach each other: all on this host, or each on a host of its own.
type place struct {
	t     *testing.T
	port  string
	ticks string
	lab   *netlab.Lab // nil: on loopback
	lan   *netlab.Bridge
	hosts byte
}

func (p *place) start(args ...string) *program {
	p.t.Helper()
	ctx := p.t.Context()
	self, err := os.Executable()
	if err != nil {
		p.t.Fatal(err)
	}
	cmd, iface := exec.CommandContext(ctx, self, clitest.OnLoopback(p.port, args[0], args[1])...), "lo"
	var host *netlab.Host
	if p.lab != nil {
		host, err = p.lab.Host(ctx)
		if err == nil {
			p.hosts++
			err = host.Plug(ctx, "eth0", p.lan, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 1, 0, p.hosts}), 24))
		}
		if err != nil {
			p.t.Fatal(err)
		}
		cmd, iface = host.Command(ctx, self, args[0], args[1]), "eth0"
	}
	cmd.Args = append(cmd.Args, args[2:]...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1", "TICKS="+p.ticks, "ZYRE_INTERFACE="+iface)
	r := &program{cmd, clitest.NewOutput(), host}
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

// useLab gives each program a host of its own.
func (p *place) useLab() {
	if err := netlab.Able(); err != nil {
		p.t.Skip(err)
	}
	var err error
	if p.lab, err = netlab.New(context.Background()); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		if err := p.lab.Close(); err != nil {
			p.t.Error(err)
		}
	})
	if p.lan, err = p.lab.Bridge(context.Background()); err != nil {
		p.t.Fatal(err)
	}
}

// TestHoldersNeverOverlap freezes, kills or disconnects the holder of a lease. Another holder
// must take over, but only after all processes of the first one's job have ended.
func TestHoldersNeverOverlap(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, fault := range map[string]func(*program) error{
		"frozen":  func(holder *program) error { return holder.Process.Signal(syscall.SIGSTOP) },
		"killed":  func(holder *program) error { return holder.Process.Kill() },
		"cut off": func(holder *program) error { return holder.host.Cut(context.Background(), "eth0", netlab.Both) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := &place{t: t, port: clitest.Port(t), ticks: filepath.Join(t.TempDir(), "ticks")}
			if name == "cut off" {
				p.useLab()
			}
			hold := []string{"lease", "hold", "job"}
			for range 3 {
				v := p.start("lease", "vote", "job", "--file", filepath.Join(t.TempDir(), "job"))
				v.wants(t, "--voter ")
				v.wants(t, "\n")
				hold = append(hold, "--voter", regexp.MustCompile("--voter ([0-9A-F]{32})").FindStringSubmatch(v.out.String())[1])
			}
			hold = append(hold, "--", "sh", "-c", job)
			holder := p.start(hold...)
			holder.wants(t, "this node holds job, epoch 1")
			p.wantTick(1)
			for done := range *takeovers {
				next := p.start(hold...)
				if err := fault(holder); err != nil {
					t.Fatal(err)
				}
				next.wants(t, "this node holds job")
				p.wantTick(done + 2)
				holder.Process.Kill()
				holder = next
			}
			holder.Process.Signal(syscall.SIGTERM)
			holder.wants(t, "waiting for the command")
			holder.Process.Signal(syscall.SIGTERM)
			holder.Wait()
		})
	}
}

// minTicks is the number of lines after which all processes of a job have had their turn.
const minTicks = 30

// wantTick waits until the command has run in this many epochs. It checks that the command
// never ran in two epochs at a time.
func (p *place) wantTick(epochs int) {
	p.t.Helper()
	for end := time.Now().Add(clitest.Timeout); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		text, err := os.ReadFile(p.ticks)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			p.t.Fatal(err)
		}
		var seen, last, ticks int
		for line := range strings.FieldsSeq(string(text)) {
			epoch, _ := strconv.Atoi(line)
			if epoch < last {
				p.t.Fatalf("the command of epoch %d runs after that of epoch %d has begun", epoch, last)
			}
			if epoch > last {
				seen++
				last = epoch
				ticks = 0
			}
			ticks++
		}
		if seen >= epochs && ticks >= minTicks {
			return
		}
	}
	p.t.Fatalf("the command did not run in %d epochs", epochs)
}

//go:build long && linux

package releases

import (
	"context"
	"crypto/rand"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/zyretest"
)

const cable = "eth0"

// A host is a network namespace with a home of its own. Its commands find peers by beacons.
type host struct {
	*netlab.Host
	t    *testing.T
	name string
	home string // also the working directory
}

// newHosts returns hosts on one network, by their names.
func newHosts(t *testing.T, names ...string) map[string]*host {
	if err := netlab.Able(); err != nil {
		t.Skip(err)
	}
	ctx := t.Context()
	lab, err := netlab.New(ctx)
	check.NoError(t, err)
	homes := t.TempDir()
	t.Cleanup(func() { check.NoError(t, lab.Close()) })
	lan, err := lab.Bridge(ctx)
	check.NoError(t, err)
	hosts := map[string]*host{}
	for i, name := range names {
		h := &host{t: t, name: name, home: filepath.Join(homes, name)}
		check.NoError(t, os.Mkdir(h.home, 0o700))
		h.Host, err = lab.Host(ctx)
		check.NoError(t, err)
		check.NoError(t, h.Plug(ctx, cable, lan, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)}), 24)))
		hosts[name] = h
	}
	return hosts
}

// sharePassphrase gives the hosts one passphrase, and returns the flag that makes a node use it.
func sharePassphrase(hosts map[string]*host) string {
	secret := rand.Text()
	for _, h := range hosts {
		h.write("secret", secret)
	}
	return "--secret-file=secret"
}

func (h *host) write(name, content string) {
	h.t.Helper()
	check.NoError(h.t, os.WriteFile(h.path(name), []byte(content), 0o600))
}

func (h *host) path(name string) string { return filepath.Join(h.home, name) }

func (h *host) command(program string, args ...string) *exec.Cmd {
	h.t.Log(h.name+":", filepath.Base(program), args)
	ctx, cancel := context.WithTimeout(h.t.Context(), 3*processTimeout) // some run from the first step to the last
	h.t.Cleanup(cancel)
	cmd := h.Command(ctx, program, args...)
	cmd.Dir = h.home
	cmd.Env = []string{"HOME=" + h.home, "PATH=" + os.Getenv("PATH")}
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// try runs a command to completion, and returns its standard output and standard error.
func (h *host) try(program string, args ...string) (out, complaint string, err error) {
	var stderr strings.Builder
	cmd := h.command(program, args...)
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	h.t.Logf("%s: %s: %v\n%s%s", h.name, args[0], err, stdout, &stderr)
	return string(stdout), stderr.String(), err
}

// run runs a command that must succeed on the first attempt.
func (h *host) run(program string, args ...string) {
	h.t.Helper()
	_, _, err := h.try(program, args...)
	check.NoError(h.t, err)
}

// succeeds repeats a command until it succeeds. On a busy machine, it may time out before it has connected to its peer.
func (h *host) succeeds(program string, args ...string) {
	h.t.Helper()
	zyretest.Wait(h.t, func() bool {
		_, _, err := h.try(program, args...)
		return err == nil
	}, "%s: %v does not succeed", h.name, args)
}

// prints repeats a command until it has this output.
func (h *host) prints(want, program string, args ...string) {
	h.t.Helper()
	zyretest.Wait(h.t, func() bool {
		out, _, err := h.try(program, args...)
		return err == nil && out == want
	}, "%s: %v does not print %q", h.name, args, want)
}

// fails repeats a command until it fails with the given text. It must never succeed.
func (h *host) fails(text, program string, args ...string) {
	h.t.Helper()
	zyretest.Wait(h.t, func() bool {
		_, complaint, err := h.try(program, args...)
		if err == nil {
			h.t.Fatalf("%s: %v succeeds", h.name, args)
		}
		return strings.Contains(complaint, text)
	}, "%s: %v does not print %s", h.name, args, text)
}

// start starts a command, which is killed at the end of the test.
func (h *host) start(program string, args ...string) *hosttest.Process {
	h.t.Helper()
	return hosttest.Start(h.t, h.command(program, args...))
}

// keep is like start, but waits until the node is ready. The command must have --json.
func (h *host) keep(program string, args ...string) *hosttest.Process {
	h.t.Helper()
	p := h.start(program, args...)
	p.AwaitReady()
	return p
}

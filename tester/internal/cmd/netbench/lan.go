package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

const iface = "eth0"

// A lan is three hosts on one switch, for one measurement.
type lan struct {
	*netlab.Lab
	a, b, relay *netlab.Host
	dir         string   // home and working directory of all processes
	env         []string // the environment of all processes
	started     []*exec.Cmd
}

// withLAN calls measure with a new LAN, and then removes the LAN with all its processes.
func withLAN(ctx context.Context, encrypted bool, measure func(context.Context, *lan) (float64, error)) (result float64, err error) {
	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	l := new(lan)
	l.Lab, err = netlab.New(ctx)
	if err != nil {
		return 0, err
	}
	defer func() {
		cancel()
		for _, cmd := range l.started {
			_ = cmd.Wait() // most have just been killed
		}
		err = errors.Join(err, l.Close(), os.RemoveAll(l.dir))
	}()
	if err := errors.Join(l.addHosts(ctx), l.makeHome(encrypted)); err != nil {
		return 0, err
	}
	return measure(ctx, l)
}

func (l *lan) addHosts(ctx context.Context) error {
	bridge, err := l.Bridge(ctx)
	if err != nil {
		return err
	}
	for i, place := range []**netlab.Host{&l.a, &l.b, &l.relay} {
		h, err := l.Host(ctx)
		if err != nil {
			return err
		}
		*place = h
		h.OnlyIPv4() // a new IPv6 address is unusable for a second, which would be measured
		addr := netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)})
		if err := h.Plug(ctx, iface, bridge, netip.PrefixFrom(addr, 24)); err != nil {
			return err
		}
	}
	return nil
}

func (l *lan) makeHome(encrypted bool) (err error) {
	l.dir, err = os.MkdirTemp("", "netbench")
	if err != nil {
		return err
	}
	l.env = []string{"HOME=" + l.dir, "PATH=" + os.Getenv("PATH")}
	if !encrypted {
		return nil
	}
	secret := filepath.Join(l.dir, "secret")
	l.env = append(l.env, "ZYRE_SECRET_FILE="+secret)
	return os.WriteFile(secret, []byte("a passphrase for a benchmark\n"), 0o600)
}

// dropIncomingTCP gives a host a firewall that accepts no connections.
func dropIncomingTCP(ctx context.Context, h *netlab.Host) error {
	const rules = `table inet firewall {
		chain input {
			type filter hook input priority 0
			iif lo accept
			ct state established accept
			meta l4proto tcp drop
		}
	}`
	if out, err := h.Command(ctx, "nft", rules).CombinedOutput(); err != nil {
		return fmt.Errorf("nft: %w: %s", err, out)
	}
	return nil
}

// isolate separates a from b, and starts the relay.
func (l *lan) isolate(ctx context.Context) error {
	if err := l.Split(ctx, iface, []*netlab.Host{l.a}, []*netlab.Host{l.b}); err != nil {
		return err
	}
	_, err := l.startReady(ctx, l.relay, "listen", "--relay")
	return err
}

// A process is a running command of zyre.
type process struct {
	cmd   *exec.Cmd
	lines *bufio.Scanner
}

func (l *lan) start(ctx context.Context, h *netlab.Host, args ...string) (*process, error) {
	cmd := h.Command(ctx, *program, args...)
	cmd.Dir = l.dir
	cmd.Env = l.env
	cmd.Stderr = new(strings.Builder)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	l.started = append(l.started, cmd)
	return &process{cmd, bufio.NewScanner(out)}, nil
}

// startReady starts a command with --json, and waits until its node listens.
func (l *lan) startReady(ctx context.Context, h *netlab.Host, args ...string) (*process, error) {
	p, err := l.start(ctx, h, append(args, "--json")...)
	if err != nil {
		return nil, err
	}
	_, err = p.await(`"READY"`)
	return p, err
}

// await returns the next line of output that contains all the texts.
func (p *process) await(texts ...string) (string, error) {
	for p.lines.Scan() {
		matches := true
		for _, text := range texts {
			matches = matches && strings.Contains(p.lines.Text(), text)
		}
		if matches {
			return p.lines.Text(), nil
		}
	}
	err := p.cmd.Wait()
	return "", fmt.Errorf("%v exited (%v) before it printed %v\n%s", p.cmd, err, texts, p.cmd.Stderr)
}

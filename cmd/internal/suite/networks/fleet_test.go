//go:build long && linux

package networks

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/roster"
)

// A fleet is two gateways, a laptop and many devices on one IPv4 subnet.
type fleet struct {
	*lab
	laptop   *host
	gateways []*host
	size     int     // number of devices
	devices  []*host // the first devices, which run the real program
	crowds   []*host // the others; their flags are roster directories
}

const (
	maxRealDevices = 10
	crowdSize      = 100
)

func deviceName(i int) string { return fmt.Sprint("d", i) }

// newFleetRoster returns a directory with the roster directory of each member. The first n devices have
// the role "first-n", for each n in sizes.
func newFleetRoster(t *testing.T, sizes ...int) string {
	l := &lab{T: t, dir: t.TempDir()}
	owner := filepath.Join(l.dir, "laptop")
	l.must(roster.Init(owner, "laptop"))
	roles := map[string][]string{"gw0": nil, "gw1": nil}
	for _, size := range sizes {
		for i := range size {
			roles[deviceName(i)] = append(roles[deviceName(i)], fmt.Sprint("first-", size))
		}
	}
	for name := range roles {
		l.must(roster.Add(owner, filepath.Join(l.dir, name), name, roles[name]...))
	}
	newest, err := os.ReadFile(filepath.Join(owner, "roster"))
	l.must(err)
	for name := range roles {
		l.must(os.WriteFile(filepath.Join(l.dir, name, "roster"), newest, 0o600))
	}
	return l.dir
}

func newFleet(l *lab, rosters string, size int) *fleet {
	subnet := l.subnet()
	add := func(name string, number int) *host {
		h := l.host(name).ipv4Only().plug("eth0", subnet, fmt.Sprintf("10.1.%d.%d/16", number/200, 1+number%200))
		h.flags = []string{"--roster", filepath.Join(rosters, name)}
		return h
	}
	f := &fleet{lab: l, size: size, gateways: []*host{add("gw0", 0), add("gw1", 1)}, laptop: add("laptop", 2)}
	for i := range min(size, maxRealDevices) {
		f.devices = append(f.devices, add(deviceName(i), 3+i))
	}
	for first := maxRealDevices; first < size; first += crowdSize {
		h := add(deviceName(first), 3+first)
		h.flags = nil
		for i := first; i < min(first+crowdSize, size); i++ {
			h.flags = append(h.flags, filepath.Join(rosters, deviceName(i)))
		}
		f.crowds = append(f.crowds, h)
	}
	return f
}

// A daemon is a zyre pipe whose output is counted instead of logged. It answers every call.
type daemon struct {
	pid      int
	kill     func()
	key      string // set before ready is closed
	ready    chan struct{}
	enters   atomic.Int64
	exits    atomic.Int64
	messages atomic.Int64
}

func (h *host) startDaemon(flags []string, requests ...rpcMessage) *daemon {
	return h.runDaemon(h.zyre(h.lab.Context(), append([]string{"pipe"}, flags...)), requests)
}

func (h *host) runDaemon(cmd *exec.Cmd, requests []rpcMessage) *daemon {
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	h.lab.must(err)
	out, err := cmd.StdoutPipe()
	h.lab.must(err)
	h.lab.must(cmd.Start())
	d := &daemon{pid: cmd.Process.Pid, ready: make(chan struct{})}
	d.kill = sync.OnceFunc(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	h.lab.Cleanup(d.kill)
	encoder := json.NewEncoder(in)
	h.lab.must(sendAll(encoder, requests))
	go d.serve(out, encoder, io.Discard)
	return d
}

func sendAll(encoder *json.Encoder, requests []rpcMessage) error {
	for _, request := range requests {
		request.Version = "2.0"
		if err := encoder.Encode(request); err != nil {
			return err
		}
	}
	return nil
}

func (l *lab) awaitReady(daemons ...*daemon) {
	for _, d := range daemons {
		select {
		case <-d.ready:
		case <-time.After(waitTimeout):
			l.Fatalf("process %d has not started", d.pid)
		}
	}
}

func (d *daemon) serve(out io.Reader, in *json.Encoder, messages io.Writer) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		var m rpcMessage
		switch {
		case json.Unmarshal(lines.Bytes(), &m) != nil:
		case m.Method == "call":
			in.Encode(rpcMessage{Version: "2.0", ID: m.ID, Result: fields{"text": "done"}})
		case m.Method == "message":
			d.messages.Add(1)
			fmt.Fprintln(messages, lines.Text())
		case m.Method != "event":
		case m.Params["type"] == "READY":
			d.key, _ = m.Params["key"].(string)
			close(d.ready)
		case m.Params["type"] == "ENTER":
			d.enters.Add(1)
		case m.Params["type"] == "EXIT":
			d.exits.Add(1)
		}
	}
}

// deviceRequests gives a node a reading, settings, a service and a firmware inbox.
func deviceRequests(name string) []rpcMessage {
	return []rpcMessage{
		{Method: "serve", Params: fields{"service": "led"}},
		{Method: "subscribe", Params: fields{"filter": "notices"}},
		{Method: "publish", Params: fields{"topic": "readings/" + name, "text": "21.5", "retain": true}},
		{Method: "map.watch", Params: fields{"map": "settings"}},
		{Method: "receive", Params: fields{"dir": name + ".inbox"}},
	}
}

// startDevices returns the real devices, which get the flags, followed by the crowds.
func (f *fleet) startDevices(flags ...string) (all []*daemon) {
	for _, h := range f.devices {
		all = append(all, h.startDaemon(flags, deviceRequests(h.name)...))
	}
	self, err := os.Executable()
	f.must(err)
	for _, h := range f.crowds {
		all = append(all, h.runDaemon(h.command(f.Context(), self, []string{crowdArgument}), nil))
	}
	f.awaitReady(all...)
	return all
}

// The requests of a gateway.
var (
	readReadings = rpcMessage{Method: "subscribe", Params: fields{"filter": "readings/#"}}
	keepSettings = rpcMessage{Method: "map.keep", Params: fields{"map": "settings", "file": "settings.map"}}
)

func (f *fleet) startGateway(i int) *daemon {
	return f.gateways[i].startDaemon(nil, readReadings, keepSettings)
}

// awaitReadings waits until each gateway is connected to all devices, and has their readings.
func (f *fleet) awaitReadings(gateways ...*daemon) {
	f.Helper()
	f.poll(2*waitTimeout, func() error {
		for _, g := range gateways {
			peers := g.enters.Load() - g.exits.Load()
			if min(peers, g.messages.Load()) < int64(f.size) {
				return fmt.Errorf("a gateway has %d peers and %d readings", peers, g.messages.Load())
			}
		}
		return nil
	})
}

// run runs a command on the laptop. It must succeed, and print text exactly count times.
func (f *fleet) run(count int, text string, args ...string) {
	f.Helper()
	ctx, cancel := context.WithTimeout(f.Context(), processTimeout)
	defer cancel()
	cmd := f.laptop.zyre(ctx, args)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if got := bytes.Count(out, []byte(text)); err != nil || got != count {
		f.Errorf("%v: %v; printed %q %d times, want %d\n%.1000s\n%.2000s", args, err, text, got, count, out, &stderr)
	}
}

func (h *host) zyre(ctx context.Context, args []string) *exec.Cmd {
	return h.command(ctx, *program, args)
}

// command returns a command with the flags and the home directory of the host.
func (h *host) command(ctx context.Context, path string, args []string) *exec.Cmd {
	cmd := h.Command(ctx, path, slices.Concat(args, h.flags)...)
	cmd.Dir = h.home
	cmd.Env = []string{"HOME=" + h.home, "PATH=" + os.Getenv("PATH")}
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

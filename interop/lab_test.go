//go:build interop

package interop

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/zyre"
)

// A cableHost is a host in a lab of its test.
type cableHost struct {
	*netlab.Host
	t *testing.T
}

// newLab returns a lab that ends with the test. It skips the test if there can be none.
func newLab(t *testing.T) *netlab.Lab {
	t.Helper()
	if err := netlab.Able(); err != nil {
		t.Skip(err)
	}
	lab, err := netlab.New(t.Context())
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, lab.Close()) })
	return lab
}

// newCableHost creates a host that has only a loopback interface. It turns off duplicate address
// detection, so that addresses work at once.
func newCableHost(t *testing.T, lab *netlab.Lab) *cableHost {
	t.Helper()
	host, err := lab.Host(t.Context())
	check.NoError(t, err)
	h := &cableHost{host, t}
	h.run("sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad")
	return h
}

// on returns the command that starts a program on the host. It execs the program, so there is
// no process in between.
func (h *cableHost) on(argv ...string) []string {
	return append(h.Command(h.t.Context(), "env").Args, argv...)
}

// run runs a program on the host and returns what it prints.
func (h *cableHost) run(argv ...string) string {
	h.t.Helper()
	argv = h.on(argv...)
	out, err := exec.Command(argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		h.t.Fatalf("%v: %v\n%s", argv, err, out)
	}
	return string(out)
}

func (h *cableHost) ip(args ...string) { h.t.Helper(); h.run(append([]string{"ip"}, args...)...) }

// drop makes the host's firewall drop packets that match an nftables expression, such as "tcp
// dport 1-65535".
func (h *cableHost) drop(match string) { h.t.Helper(); h.filter(match + " drop") }

func (h *cableHost) filter(rule string) {
	h.t.Helper()
	h.run("nft", "add table inet zyre; add chain inet zyre in { type filter hook input priority 0; }; add rule inet zyre in "+rule)
}

// twoHosts returns two hosts that are connected by their interfaces eth0, with link-local IPv6
// addresses. Each pair of addrs holds further addresses of them, as CIDRs.
func twoHosts(t *testing.T, addrs ...[2]string) (a, b *cableHost) {
	t.Helper()
	lab := newLab(t)
	lan, err := lab.Bridge(t.Context())
	check.NoError(t, err)
	var hosts [2]*cableHost
	for i := range hosts {
		h := newCableHost(t, lab)
		h.OnlyIPv4() // the kernel adds no address by itself
		linkLocal := netip.MustParsePrefix(fmt.Sprintf("fe80::%d/64", i+1))
		check.NoError(t, h.Plug(t.Context(), "eth0", lan, linkLocal))
		for _, pair := range addrs {
			h.ip("addr", "add", pair[i], "dev", "eth0")
		}
		hosts[i] = h
	}
	return hosts[0], hosts[1]
}

var buildZyre = sync.OnceValues(func() (string, error) {
	path := filepath.Join(os.TempDir(), fmt.Sprintf("zyre-interop-%d", os.Getpid()))
	out, err := exec.Command("go", "build", "-o", path, "../cmd/zyre").CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, out)
	}
	return path, err
})

// TestMain removes the program that buildZyre built.
func TestMain(m *testing.M) {
	if site := os.Getenv(membersOf); site != "" {
		if err := runMembers(site); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	code := hosttest.Isolate(func() int {
		os.Unsetenv("ZYRE_INTERFACE") // the peers are in another network namespace
		return m.Run()
	})
	_ = os.Remove(filepath.Join(os.TempDir(), fmt.Sprintf("zyre-interop-%d", os.Getpid())))
	os.Exit(code)
}

// zyreBinary returns the path of the program zyre, built for this run.
func zyreBinary(t *testing.T) string {
	t.Helper()
	path, err := buildZyre()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// listener is a running "zyre listen --json".
type listener struct {
	*transcript[heard]
	t    *testing.T
	cmd  *exec.Cmd
	self heard
}

// heard is a line of its output.
type heard struct {
	Type, Peer, Name, Endpoint, Reason, Group string
	Frames                                    []string
}

// listen starts a node on the host and stops it at the end of the test.
func (h *cableHost) listen(name string, flags ...string) *listener {
	h.t.Helper()
	argv := h.on(append([]string{zyreBinary(h.t), "listen", "--json", "--name", name, "--interface", "eth0"}, flags...)...)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env = append(os.Environ(), "ZYRE_INTERFACE=")
	cmd.Stderr = h.t.Output()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		h.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		h.t.Fatal(err)
	}
	l := &listener{transcript: newTranscript[heard](), t: h.t, cmd: cmd}
	read := make(chan struct{})
	go func() {
		defer close(read)
		l.read(stdout)
	}()
	h.t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		<-read
		_ = cmd.Wait()
	})
	l.self = l.await(within(h.t, stepTimeout), "READY", "")
	return l
}

func (l *listener) read(stdout io.Reader) {
	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		var e heard
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			e.Type = fmt.Sprintf("unreadable line %.100q: %v", lines.Text(), err)
		}
		l.add(e)
	}
	l.end(io.EOF)
}

// await returns the next event of that type from the peer with that name. The name "" matches
// every peer.
func (l *listener) await(ctx context.Context, kind, name string) heard {
	l.t.Helper()
	e, _, err := l.take(ctx, func(e *heard) bool { return e.Type == kind && (name == "" || e.Name == name) })
	if err != nil {
		l.t.Fatalf("no %s of %q: %v\n%v", kind, name, err, l.transcript)
	}
	return e
}

// refute fails the test if there was an event of that type.
func (l *listener) refute(kind string) {
	l.t.Helper()
	if n := l.count(func(e *heard) bool { return e.Type == kind }); n > 0 {
		l.t.Errorf("%d times %s\n%v", n, kind, l.transcript)
	}
}

// quietFor fails the test if there is an event of that type within d.
func (l *listener) quietFor(d time.Duration, kind string) {
	l.t.Helper()
	e, _, err := l.take(within(l.t, d), func(e *heard) bool { return e.Type == kind })
	if err == nil {
		l.t.Errorf("%+v\n%v", e, l.transcript)
	}
}

// whisper sends a message to a node, from a new node on the host.
func (h *cableHost) whisper(to, text string, flags ...string) {
	h.t.Helper()
	argv := append([]string{zyreBinary(h.t), "whisper", "--interface", "eth0", "--name", "messenger"}, flags...)
	h.run(append(argv, to, text)...)
}

// peerID returns the ID of the listening node.
func (l *listener) peerID() zyre.ID {
	l.t.Helper()
	id, err := zyre.ParseID(l.self.Peer)
	if err != nil {
		l.t.Fatal(err)
	}
	return id
}

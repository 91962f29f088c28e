//go:build long && linux

package networks

import (
	"context"
	"flag"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

var program = flag.String("program", "", "absolute `path` of the zyre program")

const (
	// waitTimeout is how long a test waits for a peer or a path. Only a failing test waits that long.
	waitTimeout = time.Minute
	// processTimeout limits the lifetime of a process, and thereby every wait for its output.
	processTimeout = 3 * time.Minute
	pollInterval   = 100 * time.Millisecond
)

// A lab is the networks and hosts of one test.
type lab struct {
	*testing.T
	net *netlab.Lab
	dir string
	// security has the flags that enable encryption on the hosts that are added later.
	security []string
}

// newLab makes the test parallel, or skips it if it cannot run.
func newLab(t *testing.T) *lab {
	t.Parallel()
	return newSerialLab(t)
}

// newSerialLab is like newLab for a measurement, beside which nothing may run.
func newSerialLab(t *testing.T) *lab {
	if *program == "" {
		t.Skip("needs the flag -program: run make networks")
	}
	if err := netlab.Able(); err != nil {
		t.Skip(err)
	}
	l := &lab{T: t, dir: t.TempDir()}
	var err error
	l.net, err = netlab.New(t.Context())
	l.must(err)
	t.Cleanup(func() { l.must(l.net.Close()) })
	return l
}

func (l *lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// usePassphrase encrypts the mesh with a passphrase.
func usePassphrase(l *lab) {
	path := filepath.Join(l.dir, "secret")
	l.must(os.WriteFile(path, []byte("a passphrase for one test\n"), 0o600))
	l.security = []string{"--secret-file", path}
}

// useKeys encrypts the mesh without a passphrase, which saves each process the key derivation.
func useKeys(l *lab) { l.security = []string{"--allow", "any"} }

// poll calls check until it returns nil, and fails with its last error after timeout.
func (l *lab) poll(timeout time.Duration, check func() error) {
	l.Helper()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	deadline := time.Now().Add(timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			l.Fatalf("after %v: %v", timeout, err)
		}
		<-ticker.C
	}
}

// subnet adds a network without hosts.
func (l *lab) subnet() *netlab.Bridge {
	bridge, err := l.net.Bridge(l.Context())
	l.must(err)
	return bridge
}

// A host is a network namespace with its own home directory.
type host struct {
	*netlab.Host
	lab   *lab
	name  string   // also of its nodes
	home  string   // also the working directory
	flags []string // of all its nodes
	key   string   // public key of its nodes; empty without encryption
}

// host adds a host without interfaces.
func (l *lab) host(name string) *host {
	h := &host{lab: l, name: name, home: filepath.Join(l.dir, name)}
	l.must(os.Mkdir(h.home, 0o700))
	var err error
	h.Host, err = l.net.Host(l.Context())
	l.must(err)
	if l.security != nil {
		cert, err := curve.Generate()
		l.must(err)
		l.must(cert.Save(filepath.Join(h.home, "cert")))
		h.key = cert.PublicKey().String()
		h.flags = append([]string{"--cert", "cert"}, l.security...)
	}
	return h
}

// plug adds an interface with an address such as 10.1.0.1/24, and returns h.
func (h *host) plug(iface string, subnet *netlab.Bridge, addr string) *host {
	h.lab.must(h.Plug(h.lab.Context(), iface, subnet, netip.MustParsePrefix(addr)))
	return h
}

// ipv4Only disables IPv6 on the interfaces that are plugged in later, and returns h.
func (h *host) ipv4Only() *host {
	h.OnlyIPv4()
	return h
}

// exec runs a system command, which must succeed.
func (h *host) exec(name string, args ...string) {
	h.lab.Helper()
	if out, err := h.Command(h.lab.Context(), name, args...).CombinedOutput(); err != nil {
		h.lab.Fatalf("%s: %s %v: %v\n%s", h.name, name, args, err, out)
	}
}

// route sets the default gateway, and returns h.
func (h *host) route(gateway string) *host {
	h.exec("ip", "route", "add", "default", "via", gateway)
	return h
}

// forward makes the host a router.
func (h *host) forward() { h.exec("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward") }

// firewall applies nftables rules to incoming packets. Like a desktop firewall, it always accepts
// loopback traffic and the packets of established connections.
func (h *host) firewall(rules ...string) {
	h.exec("nft", fmt.Sprintf(`table inet firewall {
		chain input {
			type filter hook input priority 0
			iif lo accept
			ct state established,related accept
			%s
		}
	}`, strings.Join(rules, "\n")))
}

// Rules for host.firewall.
const (
	dropTCP        = "meta l4proto tcp drop"
	dropEverything = "meta l4proto { tcp, udp } drop"
)

// container adds a container behind h, with the address and the NAT of Docker's default bridge.
// h must reach the LAN through eth0.
func (h *host) container(name string) *host {
	docker := h.lab.subnet()
	h.plug("docker0", docker, "172.17.0.1/16")
	h.forward()
	h.exec("nft", `table ip docker {
		chain postrouting {
			type nat hook postrouting priority 100
			oifname eth0 masquerade
		}
		chain prerouting {
			type nat hook prerouting priority -100
		}
	}`)
	return h.lab.host(name).ipv4Only().plug("eth0", docker, "172.17.0.2/16").route("172.17.0.1")
}

// publishPort forwards a TCP port of h to its container, like docker run --publish.
func (h *host) publishPort(port string) {
	h.exec("nft", "add rule ip docker prerouting iifname eth0 tcp dport "+port+" dnat to 172.17.0.2")
}

// fields is a line of JSON output, or a part of one.
type fields = hosttest.Fields

// start starts a command of zyre with the flags of the host. The end of the test kills it.
func (h *host) start(args ...string) *hosttest.Process {
	h.lab.Helper()
	ctx, cancel := context.WithTimeout(h.lab.Context(), processTimeout)
	h.lab.Cleanup(cancel)
	if !slices.Contains(args, "--name") {
		args = append(args, "--name", h.name)
	}
	return hosttest.StartWithInput(h.lab.T, h.zyre(ctx, append(args, "--json")))
}

// startReady is like start, but waits until the node listens.
func (h *host) startReady(args ...string) *hosttest.Process {
	h.lab.Helper()
	p := h.start(args...)
	p.AwaitReady()
	return p
}

// stop interrupts commands and waits until they have exited, so that their ports are free.
func stop(processes ...*hosttest.Process) {
	for _, p := range processes {
		p.Signal(os.Interrupt)
	}
	for _, p := range processes {
		p.Wait() // the exit code after an interrupt is not under test
	}
}

package netlab

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os/exec"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/tester/internal/poll"
)

// Host is a virtual host, implemented as a network namespace.
type Host struct {
	lab      *Lab
	n        int
	ns       string
	ports    map[string]string // ports of its interfaces at their bridges; guarded by lab.mu
	radios   map[string]*relay // its interfaces on a radio; guarded by lab.mu
	ipv4Only bool              // no interface gets an IPv6 address
}

// OnlyIPv4 disables IPv6 on interfaces that are added later.
func (h *Host) OnlyIPv4() { h.ipv4Only = true }

// Plug adds an interface on a bridge, with an address, and waits until it is usable. Interface
// names are limited to 8 bytes.
func (h *Host) Plug(ctx context.Context, iface string, b *Bridge, addr netip.Prefix) error {
	port := fmt.Sprintf("p%d-%s", h.n, iface)
	if len(iface) == 0 || len(iface) > 8 {
		return fmt.Errorf("netlab: interface name %q: must be 1 to 8 bytes", iface)
	}
	h.lab.mu.Lock()
	h.ports[iface] = port
	if b.relay != nil {
		h.radios[iface] = b.relay
	}
	h.lab.mu.Unlock()
	up := []string{addAddr(iface, addr), "link set " + iface + " up"}
	if h.ipv4Only {
		up = append([]string{"link set " + iface + " addrgenmode none"}, up...)
	}
	if b.relay != nil {
		return b.relay.plug(ctx, h, iface, addr, up)
	}
	err := errors.Join(
		ip(ctx, h.ns, fmt.Sprintf("link add %s type veth peer name %s netns %s", iface, port, h.lab.bridgeNamespace)),
		ip(ctx, h.lab.bridgeNamespace, fmt.Sprintf("link set %s master %s", port, b.name), "link set "+port+" up"),
		ip(ctx, h.ns, up...),
	)
	if err != nil {
		return err
	}
	return h.awaitUp(ctx, iface)
}

// Dummy adds an interface that other hosts cannot reach, like docker0.
func (h *Host) Dummy(ctx context.Context, iface string, addr netip.Prefix) error {
	return ip(ctx, h.ns, fmt.Sprintf("link add %s type bridge", iface), addAddr(iface, addr), "link set "+iface+" up")
}

func addAddr(iface string, addr netip.Prefix) string {
	if addr.Addr().Is6() { // IPv6 has no broadcasts
		return fmt.Sprintf("addr add %s dev %s", addr, iface)
	}
	return fmt.Sprintf("addr add %s brd + dev %s", addr, iface)
}

// awaitUp waits until the kernel reports the link as up.
func (h *Host) awaitUp(ctx context.Context, iface string) error {
	var err error
	late := poll.Within(ctx, 5*time.Second, 10*time.Millisecond, func() bool {
		var out string
		out, err = pipe(ctx, "", "ip", "-n", h.ns, "-br", "link", "show", iface)
		return err != nil || strings.Contains(out, " UP ")
	})
	if late != nil {
		return fmt.Errorf("netlab: interface %s did not come up: %w", iface, late)
	}
	return err
}

// AddAddr adds an address to an interface.
func (h *Host) AddAddr(ctx context.Context, iface string, addr netip.Prefix) error {
	return ip(ctx, h.ns, addAddr(iface, addr))
}

// DelAddr removes an address from an interface.
func (h *Host) DelAddr(ctx context.Context, iface string, addr netip.Prefix) error {
	return ip(ctx, h.ns, fmt.Sprintf("addr del %s dev %s", addr, iface))
}

// Renumber replaces an address of an interface, as DHCP does.
func (h *Host) Renumber(ctx context.Context, iface string, from, to netip.Prefix) error {
	return ip(ctx, h.ns, fmt.Sprintf("addr del %s dev %s", from, iface), addAddr(iface, to))
}

// Down takes an interface down.
func (h *Host) Down(ctx context.Context, iface string) error {
	return ip(ctx, h.ns, "link set "+iface+" down")
}

// Up brings an interface up, and waits until it is usable.
func (h *Host) Up(ctx context.Context, iface string) error {
	if err := ip(ctx, h.ns, "link set "+iface+" up"); err != nil {
		return err
	}
	return h.awaitUp(ctx, iface)
}

// Command is exec.CommandContext for a program on this host. Signals reach the program
// itself.
func (h *Host) Command(ctx context.Context, name string, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "ip", append([]string{"netns", "exec", h.ns, name}, args...)...)
}

package zyre

import (
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// A node with a roster remembers where it has reached other members, and dials them at its next
// start. A host that receives no beacons therefore needs Config.Peers only once.

// loadAddresses adds the remembered addresses to the static endpoints, and announces a fixed
// port unless the node is a leaf. Call it after secure, checkDiscovery and checkInbox.
func (s *settings) loadAddresses(cfg *Config) error {
	guard := s.auth.guardOrNil()
	if guard.Roster() == nil {
		return nil
	}
	if isFixedPort(cfg.Listen) && !cfg.Leaf {
		s.engine.Headers = append(s.engine.Headers, zre.Header{Name: access.FixedPortHeader, Value: "1"})
	}
	stored, err := guard.Roster().AddressBook().Addresses()
	if err != nil && cfg.Logger != nil {
		cfg.Logger.Warn("cannot read the remembered addresses of members", "error", err)
	}
	for _, a := range stored {
		_, listed := guard.Policy().Member(a.Key)
		named := slices.Contains(s.engine.Static, node.Target{Endpoint: a.Endpoint, Key: a.Key})
		if listed && !named && a.BeaconPort == meshPort(s.beacon.Port) {
			s.engine.Static = append(s.engine.Static, node.Target{Endpoint: a.Endpoint, Key: a.Key, Remembered: true})
		}
	}
	return nil
}

// isFixedPort reports whether a valid Config.Listen names one port.
func isFixedPort(listen string) bool {
	_, ports, _ := parseListen(listen)
	return strings.Trim(ports, "0") != "" && !strings.Contains(ports, "-")
}

// meshPort returns access.Address.BeaconPort for a node. One without beacons counts as part of
// the default mesh.
func meshPort(beaconPort int) uint16 {
	if beaconPort <= 0 {
		return defaultBeaconPort
	}
	return uint16(beaconPort)
}

// withAddressBook extends run, the goroutine of a roster, so that it also keeps book up to date.
// Call it before the node has peers.
func (n *Node) withAddressBook(book access.AddressBook, run func(stop <-chan struct{})) func(stop <-chan struct{}) {
	changed := make(chan struct{}, 1)
	n.auth.guard.OnChange(func() { clock.Wake(changed) })
	n.Observe(Observer{Event: func(ev *Event) {
		if ev.Kind == Enter && ev.Headers[access.FixedPortHeader] != "" {
			clock.Wake(changed)
		}
	}})
	return func(stop <-chan struct{}) {
		lastFailure := ""
		save := func() { lastFailure = n.saveAddresses(book, lastFailure) }
		// The last update follows run, which may still apply a roster after stop is closed. It
		// also records sessions that have moved to another address, which causes no event.
		defer save()
		done := make(chan struct{})
		go func() {
			defer close(done)
			run(stop)
		}()
		for {
			select {
			case <-changed:
				save()
			case <-done:
				return
			}
		}
	}
}

// saveAddresses updates book. The book is only a cache, so an error is logged, unless it repeats
// lastFailure. The result is the text of the error. The caller must not hold mu.
func (n *Node) saveAddresses(book access.AddressBook, lastFailure string) (failure string) {
	err := book.Remember(n.reachedAddresses(), n.auth.guard.Policy())
	if err == nil {
		return ""
	}
	if err.Error() == lastFailure {
		return lastFailure
	}
	level := slog.LevelWarn
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		level = slog.LevelInfo // a read-only directory is usually intended, and every command would warn
	}
	n.logLimiter.writeAt(level, &node.Note{Text: "cannot save the addresses of members", Info: err.Error()})
	return err.Error()
}

// reachedAddresses returns the fixed ports of other members that this node has dialed itself.
func (n *Node) reachedAddresses() (reached []access.Address) {
	port := meshPort(n.beacon.socket.Report().Port)
	n.mu.Lock()
	peers := n.mu.engine.Known()
	n.mu.Unlock()
	for i := range peers {
		p := &peers[i]
		dialed := p.Entered && p.Out == node.Direct
		if !dialed || p.Headers[access.FixedPortHeader] == "" {
			continue
		}
		key := authenticatedKey(p.Headers)
		endpoint, err := zre.ParseEndpoint(zone.Strip(p.Endpoint))
		if _, isLiteral := endpoint.Addr(); err == nil && isLiteral && key != n.auth.cert.PublicKey() {
			reached = append(reached, access.Address{Key: key, BeaconPort: port, Endpoint: endpoint})
		}
	}
	return reached
}

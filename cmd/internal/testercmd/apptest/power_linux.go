package apptest

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
)

// A connection is a TCP connection as seen from one host.
type connection struct{ local, peer netip.AddrPort }

// powerOff disconnects and kills the frozen hosts of a power fault. Their kernel keeps running, so it must
// also forget their connections. Otherwise it would deliver their unsent data and a FIN after the outage.
func (l *lab) powerOff(ctx context.Context, f *fault) error {
	if err := l.addPartition(ctx, f); err != nil {
		return err
	}
	targets := l.hostsByNumber(f.Hosts)
	canAbort := checkReset(ctx) == nil
	if !canAbort {
		l.emit(Event{Type: Note, Text: "without ss and CONFIG_INET_DIAG_DESTROY, peers may get a FIN instead of a RST after the outage"})
	}
	return forEach(targets, func(h *host) (err error) {
		if canAbort {
			h.lost, err = h.dropConnections(ctx)
			if err != nil {
				return err
			}
		}
		h.kill()
		return h.disk.cutPower()
	})
}

// powerOn reconnects and restarts the hosts of a power fault.
func (l *lab) powerOn(ctx context.Context, f *fault) error {
	if err := l.removePartition(ctx, f); err != nil {
		return err
	}
	targets := l.hostsByNumber(f.Hosts)
	if err := forEach(targets, func(h *host) error { return h.tickle(ctx, h.lost) }); err != nil {
		return fmt.Errorf("resetting half-open connections: %w", err)
	}
	return l.startPrograms(targets...)
}

// dropConnections aborts the host's TCP connections, and returns those that a peer may still have open.
func (h *host) dropConnections(ctx context.Context) ([]connection, error) {
	table, err := h.tool(ctx, "ss", "--tcp", "--numeric", "--no-header", "state", "connected", "exclude", "time-wait")
	if err != nil {
		return nil, err
	}
	return parseConnections(table), h.resetConnections(ctx)
}

// boundDevice matches what ss appends to the address of a socket that is bound to an interface.
var boundDevice = regexp.MustCompile(`%[^:\]]+`)

// parseConnections returns the connections in the output of ss that may lead to another host.
func parseConnections(table string) []connection {
	var all []connection
	for line := range strings.Lines(boundDevice.ReplaceAllString(table, "")) {
		var ends []netip.AddrPort
		for word := range strings.FieldsSeq(line) {
			end, err := netip.ParseAddrPort(word)
			address := end.Addr().Unmap()
			if err == nil && address.Is4() && !address.IsLoopback() {
				ends = append(ends, netip.AddrPortFrom(address, end.Port()))
			}
		}
		if len(ends) == 2 {
			all = append(all, connection{ends[0], ends[1]})
		}
	}
	return all
}

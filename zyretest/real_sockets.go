package zyretest

import (
	"context"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// Go has no hook for the sockets that a program opens itself. Three checks find them: refuseDials
// stops a dial with the host's context, socketWatch sees a socket that stays open, and the
// watchdog sees a goroutine that waits for one.

const useNetwork = "in a simulation, use the sockets of Node.Network, or replace this part in the test"

// init keeps http.Get and the like from dialing in a simulation. It changes nothing outside.
func init() {
	transport, ok := http.DefaultTransport.(*http.Transport)
	if !ok || transport.DialContext == nil {
		return
	}
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if virtual.Active() && httptrace.ContextClientTrace(ctx) == nil {
			return nil, fmt.Errorf("zyretest: no real socket to %s: %s", address, useNetwork)
		}
		return dial(ctx, network, address)
	}
}

// refuseDials returns a context that stops package net from dialing or resolving names. The trace hooks
// cannot return an error, so they cancel the program, and exit the goroutine as t.Fatal does.
func (r *run) refuseDials(ctx context.Context) context.Context {
	refuse := func(address string) {
		r.fail("the program opened a real socket to %s: %s", address, useNetwork)
		r.cancel()
		runtime.Goexit()
	}
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		DNSStart:     func(query httptrace.DNSStartInfo) { refuse(query.Host) },
		ConnectStart: func(_, address string) { refuse(address) },
	})
}

// socketWatch counts the sockets of the process. It is disabled if anything else runs alongside the
// simulation, because a socket cannot be traced to the goroutine that opened it.
type socketWatch struct {
	on    bool
	count int
}

// watchSockets must be called by the goroutine of the test, before the simulation.
func watchSockets() socketWatch {
	othersRun := slices.ContainsFunc(goroutines()[1:], goroutine.mayOpenSockets)
	return socketWatch{on: !othersRun, count: countSockets()}
}

// mayOpenSockets reports whether g may run code of a test while the caller's test runs.
func (g goroutine) mayOpenSockets() bool {
	_, frames, _ := strings.Cut(g.stack, "\n")
	waitsForTests := g.state == "chan receive" && strings.HasPrefix(frames, "testing.")
	// On a busy machine, a test can begin before the goroutine that started it has begun to wait.
	startsTest := strings.HasPrefix(frames, "testing.(*T).Run(")
	runsFinalizers := strings.Contains(frames, "\ncreated by runtime.")
	return !waitsForTests && !startsTest && !runsFinalizers
}

// countSockets returns the number of open sockets, or 0 on a system that does not list them.
func countSockets() int {
	entries, _ := os.ReadDir("/dev/fd")
	count := 0
	for _, entry := range entries {
		if info, err := os.Stat("/dev/fd/" + entry.Name()); err == nil && info.Mode()&fs.ModeSocket != 0 {
			count++
		}
	}
	return count
}

// checkSockets fails the test if there is a new socket, which one of the suspects has opened.
func (l *LAN) checkSockets(suspects ...*Host) {
	l.watchdog.haltIfAbandoned()
	if !l.sockets.on {
		return
	}
	before := l.sockets.count
	l.sockets.count = countSockets()
	if l.sockets.count > before {
		l.t.Errorf("at or before %s, a real socket was opened by the test or by one of the hosts %v: %s", l.faultLog.now(), suspects, useNetwork)
	}
}

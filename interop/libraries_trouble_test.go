//go:build interop

package interop

import (
	"context"
	"net"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// libzmq discards what it has not read from a connection as soon as the same node connects again. In
// these tests, a working connection looks dead, because our PING waits behind thousands of messages.

const (
	busyGroup = "WORK"
	// busyPause is the time that a busy application takes for each message.
	busyPause = 2 * time.Millisecond
)

// lastBeaconPort gives each busyMesh its own port, so that tests can wait in parallel. Both hosts are
// namespaces of this test run, so the ports are free.
var lastBeaconPort atomic.Int32

// A busyMesh is a node of ours, and a library's node with a busy application.
type busyMesh struct {
	t    *testing.T
	load func(*testing.T) *libraryNode
	port int // of the beacons
	us   *ours
	peer *libraryNode
}

// withEachBusyLibrary runs a test with each library in parallel, as soon as the peer has joined busyGroup.
// Our node starts between two of the peer's beacons, so the next one arrives after its HELLO, and looks like news.
func withEachBusyLibrary(t *testing.T, cfg zyre.Config, test func(ctx context.Context, m *busyMesh)) {
	t.Parallel()
	for _, library := range libraries {
		t.Run(library.name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, longStepTimeout)
			m := &busyMesh{t: t, load: library.load, port: 6000 + int(lastBeaconPort.Add(1))}
			m.startPeer(ctx)
			m.awaitBeacon()
			own := cfg
			own.BeaconPort = m.port
			m.us = startOurs(t, own)
			m.us.await(ctx, zyre.Join, m.peer.id, inGroup(busyGroup))
			test(ctx, m)
		})
	}
}

func (m *busyMesh) startPeer(ctx context.Context) {
	m.t.Helper()
	m.peer = m.load(m.t)
	m.peer.pause = busyPause
	m.peer.do("port", "port", strconv.Itoa(m.port))
	m.peer.do("join", "group", busyGroup)
	m.peer.start(ctx)
}

func (m *busyMesh) awaitBeacon() {
	m.t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{Port: m.port})
	check.NoError(m.t, err)
	defer conn.Close()
	check.NoError(m.t, conn.SetDeadline(time.Now().Add(stepTimeout)))
	_, err = conn.Read(make([]byte, 64))
	check.NoError(m.t, err)
}

// shout sends count numbered messages.
func (m *busyMesh) shout(ctx context.Context, count int) {
	m.t.Helper()
	for i := range count {
		check.NoError(m.t, m.us.Shout(ctx, busyGroup, bulk(nil, i, bulkSize)))
	}
}

// awaitShouts fails the test unless the peer receives the first count messages of shout, in order, and in one session.
func (m *busyMesh) awaitShouts(ctx context.Context, count int) {
	m.t.Helper()
	for i := range count {
		got, _, err := m.peer.events.take(ctx, func(e *programEvent) bool { return e.Event == "SHOUT" || e.Event == "EXIT" })
		isNext := got.Event == "SHOUT" && hasFrames([][]byte{bulk(nil, i, bulkSize)})(&got)
		if err != nil || !isNext {
			m.t.Fatalf("after %d of %d messages, the peer reports %s %v (%v)\nour node: %v", i, count, got.Event, got.Frames, err, m.us.events)
		}
	}
}

// wantSameSession checks that the nodes still exchange messages, and that neither has reported an EXIT.
func (m *busyMesh) wantSameSession(ctx context.Context) {
	m.t.Helper()
	m.peer.whispersBothWays(ctx, m.us, []byte("done"))
	m.us.refute(zyre.Exit, m.peer.id)
	m.peer.refute("EXIT")
}

func TestSlowLibrariesReceiveEverything(t *testing.T) {
	const count = 8000
	withEachBusyLibrary(t, zyre.Config{}, func(ctx context.Context, m *busyMesh) {
		m.shout(ctx, count)
		m.awaitShouts(ctx, count)
		m.wantSameSession(ctx)
	})
}

// The peer's beacons resume long before it has read our PING. Its kernel accepts connections throughout.
// It continues within Expired, but needs longer than that to catch up.
func TestStoppedLibrariesReceiveEverything(t *testing.T) {
	const count = 5000
	withEachBusyLibrary(t, zyre.Config{Expired: 12 * time.Second}, func(ctx context.Context, m *busyMesh) {
		m.peer.await(ctx, "ENTER", sees(m.us))
		check.NoError(m.t, m.peer.cmd.Process.Signal(syscall.SIGSTOP))
		m.shout(ctx, count)
		m.us.await(ctx, zyre.Silent, m.peer.id)
		check.NoError(m.t, m.peer.cmd.Process.Signal(syscall.SIGCONT))
		m.awaitShouts(ctx, count)
		m.wantSameSession(ctx)
	})
}

// Keeping the connection to a busy peer must not delay the EXIT of one that has crashed.
func TestRestartedLibrariesStartANewSession(t *testing.T) {
	const count = 8000
	withEachBusyLibrary(t, zyre.Config{}, func(ctx context.Context, m *busyMesh) {
		m.shout(ctx, count)
		m.awaitShouts(ctx, 100)
		crashed := m.peer
		crashed.kill()
		m.startPeer(ctx)

		exit, _ := m.us.await(within(m.t, beforeExpiry), zyre.Exit, crashed.id)
		if exit.Lost < count/2 { // the peer buffers far fewer than the other half
			m.t.Errorf("EXIT reports only %d of %d messages as lost", exit.Lost, count)
		}

		m.us.await(ctx, zyre.Join, m.peer.id, inGroup(busyGroup))
		m.shout(ctx, 100)
		m.awaitShouts(ctx, 100)
		m.wantSameSession(ctx)
	})
}

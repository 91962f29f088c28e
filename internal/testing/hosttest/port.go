package hosttest

import (
	"math/rand/v2"
	"net"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"testing"
)

// The ports are below the range that Linux, macOS and Windows use for port 0 and for
// outgoing connections. A port of that range may be taken at any moment. The count ports that follow
// them serve as their locks.
const first, count = 10_000, 11_000

var given sync.Map

// FreePort returns a port that is free for TCP and UDP on loopback, and never the same one twice. Until
// the test ends, no other test program gets that port either.
func FreePort(t testing.TB) int {
	t.Helper()
	for range 100 {
		port := first + rand.IntN(count)
		if _, again := given.LoadOrStore(port, true); !again && lock(t, port) && isFree(onLoopback(port)) {
			return port
		}
	}
	t.Fatal("no port is free for TCP and UDP")
	return 0
}

func onLoopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// lock reserves a port among all test programs on this host, and reports whether it has succeeded.
func lock(t testing.TB, port int) bool {
	socket, err := net.ListenPacket("udp", onLoopback(port+count))
	if err != nil {
		return false
	}
	t.Cleanup(func() { _ = socket.Close() }) // nothing was sent
	return true
}

// isFree binds addr, and releases it again.
func isFree(addr string) bool {
	// A program that another test starts would inherit these sockets, and keep addr bound until its exec.
	// On some other systems, package net takes this lock itself.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	tcp, err := net.Listen("tcp", addr)
	if err != nil {
		return false
	}
	defer func() { _ = tcp.Close() }()
	udp, err := net.ListenPacket("udp", addr)
	return err == nil && udp.Close() == nil
}

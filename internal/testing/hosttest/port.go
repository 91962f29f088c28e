package hosttest

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// The ports are below the range that Linux, macOS and Windows use for port 0 and for
// outgoing connections. A port of that range may be taken at any moment.
const first, count = 10_000, 22_000

var given sync.Map

// FreePort returns a port that is free for TCP and UDP on loopback, and never the same one twice.
func FreePort(t testing.TB) int {
	t.Helper()
	for range 100 {
		port := first + rand.IntN(count)
		if _, again := given.LoadOrStore(port, true); !again && isFree("127.0.0.1:"+strconv.Itoa(port)) {
			return port
		}
	}
	t.Fatal("no port is free for TCP and UDP")
	return 0
}

func isFree(addr string) bool {
	tcp, err := net.Listen("tcp", addr)
	if err != nil {
		return false
	}
	defer func() { _ = tcp.Close() }()
	udp, err := net.ListenPacket("udp", addr)
	return err == nil && udp.Close() == nil
}

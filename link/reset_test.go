package link

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A peer may be using a connection that this end gives up. It must not see a clean close, as after an exit.
func TestAnAbandonedConnectionIsReset(t *testing.T) {
	// Each function returns the peer's end of a connection that is about to be given up.
	causes := map[string]func(t *testing.T) net.Conn{
		"Reset": func(t *testing.T) net.Conn {
			client, c, r := openForRawPeer(t, router)
			c.Reset()
			if err := r.end(t); c.EndedCleanly(err) {
				t.Errorf("for this end, the connection has ended cleanly: %v", err)
			}
			return client
		},
		"write error": func(t *testing.T) net.Conn {
			client, c, _ := openForRawPeer(t, router)
			c.writer = new(writer)
			c.writeFailed(syscall.ENETDOWN)
			return client
		},
		"handshake timeout": func(t *testing.T) net.Conn {
			return listen(t, Limits{Handshake: 200 * time.Millisecond}).knock(t)
		},
		"evicted handshake": func(t *testing.T) net.Conn {
			h := listen(t, Limits{HalfOpen: 1, Handshake: time.Hour})
			oldest := h.knock(t)
			h.knock(t)
			return oldest
		},
		"full after the handshake": func(t *testing.T) net.Conn {
			h := listen(t, Limits{Conns: 1, Handshake: time.Hour})
			slow := h.knock(t)
			h.visit(t)
			write(t, slow, append(greetingBytes("NULL", 1), unhex(t, dealerReady)...))
			return slow
		},
		"memory budget": func(t *testing.T) net.Conn {
			cfg := router
			cfg.Unfinished = NewBudget(700_000)
			message := encode(frames(strings.Repeat("x", 700_000)))
			// The first message is too short to make progress, so it is the stalled one however late it is read.
			stalled, _, _ := openForRawPeer(t, cfg)
			write(t, stalled, message[:progressStep/2])
			cfg.Unfinished.wait(t, func(used int64) bool { return used > 0 })
			other, _, _ := openForRawPeer(t, cfg)
			write(t, other, message[:len(message)-1])
			return stalled
		},
	}
	for name, cause := range causes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := io.Copy(io.Discard, cause(t))
			if err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("reading ends with the error %v, want a reset", err)
			}
		})
	}
}

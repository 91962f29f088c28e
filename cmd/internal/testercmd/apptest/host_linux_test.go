package apptest

import (
	"syscall"
	"testing"
)

func TestAddressesCycle(t *testing.T) {
	h := &host{number: MaxHosts}
	for _, want := range []string{"10.77.0.30/24", "10.77.0.80/24", "10.77.0.130/24", "10.77.0.180/24", "10.77.0.80/24"} {
		if got := h.address(); got.String() != want {
			t.Errorf("after %d moves: %v, want %s", h.moves, got, want)
		}
		h.offset = h.nextOffset()
	}
}

func TestOnlyTheTestersOwnKillIsExcused(t *testing.T) {
	const exit3, sigkill = syscall.WaitStatus(3 << 8), syscall.WaitStatus(syscall.SIGKILL)
	for status, want := range map[syscall.WaitStatus]string{exit3: "exit code 3", sigkill: "signal SIGKILL"} {
		p := &process{status: status}
		if describeStatus(status) != want || p.wasKilled() {
			t.Errorf("%s: described as %s, excused: %v", want, describeStatus(status), p.wasKilled())
		}
		if p.killed.Store(true); p.wasKilled() != (status == sigkill) {
			t.Errorf("%s after a kill: excused: %v", want, p.wasKilled())
		}
	}
}

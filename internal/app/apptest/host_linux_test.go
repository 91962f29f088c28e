package apptest

import (
	"syscall"
	"testing"
)

func TestAddressesCycle(t *testing.T) {
	for moves, want := range []string{"10.77.0.31/24", "10.77.0.81/24", "10.77.0.131/24", "10.77.0.181/24", "10.77.0.31/24"} {
		if got := (&host{number: MaxHosts + 1, moves: moves}).address(); got.String() != want {
			t.Errorf("after %d moves: %v, want %s", moves, got, want)
		}
	}
}

func TestOnlyTheTestersOwnKillIsExcused(t *testing.T) {
	const exit3, sigkill = syscall.WaitStatus(3 << 8), syscall.WaitStatus(syscall.SIGKILL)
	for status, want := range map[syscall.WaitStatus]string{exit3: "exit code 3", sigkill: "signal SIGKILL"} {
		p := &process{status: status}
		if describeEnd(status) != want || p.wasKilled() {
			t.Errorf("%s: described as %s, excused: %v", want, describeEnd(status), p.wasKilled())
		}
		if p.killed.Store(true); p.wasKilled() != (status == sigkill) {
			t.Errorf("%s after a kill: excused: %v", want, p.wasKilled())
		}
	}
}

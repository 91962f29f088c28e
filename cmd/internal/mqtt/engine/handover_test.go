package engine

import (
	"strings"
	"testing"
)

func TestANewConnectionStartsWithAnEmptyWindow(t *testing.T) {
	h := started(t)
	h.mesh("a=" + strings.Repeat("x", windowBytes))
	equal(t, []int{len(h.send())}, 1)
	h.Disconnected()
	h.connect()
	if sent := h.send(); len(sent) != 1 {
		t.Fatalf("resent %d messages, want 1", len(sent))
	}
	h.Acknowledged("")
	h.wantExports(status)
}

// A bridge that has left the mesh can stay connected to the broker, but no longer knows who is online.
func TestStaleTopicsOfABridgeThatHasLeftTheMeshAreCorrected(t *testing.T) {
	h := newHarness(t)
	h.Entered("OLD", "key", "old", Profile{Started: 1}.Header())
	h.connect()
	h.state("OLD", "!zyre/bridges/old=online", "!zyre/nodes/gone=online")
	h.pass(settleTime)
	h.wantExports(status)
	h.Exited("OLD", "old")
	h.pass(0)
	h.wantExports("!zyre/nodes/old=offline", status, "!zyre/nodes/gone=offline")
}

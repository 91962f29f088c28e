package hosttest

import "testing"

func TestAPortStaysLockedUntilItsTestEnds(t *testing.T) {
	var port int
	t.Run("holder", func(t *testing.T) {
		port = FreePort(t)
		if lock(t, port) {
			t.Errorf("port %d was locked twice", port)
		}
	})
	if !lock(t, port) {
		t.Errorf("port %d is still locked", port)
	}
}

package hosttest

import (
	"net"
	"testing"
)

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

func TestAPortThatIsBoundOnlyForUDPIsNotFree(t *testing.T) {
	addr := onLoopback(FreePort(t))
	socket, err := net.ListenPacket("udp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = socket.Close() }() // nothing was sent
	if isFree(addr) {
		t.Errorf("%s counts as free while a UDP socket is bound to it", addr)
	}
}

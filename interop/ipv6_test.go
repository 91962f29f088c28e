//go:build interop

package interop

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestLinkWithoutIPv4(t *testing.T) {
	a, b := twoHosts(t)
	wire := a.tap()
	ctx := within(t, stepTimeout)
	alice := a.listen("alice")
	bob := b.listen("bob")
	for _, e := range []heard{alice.await(ctx, "ENTER", "bob"), bob.await(ctx, "ENTER", "alice")} {
		if !strings.HasPrefix(e.Endpoint, "tcp://[fe80::") || !strings.Contains(e.Endpoint, "%eth0]") {
			t.Errorf("%s was reached at %s", e.Name, e.Endpoint)
		}
	}
	b.whisper("alice", "over the link alone")
	if e := alice.await(ctx, "WHISPER", "messenger"); e.Frames[0] != "over the link alone" {
		t.Errorf("%+v", e)
	}
	alice.await(ctx, "EXIT", "messenger")
	// A doctor receives the endpoints that the others see. Its findings do not matter here.
	doctor := b.on(zyreBinary(t), "doctor", "--wait", "1s")
	out, _ := exec.CommandContext(ctx, doctor[0], doctor[1:]...).CombinedOutput()
	if !bytes.Contains(out, []byte("alice")) {
		t.Errorf("the doctor has not met alice:\n%s", out)
	}
	// The address in HELLO must not have a zone, which only this host knows.
	seen := wire.stop()
	if !bytes.Contains(seen, []byte("tcp://[fe80::")) {
		t.Errorf("no HELLO among the %d bytes on the wire", len(seen))
	}
	if i := bytes.Index(seen, []byte("%eth0")); i >= 0 {
		t.Errorf("on the wire: %q", seen[max(0, i-60):i+20])
	}
}

// Beacons over IPv4 and IPv6 lead to a single session, which stays.
func TestDualStackIsOneSession(t *testing.T) {
	a, b := twoHosts(t, [2]string{"10.98.0.1/24", "10.98.0.2/24"}, [2]string{"fd98::1/64", "fd98::2/64"})
	ctx := within(t, stepTimeout)
	alice := a.listen("alice")
	bob := b.listen("bob")
	alice.await(ctx, "ENTER", "bob")
	bob.await(ctx, "ENTER", "alice")
	alice.quietFor(6*time.Second, "EXIT")
	for _, l := range []*listener{alice, bob} {
		l.refute("ENTER")
		l.refute("EXIT")
		l.refute("EVASIVE")
	}
	if got := strings.Count(a.run("ss", "-Htn", "state", "established"), "\n"); got != 2 {
		t.Errorf("%d connections, want one each way", got)
	}
}

// If one address family fails and beacons still arrive over the other, the session moves to
// that one.
func TestDualStackSurvivesTheLossOfOneFamily(t *testing.T) {
	a, b := twoHosts(t, [2]string{"10.98.0.1/24", "10.98.0.2/24"})
	ctx := within(t, stepTimeout)
	alice := a.listen("alice", "--evasive", "2s", "--expired", "10s")
	bob := b.listen("bob", "--evasive", "2s", "--expired", "10s")
	first := alice.await(ctx, "ENTER", "bob")
	bob.await(ctx, "ENTER", "alice")
	lost := "ipv4"
	if strings.HasPrefix(first.Endpoint, "tcp://[fe80::") { // the first beacon came over IPv6
		lost = "ipv6"
	}
	for _, h := range []*cableHost{a, b} {
		h.drop("meta nfproto " + lost + " iifname eth0")
	}
	// On the failed address family, both would time out after 10 s.
	alice.quietFor(15*time.Second, "EXIT")
	bob.refute("EXIT")
	b.whisper("alice", "by the other way")
	alice.await(ctx, "WHISPER", "messenger")
}

// The link-local address of a static endpoint doesn't need a zone.
func TestStaticLinkLocalPeer(t *testing.T) {
	a, b := twoHosts(t)
	ctx := within(t, stepTimeout)
	alice := a.listen("alice", "--port", "-1")
	bob := b.listen("bob", "--port", "-1", "--peer", alice.self.Endpoint)
	bob.await(ctx, "ENTER", "alice")
	alice.await(ctx, "ENTER", "bob")
}

// tap records all traffic at the host's end of the cable.
type tap struct {
	cmd     *exec.Cmd
	taken   bytes.Buffer
	stopped chan struct{}
}

func (h *cableHost) tap() *tap {
	h.t.Helper()
	argv := h.on("/usr/bin/python3", "-u", "-c", `
import socket, sys
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
s.bind(("eth0", 0))
sys.stdout.buffer.write(b"ready\n")
while True:
    sys.stdout.buffer.write(s.recv(65536))
`)
	w := &tap{stopped: make(chan struct{}), cmd: exec.Command(argv[0], argv[1:]...)}
	out, err := w.cmd.StdoutPipe()
	if err != nil {
		h.t.Fatal(err)
	}
	if err := w.cmd.Start(); err != nil {
		h.t.Fatal(err)
	}
	ready := make([]byte, len("ready\n"))
	if _, err := out.Read(ready); err != nil {
		h.t.Fatal(err)
	}
	go func() {
		defer close(w.stopped)
		_, _ = w.taken.ReadFrom(out)
	}()
	h.t.Cleanup(func() { w.stop() })
	return w
}

// stop ends the recording and returns it.
func (w *tap) stop() []byte {
	_ = w.cmd.Process.Kill()
	<-w.stopped
	_ = w.cmd.Wait()
	return w.taken.Bytes()
}

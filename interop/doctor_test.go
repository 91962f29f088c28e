//go:build interop

package interop

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// doctor runs "zyre doctor --json" on a host. It must finish within 5 s.
func (h *cableHost) doctor(flags ...string) zyre.Report {
	h.t.Helper()
	argv := h.on(append([]string{zyreBinary(h.t), "doctor", "--json", "--log-level", "off"}, flags...)...)
	var out []byte
	bestOfThree(h.t, 5*time.Second, func() time.Duration {
		cmd := exec.CommandContext(within(h.t, stepTimeout), argv[0], argv[1:]...)
		cmd.Env = append(os.Environ(), "ZYRE_INTERFACE=")
		cmd.Stderr = h.t.Output()
		began := time.Now()
		var err error
		if out, err = cmd.Output(); err != nil {
			h.t.Fatal(err)
		}
		return time.Since(began)
	})
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	var r zyre.Report
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &r); err != nil {
		h.t.Fatalf("%v: %s", err, out)
	}
	for _, f := range r.Findings {
		h.t.Logf("%s %s: %s", f.Severity, f.Code, f.Text)
	}
	return r
}

// problems fails the test unless r has exactly these problems, in any order.
func problems(t *testing.T, r *zyre.Report, want ...string) []zyre.Finding {
	t.Helper()
	var got []string
	var found []zyre.Finding
	for _, f := range r.Findings {
		if f.Severity == zyre.Problem {
			got, found = append(got, f.Code), append(found, f)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("problems found: %v, want %v", got, want)
	}
	return found
}

func lan(t *testing.T) (a, b *cableHost) {
	t.Helper()
	return twoHosts(t, [2]string{"10.98.0.1/24", "10.98.0.2/24"})
}

func TestDoctorFindsNothingWrong(t *testing.T) {
	a, b := lan(t)
	b.listen("bob")
	r := a.doctor()
	problems(t, &r)
	if len(r.Peers) != 1 || r.Peers[0].Name != "bob" || !r.Peers[0].Reached || !r.Peers[0].ReachesUs || r.Beacon.Heard == 0 {
		t.Errorf("%+v", r.Peers)
	}
}

// The peer's firewall accepts UDP and blocks TCP.
func TestDoctorFindsTCPBlockedThere(t *testing.T) {
	for name, rule := range map[string]string{
		"dropped": "meta l4proto tcp drop", "rejected": "meta l4proto tcp reject with tcp reset",
		"prohibited": "meta l4proto tcp reject with icmpx admin-prohibited",
	} {
		t.Run(name, func(t *testing.T) {
			a, b := lan(t)
			b.filter(rule)
			bob := b.listen("bob", "--no-reverse")
			r := a.doctor()
			code := map[string]string{"dropped": "tcp-blocked", "rejected": "tcp-refused", "prohibited": "dial-failed"}[name]
			for _, f := range problems(t, &r, code) {
				if f.Peer != bob.peerID() {
					t.Errorf("%+v", f)
				}
			}
		})
	}
}

// The firewall of this host blocks TCP.
func TestDoctorFindsTCPBlockedHere(t *testing.T) {
	a, b := lan(t)
	a.drop("tcp flags & (syn | ack) == syn")
	bob := b.listen("bob")
	r := a.doctor("--no-reverse")
	for _, f := range problems(t, &r, "hello-unanswered") {
		if f.Peer != bob.peerID() {
			t.Errorf("%+v", f)
		}
	}
	r = a.doctor()
	problems(t, &r) // a reverse connection bypasses the firewall
	if len(r.Findings) != 1 || r.Findings[0].Code != "hello-unanswered" || r.Peers[0].Path != "reverse" {
		t.Errorf("findings %+v, peers %+v", r.Findings, r.Peers)
	}
}

func TestDoctorFindsUDPBlockedHere(t *testing.T) {
	a, b := lan(t)
	a.drop("udp dport 5670")
	b.listen("bob")
	r := a.doctor("--interface", "eth0,!::/0")
	if found := problems(t, &r, "own-beacons-unheard"); len(found) == 1 && found[0].Interface != "eth0" {
		t.Errorf("%+v", found)
	}
}

func TestDoctorFindsBeaconsThatCannotBeSent(t *testing.T) {
	a, _ := lan(t)
	a.run("nft", "add table inet zyre; add chain inet zyre out { type filter hook output priority 0; }; add rule inet zyre out udp dport 5670 drop")
	r := a.doctor("--interface", "eth0,!::/0")
	problems(t, &r, "cannot-send")
}

func TestDoctorFindsAnotherCluster(t *testing.T) {
	a, b := lan(t)
	bob := b.listen("bob", "--cluster", "red")
	r := a.doctor("--cluster", "blue")
	for _, f := range problems(t, &r, "other-cluster") {
		if f.Peer != bob.peerID() || !strings.Contains(f.Text, "red") || !strings.Contains(f.Text, "blue") {
			t.Errorf("%+v", f)
		}
	}
}

// The doctor listens on nearby ports, and finds beacons to other ports with a packet socket.
func TestDoctorFindsAnotherPort(t *testing.T) {
	for _, port := range []string{"5673", "7777"} {
		t.Run(port, func(t *testing.T) {
			a, b := lan(t)
			bob := b.listen("bob", "--port", port)
			r := a.doctor()
			for _, f := range problems(t, &r, "other-port") {
				if f.Peer != bob.peerID() || !strings.Contains(f.Text, port) {
					t.Errorf("%+v", f)
				}
			}
		})
	}
}

// The sender transmits the beacon of a C node with CURVE.
func TestDoctorFindsASecureNode(t *testing.T) {
	a, b := lan(t)
	sender := b.on("/usr/bin/python3", "-c", `
import socket, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
for i in range(240):
    s.sendto(bytes.fromhex("5a524503000102030405060708090a0b0c0d0e0fc000e0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff"), ("10.98.0.255", 5670))
    time.sleep(0.5)
`)
	cmd := exec.Command(sender[0], sender[1:]...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	r := a.doctor()
	for _, f := range problems(t, &r, "secure-beacon") {
		if f.Peer.String() != "000102030405060708090A0B0C0D0E0F" || !strings.Contains(f.Text, "10.98.0.2") {
			t.Errorf("%+v", f)
		}
	}
}

func TestDoctorFindsNoInterface(t *testing.T) {
	alone := newCableHost(t, newLab(t))
	r := alone.doctor("--interface", "eth0")
	problems(t, &r, "no-interface")
	r = alone.doctor() // without other interfaces, loopback is used
	problems(t, &r)
}

// The network carries no UDP in either direction. The doctor hears no peer, but reaches one
// whose endpoint is given.
func TestDoctorWhereThereIsNoUDP(t *testing.T) {
	a, b := lan(t)
	a.drop("ip saddr 10.98.0.2 meta l4proto udp")
	b.drop("ip saddr 10.98.0.1 meta l4proto udp")
	bob := b.listen("bob", "--listen", "41000", "--interface", "eth0,!::/0")
	r := a.doctor("--interface", "eth0,!::/0")
	if !slices.ContainsFunc(r.Findings, func(f zyre.Finding) bool { return f.Code == "nobody-heard" }) {
		t.Errorf("findings %+v", r.Findings)
	}
	r = a.doctor("--interface", "eth0,!::/0", "--peer", "tcp://10.98.0.2:41000")
	problems(t, &r)
	if len(r.Static) != 1 || r.Static[0].Peer != bob.peerID() {
		t.Errorf("%+v", r.Static)
	}
}

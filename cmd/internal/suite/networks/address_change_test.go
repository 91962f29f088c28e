//go:build long && linux

package networks

import (
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

const (
	// transferRate, in bits per second, makes a transfer last five seconds, so that the test can interrupt it.
	transferRate = 8_000_000
	// resumeTimeout leaves room for a busy machine, but is less than the 30 s after which a silent
	// connection would expire anyway.
	resumeTimeout = 20 * time.Second
)

// A move changes the address of host a.
type move func(m movablePair)

var moves = map[string]move{"newAddress": getNewAddress, "roaming": roam}

// A movablePair has no IPv6, because connections over it would not notice the change.
type movablePair struct {
	pair
	lan *netlab.Bridge
}

func newMovablePair(t *testing.T) movablePair {
	l := newLab(t)
	lan := l.subnet()
	a := l.host("a").ipv4Only().plug("eth0", lan, "10.1.0.1/24")
	b := l.host("b").ipv4Only().plug("eth0", lan, "10.1.0.2/24")
	return movablePair{pair{l, a, b}, lan}
}

// getNewAddress replaces the address, as DHCP does.
func getNewAddress(m movablePair) {
	m.must(m.a.Renumber(m.Context(), "eth0", netip.MustParsePrefix("10.1.0.1/24"), netip.MustParsePrefix("10.1.0.77/24")))
}

// roam switches the host from Ethernet to Wi-Fi.
func roam(m movablePair) {
	m.must(m.a.Down(m.Context(), "eth0"))
	m.a.plug("wlan0", m.lan, "10.1.0.77/24")
}

func TestSessionSurvivesAddressChange(t *testing.T) {
	for name, move := range moves {
		t.Run(name, func(t *testing.T) {
			m := newMovablePair(t)
			a, b := m.connect()
			m.checkSession(a, b, "direct")
			move(m)
			m.checkSession(a, b, "direct")
			stop(a.Process, b.Process)
			m.checkLog(m.a, m.b)
		})
	}
}

func TestTransferSurvivesAddressChange(t *testing.T) {
	for name, move := range moves {
		t.Run(name+"/publisher", func(t *testing.T) {
			m := newMovablePair(t)
			m.checkTransferDuring(move, m.a, m.b)
		})
		t.Run(name+"/receiver", func(t *testing.T) {
			m := newMovablePair(t)
			m.checkTransferDuring(move, m.b, m.a)
		})
	}
}

func (m movablePair) checkTransferDuring(move move, from, to *host) {
	// The limit is on b, whose interface stays. It applies in both directions.
	m.must(m.b.Throttle(m.Context(), "eth0", transferRate))
	t := m.startTransfer(from, to)
	receiver := t.receiver.Cmd.Process.Pid
	m.awaitReceived(receiver, fileSize/5, waitTimeout)
	move(m)
	moved := time.Now()
	before := m.received(receiver)
	const progress = fileSize / 10 // more than the queue of the link and all handshakes
	if before+progress >= fileSize {
		m.Fatalf("the address changed only after %d bytes, too late for this test", before)
	}
	m.awaitReceived(receiver, before+progress, resumeTimeout)
	m.Logf("%d more bytes have arrived %.1f s after the change", progress, time.Since(moved).Seconds())
	m.finishTransfer(t)
}

func (l *lab) awaitReceived(pid, want int, timeout time.Duration) {
	l.Helper()
	l.poll(timeout, func() error {
		if got := l.received(pid); got < want {
			return fmt.Errorf("the receiver's host has received %d bytes, want %d", got, want)
		}
		return nil
	})
}

// received returns the bytes that the host of a process has received from other hosts.
func (l *lab) received(pid int) (total int) {
	table, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", pid))
	l.must(err)
	for line := range strings.Lines(string(table)) {
		var iface string
		var count int
		if _, err := fmt.Sscan(line, &iface, &count); err == nil && iface != "lo:" {
			total += count
		}
	}
	return total
}

//go:build long && linux

package networks

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"
)

// These tests cover the session table of docs/reference/guarantees.md. They check the reason of an EXIT rather
// than its delay, which depends on the load of the machine.

const (
	// expired leaves room for an outage that is longer than Config.SlowPeer.
	expired = 15 * time.Second
	// never is an --expired that does not pass during a test.
	never = 2 * processTimeout

	// A burst is more than the socket buffers hold, and less than zyre pipe buffers for its output.
	burstCount  = 300
	messageSize = 16 << 10

	queueMiB  = 64          // the default of Limits.QueueBytes and Limits.EventBytes
	largeSize = 1<<20 - 100 // with its header, just below 1 MiB
)

// A session connects a sender on host a with a receiver on host b.
type session struct {
	pair
	sender, receiver *pipeNode
	sent, received   int
}

func newSession(t *testing.T, expired time.Duration) *session {
	s := &session{pair: newMovablePair(t).pair}
	s.a.flags = append(s.a.flags, "--expired", expired.String())
	s.b.flags = append(s.b.flags, "--expired", expired.String())
	s.sender, s.receiver = s.connect()
	return s
}

// filter applies nftables rules to all incoming packets, in place of earlier rules.
func (h *host) filter(rules ...string) {
	h.exec("nft", fmt.Sprintf(`flush ruleset
	table inet filter {
		chain input {
			type filter hook input priority 0
			%s
		}
	}`, strings.Join(rules, "\n")))
}

// resetOldConnections is a rule for host.filter that resets the connections that exist when it is applied.
const resetOldConnections = `tcp flags & syn == syn ct mark set 1
	meta l4proto tcp ct mark != 1 reject with tcp reset`

// until limits a rule to the time before end, which must be a whole second. The kernel then ends the
// fault on time, however busy the machine is.
func until(end time.Time, rule string) string {
	return fmt.Sprintf("meta time < %d %s", end.Unix(), rule)
}

// send whispers numbered messages, and returns once the sender's node has accepted them.
func (s *session) send(count int) {
	for range count {
		s.sent++
		s.sender.request("whisper", fields{"peer": s.receiver.name, "text": numbered(s.sent)})
	}
}

func numbered(n int) string { return fmt.Sprintf("%-*d", messageSize, n) }

// receive reads messages, which must be in order, until all have arrived or the session ends. It returns the
// EXIT, or nil.
func (s *session) receive() (exit fields) {
	for s.received < s.sent {
		ev := s.receiver.await("a message", func(m rpcMessage) bool { return isEvent(m, "WHISPER") || isEvent(m, "EXIT") }).Params
		if ev["type"] == "EXIT" {
			return ev
		}
		s.received++
		if !ev.Has(fields{"frames": []string{numbered(s.received)}}) {
			s.Fatalf("got %.20v, want message %d", ev["frames"], s.received)
		}
	}
	return nil
}

func isEvent(m rpcMessage, kind string) bool { return m.Method == "event" && m.Params["type"] == kind }

// checkNothingLost checks that all messages arrive, and that neither node has reported an EXIT.
func (s *session) checkNothingLost() {
	s.Helper()
	if exit := s.receive(); exit != nil {
		s.Fatalf("after %d of %d messages, the receiver reports %v", s.received, s.sent, exit)
	}
	s.receiver.request("whisper", fields{"peer": s.sender.name, "text": "done"})
	ev := s.sender.await("an answer", func(m rpcMessage) bool { return isEvent(m, "WHISPER") || isEvent(m, "EXIT") })
	if isEvent(ev, "EXIT") {
		s.Fatalf("the sender reports %v", ev.Params)
	}
}

// awaitExit waits for the node's next EXIT, which must have this reason, and returns the number of lost messages.
func (n *pipeNode) awaitExit(reason string) (lost int) {
	n.lab.Helper()
	exit := n.await("an EXIT", func(m rpcMessage) bool { return isEvent(m, "EXIT") }).Params
	if exit["reason"] != reason {
		n.lab.Fatalf("%s reports %v, want the reason %s", n.name, exit, reason)
	}
	count, _ := exit["lost"].(float64)
	return int(count)
}

func TestSessionSurvivesAReset(t *testing.T) {
	s := newSession(t, never)
	s.send(burstCount / 2)
	s.b.filter(resetOldConnections)
	s.send(burstCount / 2)
	s.checkNothingLost()
}

func TestSessionSurvivesAnOutageJustBelowExpired(t *testing.T) {
	for _, direction := range []string{"both", "fromSender", "toSender"} {
		t.Run(direction, func(t *testing.T) {
			s := newSession(t, expired)
			end := time.Now().Add(expired - time.Second).Truncate(time.Second)
			if direction != "toSender" {
				s.b.filter(until(end, dropEverything))
			}
			if direction != "fromSender" {
				s.a.filter(until(end, dropEverything))
			}
			s.send(burstCount)
			s.checkNothingLost()
			if early := time.Until(end); early > 0 {
				t.Errorf("the messages have arrived %v before the end of the outage", early)
			}
		})
	}
}

func TestSessionExpiresInALongerOutage(t *testing.T) {
	const count = 10
	s := newSession(t, expired)
	began := time.Now()
	s.checkWhisper(s.receiver, s.sender) // so that the silence does not begin earlier
	s.a.filter(dropEverything)
	s.b.filter(dropEverything)
	s.send(count)
	if lost := s.sender.awaitExit("expired"); lost < count {
		t.Errorf("EXIT reports %d lost messages, want at least %d", lost, count)
	}
	if took := time.Since(began); took < expired {
		t.Errorf("EXIT came after %v, want at least %v", took, expired)
	}
	s.receiver.awaitExit("expired")
}

func TestACrashEndsTheSessionBeforeExpired(t *testing.T) {
	s := newSession(t, never)
	s.receiver.Kill()
	s.sender.awaitExit("refused")
}

// The kernel reports both kinds of rejection as a refused connection, like the closed port after a crash.
func TestARejectedRedialEndsTheSessionBeforeExpired(t *testing.T) {
	for name, answer := range map[string]string{"reset": "tcp reset", "icmp": "icmpx port-unreachable"} {
		t.Run(name, func(t *testing.T) {
			s := newSession(t, never)
			s.b.filter(resetOldConnections, "meta l4proto tcp reject with "+answer)
			s.send(1)
			if lost := s.sender.awaitExit("refused"); lost == 0 {
				t.Error("EXIT does not report the lost message")
			}
		})
	}
}

// An established connection ignores ICMP errors, so without a reset there is no redial, and only an outage.
func TestSessionSurvivesICMPErrorsOnItsConnections(t *testing.T) {
	s := newSession(t, never)
	end := time.Now().Add(12 * time.Second).Truncate(time.Second)
	s.b.filter(until(end, "meta l4proto tcp reject with icmpx port-unreachable"))
	s.send(1)
	s.checkNothingLost()
}

// Other ICMP errors do not look like a crash.
func TestSessionSurvivesAProhibitedRedial(t *testing.T) {
	s := newSession(t, never)
	end := time.Now().Add(5 * time.Second).Truncate(time.Second)
	s.b.filter(resetOldConnections, until(end, "meta l4proto tcp reject with icmpx admin-prohibited"))
	s.send(1)
	s.checkNothingLost()
}

// A paused process looks like an outage, so its session ends this early only because another member is waiting.
func TestAFullQueueEndsTheSessionAtSlowPeer(t *testing.T) {
	const (
		slowPeer  = 10 * time.Second
		maxShouts = 2 * queueMiB
	)
	s := newSession(t, never)
	s.receiver.request("join", fields{"group": "all"})
	s.sender.awaitEvent(fields{"type": "JOIN", "group": "all"})
	s.a.start("sub", "unused", "--group", "all", "--name", "bystander") // it discards shouts
	s.sender.awaitEvent(fields{"type": "JOIN", "group": "all", "name": "bystander"})
	began := time.Now()
	s.receiver.Signal(syscall.SIGSTOP)
	shout := fields{"group": "all", "text": strings.Repeat("x", largeSize)}
	for range maxShouts {
		if s.sender.request("shout", shout).Has(fields{"members": 1}) {
			break
		}
	}
	if took := time.Since(began); took < slowPeer {
		t.Errorf("the shouts took %v, want them to block for %v", took, slowPeer)
	}
	if lost := s.sender.awaitExit("overflow"); lost < queueMiB {
		t.Errorf("EXIT reports %d lost messages, want at least %d", lost, queueMiB)
	}
}

func TestAnApplicationThatStopsReadingEndsTheSession(t *testing.T) {
	const count = queueMiB + 12 // fills the receiver's event queue and the socket buffers, but not the sender's queue
	m := newMovablePair(t)
	m.a.flags = append(m.a.flags, "--expired", never.String())
	m.b.exec("sh", "-c", "echo 4096 131072 1048576 >/proc/sys/net/ipv4/tcp_rmem") // Linux may buffer 32 MiB
	m.b.startReady("listen")                                                      // nobody reads the rest of its output
	sender := m.a.startPipe()
	sender.awaitEvent(fields{"type": "ENTER", "name": m.b.name})
	whisper := fields{"peer": m.b.name, "text": strings.Repeat("x", largeSize)}
	for range count {
		sender.send("whisper", whisper) // on a busy machine, the last ones may follow the EXIT
	}
	if lost := sender.awaitExit("overflow"); lost == 0 {
		t.Error("EXIT does not report the lost messages")
	}
}

func TestACrashingSenderLosesOnlyItsLastMessages(t *testing.T) {
	s := newSession(t, never)
	s.send(10)
	s.checkNothingLost()
	s.b.filter(dropEverything)
	s.send(burstCount)
	s.sender.Kill()
	s.b.filter()
	if exit := s.receive(); exit == nil {
		t.Errorf("all %d messages have arrived, although most were still queued", s.sent)
	}
}

package pacer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// withPeer returns a Pacer whose peer bob has a measured, empty window with pieces of 2 KiB.
func withPeer(s support) (*Pacer, *peer) {
	e := New(1, 100_000)
	e.Entered(bob, "")
	p := e.peers[bob]
	p.support = s
	p.window.rebaseAt = 5 * second
	return e, p
}

// padded returns a message of size bytes.
func padded(head string, size int) []byte {
	head = "ZSV1 " + head + "\n\n"
	return []byte(head + strings.Repeat("x", size-len(head)))
}

func send(e *Pacer, head string, sizes ...int) *Transfer {
	var messages [][]byte
	for _, size := range sizes {
		messages = append(messages, padded(head, size))
	}
	return e.Send(bob, messages)
}

func receive(e *Pacer, now mono.Time, text string) []byte {
	return e.Receive(now, bob, []byte("ZSV1 "+text))
}

func firstLines(messages ...[]byte) string {
	var lines []string
	for _, m := range messages {
		line, _, _ := strings.Cut(strings.TrimPrefix(string(m), "ZSV1 "), "\n")
		lines = append(lines, line)
	}
	return strings.Join(lines, ", ")
}

func wantNext(t *testing.T, e *Pacer, now mono.Time, tr *Transfer, want string) (again mono.Time) {
	t.Helper()
	whispers, again := e.Next(now, tr)
	check.Equal(t, "whispers", firstLines(whispers...), want)
	return again
}

// wantEffects checks the first lines of the replies, and which transfers are woken.
func wantEffects(t *testing.T, e *Pacer, replies string, woken ...*Transfer) {
	t.Helper()
	fx := e.Effects()
	var data [][]byte
	for _, m := range fx.Replies {
		check.Equal(t, "receiver", m.Peer, bob)
		data = append(data, m.Data)
	}
	check.Equal(t, "replies", firstLines(data...), replies)
	if !slices.Equal(fx.Wake, woken) {
		t.Errorf("woken: got %v, want %v", fx.Wake, woken)
	}
}

func TestAnUnknownPeerGetsWholeMessages(t *testing.T) {
	e, _ := withPeer(acceptsPieces)
	e.Exited(bob)
	call := padded("CALL c s", 100)
	check.Equal(t, "announced", e.Announce(bob, call), call)
	check.Equal(t, "received", firstLines(receive(e, 0, "MARK 1\n\n")), "MARK 1")
	_, _, paced := e.Progress(bob)
	check.Equal(t, "paced", paced, false)
	tr := send(e, "CALL c s", 20_000)
	wantNext(t, e, 0, tr, "CALL c s")
	e.Cancel(0, tr)
	wantEffects(t, e, "")
}

func TestOnlyRequestsAboveTheFirstWindowWaitForAProbe(t *testing.T) {
	e, _ := withPeer(unknown)
	check.Equal(t, "a large call", len(e.Announce(bob, padded("CALL c s", 8193))), 8193)
	check.Equal(t, "a smaller one", len(e.Announce(bob, padded("CALL c s", 8192))), 8192+len(announcement))
	check.Equal(t, "admitted", [2]bool{e.Admit(0, bob, 8192), e.Admit(0, bob, 8193)}, [2]bool{true, false})
	wantNext(t, e, 0, send(e, "CALL c s", 8192), "CALL c s")
	tr := send(e, "CALL c s\ntimeout: 60000", 10_000)
	check.Equal(t, "deadline", wantNext(t, e, 0, tr, ""), 200*ms)
	wantEffects(t, e, "CALL zsv-pieces-1-1 s.$ping")

	// An answer leaves 100 ms for the reply to the announcement, and later answers do not extend that.
	receive(e, 10*ms, "DONE c\n\n")
	receive(e, 20*ms, "DONE c\n\n")
	check.Equal(t, "deadline", wantNext(t, e, 20*ms, tr, ""), 110*ms)
	receive(e, 30*ms, "SEEN 0 0\n\n")
	wantEffects(t, e, "", tr)
	receive(e, 30*ms, "DONE zsv-pieces-1-1\n\n")
	wantNext(t, e, 30*ms, tr, "SOME 1 2 0 10000")
}

func TestAPeerWithoutPiecesIsNotWaitedFor(t *testing.T) {
	e, p := withPeer(unknown)
	tr := send(e, "CALL c s", 500_000)
	wantNext(t, e, 0, tr, "")
	receive(e, 0, "FAIL zsv-pieces-1-1 404\n\n")
	receive(e, 0, "DONE c\n\n")
	wantEffects(t, e, "CALL zsv-pieces-1-1 s.$ping", tr)
	wantNext(t, e, 0, tr, "CALL c s")
	check.Equal(t, "state", tr.State(), Over)
	check.Equal(t, "left", len(tr.Unsent())+len(p.queue), 0)
}

func TestAdmit(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.spare = 1000
	check.Equal(t, "above the spare bytes", e.Admit(0, bob, 1001), false)
	check.Equal(t, "the spare bytes", e.Admit(0, bob, 400) && e.Admit(0, bob, 600), true)
	check.Equal(t, "spare and in flight", [2]int{p.spare, p.window.inFlight}, [2]int{0, 1000})
	p.spare = 5000
	check.Equal(t, "a mark is due", e.Admit(0, bob, 1048), false)
	check.Equal(t, "one byte less", e.Admit(0, bob, 1047), true)
	check.Equal(t, "after a pause", e.Admit(2*second, bob, 0), false)
	e.Exited(bob)
	check.Equal(t, "without a peer", e.Admit(0, bob, 1), true)
}

func TestShortMessagesShareATurn(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.window.rebaseAt = 0
	tr := send(e, "PART c", 1000, 1048, 100, 2048)
	whispers, _ := e.Next(0, tr)
	check.Equal(t, "whispers", firstLines(whispers...), "MARK 1, PART c, PART c, MARK 2 0")
	check.Equal(t, "whole messages", CountWhole(append(whispers, padded("SOME 1", 20))), 2)
	wantNext(t, e, 0, tr, "PART c")
	waiting := send(e, "PART d", 3000)
	wantNext(t, e, 0, waiting, "")
	wantNext(t, e, 0, tr, "PART c, MARK 3 1")
	check.Equal(t, "state", tr.State(), Over)

	// Up to one piece of short transfers passes the queue.
	wantNext(t, e, 0, send(e, "DONE e", 1000), "DONE e")
	wantNext(t, e, 0, send(e, "DONE f", 1048), "DONE f, MARK 4 0")
	wantNext(t, e, 0, send(e, "DONE g", 20), "")
}

func TestTransfersTakeTurnsWithinTheWindow(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	a, b := send(e, "DONE a", 2048+2560), send(e, "DONE b", 20_000)
	wantNext(t, e, 0, a, "SOME 1 1 0 4608")
	wantEffects(t, e, "", a)
	check.Equal(t, "deadline out of turn", wantNext(t, e, 0, b, ""), 5*second)
	wantEffects(t, e, "", a)
	p.window.due = 10 * ms
	check.Equal(t, "deadline in turn", wantNext(t, e, 0, a, ""), 10*ms)
	wantNext(t, e, 10*ms, a, "SOME 2 1 2048 4608") // a rest of up to a quarter piece is included
	check.Equal(t, "state", a.State(), Over)
	wantEffects(t, e, "", b)
	wantNext(t, e, 10*ms, b, "SOME 3 2 0 20000")
	check.Equal(t, "open", [2]int64{int64(p.open), p.openBytes}, [2]int64{1, 20_000})
	e.Effects()
	p.window.size = p.window.inFlight
	check.Equal(t, "deadline without room", wantNext(t, e, 20*ms, b, ""), 5*second+20*ms)
	wantEffects(t, e, "")
	receive(e, 30*ms, "SEEN 3 1000\n\n")
	wantEffects(t, e, "", b)
	progressAt, rtt, paced := e.Progress(bob)
	check.Equal(t, "progress", fmt.Sprint(progressAt, rtt, paced), "30ms 20ms true")
}

func TestAMarkIsRepeatedOnlyWhileOneIsMissing(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	tr := send(e, "DONE a", 20_000)
	wantNext(t, e, 0, tr, "SOME 1 1 0 20000")
	p.window.size = 1
	e.Effects()
	for _, step := range []struct {
		now   mono.Time
		reply string
	}{{5*second - 1, ""}, {5 * second, "MARK 1"}, {6 * second, ""}} {
		wantNext(t, e, step.now, tr, "")
		wantEffects(t, e, step.reply)
	}
	receive(e, 6*second, "SEEN 1 0\n\n")
	e.Effects()
	p.window.due = mono.Never
	wantNext(t, e, 60*second, tr, "")
	wantEffects(t, e, "")
}

func TestOpenMessagesAreLimited(t *testing.T) {
	for i, c := range []struct {
		open         int
		openBytes    int64
		size, offset int
		may          bool
	}{
		{63, 56<<20 - 3000, 3000, 0, true},
		{64, 0, 3000, 0, false},
		{1, 56<<20 - 2999, 3000, 0, false},
		{0, 56 << 20, 3000, 0, true}, // a message of any size may be sent alone
		{64, 0, 3000, 1, true},
		{64, 0, 2048, 0, true},
	} {
		tr := &Transfer{messages: [][]byte{make([]byte, c.size)}, offset: c.offset}
		p := peer{open: c.open, openBytes: c.openBytes, queue: []*Transfer{tr}}
		check.Equal(t, fmt.Sprint("case ", i), p.first() == tr, c.may)
	}
}

func TestARefusalEndsOnlyItsTransfer(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	answer, request, other := send(e, "DONE c", 9000), send(e, "CALL c s", 9000), send(e, "CALL d s", 9000)
	wantNext(t, e, 0, answer, "SOME 1 1 0 9000")
	wantNext(t, e, 0, other, "")
	wantNext(t, e, 0, request, "")
	e.Effects()
	receive(e, 0, "FAIL c 413\n\n")
	wantEffects(t, e, "", answer, request)
	receive(e, 0, "STOP c\n\n")
	wantEffects(t, e, "DROP 1", other, answer)
	check.Equal(t, "open", int64(p.open)+p.openBytes, 0)
	e.Entered(bob, "") // a new connection replaces the old one
	e.Cancel(0, other)
	wantEffects(t, e, "", other)
	check.Equal(t, "states", []State{answer.State(), request.State(), other.State()}, []State{Over, Over, Gone})
}

func TestEachMessageOfATransferIsCutFromItsStart(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.window.size = 60_000
	tr := send(e, "PART c", 5000, 20_000)
	wantNext(t, e, 0, tr, "SOME 1 1 0 5000")
	p.window.share = 0.5 // the whole message would now fit into a piece
	wantNext(t, e, 0, tr, "SOME 2 1 2048 5000")
	wantNext(t, e, 0, tr, "SOME 3 2 0 20000")
}

func TestTheFirstTransferAfterAPauseMeasuresTheLink(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.spare = 1 << 20 // left from a larger window
	wantNext(t, e, 2*second, send(e, "DONE c", 3000), "MARK 1, SOME 2 1 0 3000")
	check.Equal(t, "spare", p.spare, 2048)
	check.Equal(t, "last activity", p.window.active, 2*second)
}

func TestTheLastConfirmationWakesAWaitingTransfer(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	tr := send(e, "DONE c", 9000)
	wantNext(t, e, 0, tr, "SOME 1 1 0 9000")
	e.Effects()
	receive(e, ms, "SEEN 1 1000\n\n")
	wantEffects(t, e, "", tr)
	check.Equal(t, "base after a slower mark", p.window.baseDelay, 0)
}

func TestWaitsForAProbeAreCountedFromTheRequest(t *testing.T) {
	e, _ := withPeer(unknown)
	for size, want := range map[int]mono.Time{10_000: 60*second + 200*ms, 500_000: 63 * second} {
		check.Equal(t, "deadline", wantNext(t, e, 60*second, send(e, "CALL c s", size), ""), want)
	}
}

func TestARestAboveAQuarterPieceIsSentSeparately(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	a, b := send(e, "DONE a", 2561), send(e, "DONE b", 3000)
	wantNext(t, e, 0, a, "SOME 1 1 0 2561")
	check.Equal(t, "sent", a.offset, 2048)
	a.dequeue()
	wantNext(t, e, 0, b, "SOME 2 2 0 3000")
	check.Equal(t, "open bytes", p.openBytes, 5561)
}

func TestAllMessagesOfATransferCountAgainstTheSpareBytes(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.spare = 1000
	wantNext(t, e, 0, send(e, "PART c", 300, 400), "PART c, PART c")
	check.Equal(t, "spare", p.spare, 300)
}

func TestARequestWaitsAQuarterOfItsTimeoutForAProbe(t *testing.T) {
	e, _ := withPeer(unknown)
	tr := send(e, "CALL c s\ntimeout: 600", 500_000)
	check.Equal(t, "deadline", wantNext(t, e, 0, tr, ""), 150*ms)
	receive(e, 3*second-150*ms, "DONE other\n\n")
	check.Equal(t, "end of the probe", tr.peer.probeEnd, 3*second-50*ms)
}

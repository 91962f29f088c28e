package node

import "github.com/zyremesh/go-zyre/zre"

// This file decides what a HELLO means. Each connection is delayed on its own, so the order in which HELLOs
// arrive says nothing. Two things in sessionInfo do: a process numbers its mailboxes in ascending order,
// and it keeps its token from its first HELLO until the session ends.

// helloMeaning is what a HELLO does to the session with its sender.
type helloMeaning uint8

const (
	// helloStarts: the sender begins a session. If it had one, it has ended that.
	helloStarts helloMeaning = iota

	// helloOutdated: a later HELLO has overtaken this one, and the sender has abandoned its connection.
	helloOutdated

	// helloResumes: the sender moves its direction of our open session to this connection.
	helloResumes

	// helloResumesBeforeEnter: the sender continues a session that it may have entered, and this node has not.
	// Nothing has been delivered, and the sender repeats all its messages, so this HELLO replaces any earlier one.
	helloResumesBeforeEnter

	// helloMissesMessages: the sender asks to resume, but cannot resend a message that has not arrived.
	helloMissesMessages

	// helloResumesUnknown: the sender asks to resume a session that this node has ended, or never had.
	helloResumesUnknown
)

// meaningOf returns the meaning of h, whose sender is p. p is nil if the sender is unknown.
func meaningOf(h *peerHello, p *peer) helloMeaning {
	info := &h.session
	isStranger := p == nil || p.tokenKey != h.from.key
	switch {
	case isStranger && info.resumes:
		return helloResumesUnknown
	case isStranger:
		return helloStarts
	case p.hasSentLaterHello(h):
		return helloOutdated
	case info.resumes:
		return p.meaningOfResume(info)
	case !p.recv.helloReceived || !p.isSameSession(info, h.msg.Hello):
		return helloStarts
	}
	// The sender has not entered, and repeats its HELLO on a new mailbox.
	switch {
	case !p.visible():
		return helloResumesBeforeEnter
	case p.recv.received > 0:
		return helloStarts // those messages belong to a session that it has ended since
	}
	return helloResumes
}

// meaningOfResume returns the meaning of a request to resume. Both nodes must mean the same session, and every
// message must either have arrived or be about to be resent.
//
// For example, p has sent 10 messages and resends the last 4. If we have received 8, the session resumes, and we
// discard 2 duplicates. If we have received 5, message 6 is lost.
func (p *peer) meaningOfResume(info *sessionInfo) helloMeaning {
	if !p.visible() {
		if p.mayHaveEnteredUs() && info.quotesOurToken(p) && info.notResent() == 0 && !p.hasEnteredWithToken {
			return helloResumesBeforeEnter
		}
		return helloResumesUnknown
	}
	switch {
	case info.token != p.recv.token:
		return helloResumesUnknown
	case p.recv.received < info.notResent() || p.recv.received > info.sent:
		return helloMissesMessages
	case !info.quotesOurToken(p):
		return helloResumesUnknown
	}
	return helloResumes
}

// hasSentLaterHello reports whether we have accepted a HELLO that p sent after h.
func (p *peer) hasSentLaterHello(h *peerHello) bool {
	if p.isSameProcess(&h.session, h.msg.Hello) {
		return h.session.mailbox < p.recv.peerMailbox
	}
	// Other implementations number nothing, and the numbers of two processes are unrelated.
	return p.recv.helloReceived && h.from.link < p.recv.link
}

// isSameProcess reports whether a HELLO with info is known to come from the go-zyre process that has sent the
// last one that we accepted from p.
func (p *peer) isSameProcess(info *sessionInfo, h *zre.Hello) bool {
	if info.token == 0 || p.recv.token == 0 || p.restarted(h) {
		return false
	}
	_, numbersItsRuns := incarnationOf(h)
	// A restarted process starts a session before it resumes one.
	return info.token == p.recv.token || (p.recv.helloReceived && (numbersItsRuns || info.resumes))
}

// isSameSession reports whether a HELLO with info belongs to the session of the last one that we accepted from p.
func (p *peer) isSameSession(info *sessionInfo, h *zre.Hello) bool {
	return info.token != 0 && info.token == p.recv.token && info.mailbox > p.recv.peerMailbox && !p.restarted(h)
}

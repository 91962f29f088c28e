package node

// A session lasts from a peer's ENTER event to its EXIT event. It uses two connections, which break
// and are replaced independently: our mailbox, on which we send (peer.mailbox), and the peer's
// mailbox, on which we receive (peer.recv.link). Each node repairs only its own mailbox.
//
// To resume a session is to continue it on a new mailbox, so that neither application sees EXIT, and
// no whisper or shout is lost or repeated. That needs a lossless session, which only two go-zyre nodes
// have. A plain ZRE session ends when its mailbox is replaced. There are three ways to get a new mailbox:
//
//   - The mailbox breaks. The session is in sessionResuming while we redial: see reconnect.go.
//   - The mailbox seems dead, or leads to an old address. The session stays in sessionOpen while we
//     dial a replacement beside it: see replacement.go.
//   - The mailbox is reverse or relayed, and a more direct connection becomes ready: see handover.go.
//
// migration.go and suspect_mailbox.go only decide when to dial a replacement. All three ways end with the
// same exchange:
//
//  1. We send a HELLO with our ledger on the new mailbox, and resend the unacknowledged messages. The
//     session is open again immediately: see requestResume.
//  2. The peer compares our counts with what it has received: see meaningOfResume.
//  3. If nothing is missing, it discards the duplicates and acknowledges: see acceptResume and
//     handleAck. It also tests its own mailbox, which may have broken too: see checkOwnMailbox.
//  4. Otherwise it reports EXIT with ReasonSequence, and sends the HELLO of a new session. That makes
//     us report EXIT with ReasonReplaced and the number of lost messages: see rejectResume and
//     acceptNewHello.
//
// The ledger keeps every message until the peer acknowledges it (ack_report.go), so step 4 happens only if
// the peer has ended the session. JOIN and LEAVE are not resent but derived from the HELLO, so their events
// can overtake the messages that are resent.
//
// hello_meaning.go decides what a HELLO means, and departure.go whether a peer has left.
// docs/design/sessions.md has a diagram of the states.

// sessionState is the state of our session with a peer. It describes our direction: the peer's
// connection to us can break and resume while the session stays open, see inboundDeadline.
type sessionState uint8

const (
	// sessionDialing: we have discovered the peer, or its last session has ended. The application does
	// not see it. When our mailbox is open and its HELLO has arrived, emitEnter opens the session.
	sessionDialing sessionState = iota

	// sessionOpen: the mailbox is open, and Whisper and Shout proceed.
	sessionOpen

	// sessionResuming: the mailbox broke, and peer.mailbox is the dial that should replace it. The
	// application still sees the peer and receives its messages. In a lossless session, new messages wait
	// in the ledger. Otherwise the engine returns ErrSlowPeer, and the driver makes the sender wait.
	// The state lasts until requestResume, or at most until resumeDeadline. It covers only the redial: the
	// answer to our request arrives in sessionOpen, while mailbox.awaitsResumeAck is set.
	sessionResuming

	// sessionClosed: there is no session, and we do not try to start one. The peer has been removed
	// from the table, or belongs to another cluster.
	sessionClosed
)

// visible reports whether the application knows of p: ENTER was reported, and EXIT was not.
func (p *peer) visible() bool { return p.isConnected() || p.session == sessionResuming }

// isConnected reports whether p is visible and its mailbox is open.
func (p *peer) isConnected() bool { return p.session == sessionOpen }

// mayHaveEnteredUs reports whether the go-zyre node p may have reported ENTER for this node, while we have
// not for p. Our HELLO is enough for that, so the session must survive a broken connection from then on.
func (p *peer) mayHaveEnteredUs() bool { return p.session == sessionDialing && p.token != 0 }

// isLossless reports whether the session keeps every message until it is acknowledged, so that it can
// resume after any failure. That is false for a third-party peer, and for any other whose HELLO lacks
// acksHeader.
func (p *peer) isLossless() bool { return p.profile.acknowledges }

// acceptsMessages reports whether Whisper and Shout may proceed. While a lossless session is resuming,
// their messages wait in the ledger.
func (p *peer) acceptsMessages() bool {
	if p.session == sessionResuming {
		return p.isLossless()
	}
	return p.session == sessionOpen
}

// canSend reports whether p's mailbox is open, so that the engine may send its own messages. That is
// also the case in sessionDialing, once our HELLO is queued.
func (p *peer) canSend() bool { return p.mailbox != nil && p.mailbox.open }

// isResumingDirectly reports whether the session is resuming, and the mailbox that broke was direct.
// Only then does a refused dial show that p has exited: on other paths, dials failed all along.
func (p *peer) isResumingDirectly() bool {
	return p.session == sessionResuming && p.route().Path == Direct
}

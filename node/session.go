package node

// peerPhase is the stage of the connection with a peer. Only these functions change it: emitEnter,
// lostMailbox, requestResume, endSession, startSession, rejectCluster and table.remove.
type peerPhase uint8

const (
	phaseKnown        peerPhase = iota // dialed or greeted, and not visible to the application
	phaseEntered                       // ENTER was reported
	phaseReconnecting                  // still visible; its mailbox broke, and EXIT is pending
	phaseOtherCluster                  // neither dialed nor answered
	phaseRemoved                       // no longer in the table
)

// visible reports whether the application knows of p: ENTER was reported, and EXIT was not.
func (p *peer) visible() bool { return p.phase == phaseEntered || p.phase == phaseReconnecting }

// reconnecting reports whether p's mailbox broke and EXIT is pending.
func (p *peer) reconnecting() bool { return p.phase == phaseReconnecting }

// isResumingDirectly reports whether p is reconnecting, and the mailbox that broke was direct. Only
// then does the result of a dial show whether p is still running.
func (p *peer) isResumingDirectly() bool { return p.reconnecting() && p.route().Path == Direct }

// canSend reports whether our HELLO is sent or queued, so that messages may follow.
func (p *peer) canSend() bool { return p.mailbox != nil && p.mailbox.open }

// acceptsMessages reports whether a whisper or shout that can wait may be queued for p now.
func (p *peer) acceptsMessages() bool { return p.canSend() && !p.isHandingOver() }

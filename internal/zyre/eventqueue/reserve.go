package eventqueue

const (
	// The reserve is this many times Limits.EventMsgs and Limits.EventBytes. With default limits,
	// it holds the queue of one sender and the kernel's buffers, even for tiny messages.
	reserveMsgsFactor  = 16
	reserveBytesFactor = 2

	// The reserve shrinks by 1/repayShare of what the application consumes. Senders get the rest, and
	// at least 1/minGrantShare, so that they keep making progress while the queue is over its limit.
	repayShare    = 2
	minGrantShare = 4
)

// creditAccount manages one limit of the event queue: messages or bytes.
type creditAccount struct {
	borrowed  int     // how far the reserve has raised the limit
	consumed  int     // what the application has received since the last round
	remainder int     // the remainder of the last division by repayShare
	owed      float64 // the fraction that the last round could not grant to each sender
}

// canBorrow reports whether the limit may be raised by amount. limit includes the borrowed amount.
func (a *creditAccount) canBorrow(amount, limit, factor int) bool {
	return amount == 0 || (a.borrowed+amount-1)/factor < limit-a.borrowed
}

// round lowers the limit, and returns the credit for each of the senders. The queue counts
// consumption in chunks, so atLeast is the amount that the application is known to have received
// anyway.
func (a *creditAccount) round(size int, limit *int, atLeast, senders int) (grant int) {
	repaid := min(a.borrowed, (a.consumed+a.remainder)/repayShare)
	a.remainder = (a.consumed + a.remainder) % repayShare
	a.borrowed -= repaid
	*limit -= repaid
	floor := float64(max(a.consumed, atLeast)) / minGrantShare
	a.consumed = 0
	const maxGrant = 1 << 30 // fits in an int on 32-bit peers
	a.owed += min(max(float64(*limit-size), floor)/float64(max(senders, 1)), maxGrant)
	grant = int(a.owed)
	a.owed -= float64(grant)
	return grant
}

// UseReserve raises the limits of the queue so that they admit more messages, and reports whether the
// reserve allows that. Other connections then see a queue that is just full, as without the reserve.
func (q *Queue) UseReserve(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	msgs = min(msgs, max(q.msgs+msgs-q.maxMsgs, 0))
	bytes = min(bytes, max(q.bytes+bytes-q.maxBytes, 0))
	if !q.msgCredit.canBorrow(msgs, q.maxMsgs, reserveMsgsFactor) || !q.byteCredit.canBorrow(bytes, q.maxBytes, reserveBytesFactor) {
		q.reserveExhausted = true
		return false
	}
	q.msgCredit.borrowed += msgs
	q.maxMsgs += msgs
	q.byteCredit.borrowed += bytes
	q.maxBytes += bytes
	return true
}

// FitsReserve reports whether the queue, with more messages, would stay within its configured limits and the whole
// reserve. UseReserve alone does not ensure that if the queue was refilled while its limits were being lowered.
func (q *Queue) FitsReserve(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxMsgs, maxBytes := q.configuredLimits()
	return (q.msgs+msgs-1)/(1+reserveMsgsFactor) < maxMsgs && (q.bytes+bytes-1)/(1+reserveBytesFactor) < maxBytes
}

// Grant returns the credit for each of the senders, after the application has made progress.
func (q *Queue) Grant(senders int) (msgs, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	msgs = q.msgs
	bytes = q.bytes
	if q.reserveExhausted {
		// Free room is needed for the backlog of a paused connection, which would never shrink otherwise.
		q.reserveExhausted = false
		msgs = q.maxMsgs
		bytes = q.maxBytes
	}
	msgs = q.msgCredit.round(msgs, &q.maxMsgs, 1, senders)
	bytes = q.byteCredit.round(bytes, &q.maxBytes, q.bytes/max(q.msgs, 1), senders)
	return msgs, bytes
}

// configuredLimits returns the limits without the reserve. The caller must hold q.mu.
func (q *Queue) configuredLimits() (msgs, bytes int) {
	return q.maxMsgs - q.msgCredit.borrowed, q.maxBytes - q.byteCredit.borrowed
}

// StartAccounts forgets what was consumed before credit was needed.
func (q *Queue) StartAccounts() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.msgCredit = creditAccount{}
	q.byteCredit = creditAccount{}
}

// CloseAccounts restores the configured limits if the queue is half empty by them, and reports
// whether it did.
func (q *Queue) CloseAccounts() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxMsgs, maxBytes := q.configuredLimits()
	if q.msgs > maxMsgs/2 || q.bytes > maxBytes/2 {
		return false
	}
	q.maxMsgs = maxMsgs
	q.maxBytes = maxBytes
	q.msgCredit.borrowed = 0
	q.byteCredit.borrowed = 0
	return true
}

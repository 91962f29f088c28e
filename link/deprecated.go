package link

// Visit acquires the reader role if it is free.
//
// Deprecated: use AcquireReader.
func (c *Conn) Visit() bool { return c.AcquireReader() }

// EndVisit releases the reader role.
//
// Deprecated: use ReleaseReader.
func (c *Conn) EndVisit() bool { return c.ReleaseReader() }

// Resume returns the reader role to the connection's goroutine, if the role is free.
//
// Deprecated: use ResumeReader.
func (c *Conn) Resume() { c.ResumeReader() }

// Recall makes Read return.
//
// Deprecated: use InterruptRead.
func (c *Conn) Recall() { c.InterruptRead() }

// Put queues a message for a caller that holds Config.Guard.
//
// Deprecated: use QueueLocked.
func (c *Conn) Put(head []byte, content [][]byte, share bool) { c.QueueLocked(head, content, share) }

// Cancel undoes one Subscribe.
//
// Deprecated: use Unsubscribe.
func (c *Conn) Cancel(prefix []byte) { c.Unsubscribe(prefix) }

// Lend begins to write a message without a copy, for a caller that holds Config.Guard. If it
// reports true, the caller must call WriteLent after releasing that lock, and content must not
// change until then. If it reports false, it has done nothing.
//
// Deprecated: use QueueLargeLocked, which queues the message in either case.
func (c *Conn) Lend(head []byte, content [][]byte) bool { return c.beginWriteLocked(head, content) }

// QueueLent is Lend for a caller that does not hold Config.Guard.
//
// Deprecated: use QueueLarge.
func (c *Conn) QueueLent(head []byte, content [][]byte) bool {
	c.queue.mu.Lock()
	defer c.queue.mu.Unlock()
	return c.beginWriteLocked(head, content)
}

// TakeOver makes the caller, which must hold Config.Guard, responsible for writing the queued
// messages. If it returns true, the caller must then call WriteLent.
//
// Deprecated: use Flush, which decides that itself.
func (c *Conn) TakeOver() bool { return c.canWriteDirect() && c.becomeWriter(func() {}) }

// WriteLent writes after Lend, QueueLent or TakeOver.
//
// Deprecated: use LargeWrite.Flush.
func (c *Conn) WriteLent() { c.finishWrite() }

// WriteLentOut is like WriteLent, but blocks until the kernel has accepted all data.
//
// Deprecated: use LargeWrite.FlushBlocking.
func (c *Conn) WriteLentOut() { c.finishWriteBlocking() }

// Settle waits for a fast peer to accept the queued messages.
//
// Deprecated: LargeWrite.Flush does that itself.
func (c *Conn) Settle() { c.waitQueued() }

// Package letters provides store-and-forward messages, called letters. A letter is stored on the
// sender's disk until its receiver acknowledges it, so it can be sent to a node that is offline. There
// is no server. Each node keeps its letters in a database file, called its box.
//
//	box, err := letters.Open(m, "letters.db", letters.Options{})
//	...
//	key, err := box.Post(ctx, letters.Letter{To: ann, Body: []byte("dinner at eight")})
//	...
//	err = box.Receive("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
//		return nil, show(d.From, d.Body)
//	})
//
// Once [Box.Post] returns, the letter is on disk and survives a power failure. It is sent as soon as
// the receiver is connected, and retried until the receiver acknowledges or rejects it, or until it
// expires (after 30 days by default). Letters to the same receiver arrive in order, unless they use
// different lanes (see [Letter.Lane]). Failures and expiry are logged, and [Box.Letters] reports why
// a letter is still pending. A jump of the wall clock does not change a letter's remaining lifetime.
//
// # Delivery guarantees
//
// A receiver detects a letter that it has already handled, and does not call the handler again. The
// instances of a service do not share that knowledge, so each of them may handle the same letter. One
// receiver handles a letter again if it crashes or loses power after the handler has done its work, but
// before the box has saved a receipt (the record that the letter was handled). It also does if that
// receipt was evicted to stay within Options.Lanes, or was lost when its box was damaged or restored.
// For exactly-once processing at one receiver across crashes, have the handler write its changes to the
// box's own database, in the transaction that [Delivery.Begin] returns. The changes and the receipt are
// then committed atomically.
//
// # Limitations
//
// Nothing is delivered while the sender is offline. There is no ordering between letters to different
// receivers. If a letter is rejected or expires, the next one is still delivered. A letter that
// expired or was canceled after it was sent may still have been handled. A letter to a service may be
// handled by two instances if the first one exits or becomes unreachable before its response arrives.
//
// A letter can outlast the process that posted it, so its body must not depend on that process. For
// example, a file offer from package content is invalid after a restart: send it in a service call.
//
// Builds for MIPS, and those with the tag nosqlite, have no SQLite. There, opening a box fails with an
// error that matches errors.ErrUnsupported.
//
// # Disk failures
//
// Opening a file that is not a box fails. Opening a damaged box moves its intact data to a new file, and
// keeps the original as NAME.damaged. A box logs that, transactions that take over 5 s, and the
// following problems:
//
//   - Post returns ErrFull while there is still room to send the pending letters. If another program
//     fills the disk, they may have to wait, and a closed box may fail to open.
//   - With less than 1 MiB free, the box forgets its oldest settled letters and their responses before
//     their 30 days are over, except the last 2000. On a full disk, it forgets those too. [Box.Answer]
//     then returns ErrUnknown, unless it was already waiting.
//   - If the file is moved, removed or replaced, Post fails and no handler runs until you put it
//     back. Meanwhile, a copy of the box is saved as NAME.saved-NUMBER. The copy remains if the
//     program exits before you restore the file.
//   - If another program has locked the file, writes wait for the lock. They fail if that program
//     commits nothing for 10 s.
//   - If a receiver has handled a letter but cannot save its receipt, it retries the write with
//     exponential backoff from 1 s to 30 s. Until that succeeds, it handles no other letters, and
//     reports the error to their senders.
//
// If a box is moved without its write-ahead log, NAME-wal, no new box can be created under that name.
//
// # Backups
//
// A box restored from a backup resends the letters that were queued at backup time. A receiver that has
// handled one of them does not handle it again, but another instance of its service may. A receiver
// keeps only the last outcome of each lane, so for earlier letters, [Box.Answer] returns [ErrUnknown].
//
// # Clock changes
//
// While the box is open, clock jumps of over 5 s do not change when letters expire. A jump while
// the box is closed counts as elapsed time. However, if a letter appears to have expired over 180
// days ago, the box assumes that the clock was wrong, logs a warning, and restarts the letter's
// lifetime.
//
// # Members
//
// A letter to a member (Letter.Member) goes only to a node with that member's key. If several
// nodes have that key, the one that has the member's name is preferred. The key is looked up when
// the letter is sent, so the sending program needs the roster or keyring too.
package letters

// Package letters sends messages that wait on disk until their receiver has them, for
// example until a laptop is back. There is no server: a letter waits at its sender.
//
//	box, err := letters.Open(m, "letters.db", letters.Options{})
//	...
//	key, err := box.Post(ctx, letters.Letter{To: ann, Body: []byte("dinner at eight")})
//	...
//	err = box.Receive("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
//		return nil, show(d.From, d.Body)
//	})
//
// When Post has returned, the letter is on disk, and survives a power failure. It is sent
// as soon as the receiver is connected, and repeated until the receiver has acknowledged
// or refused it, or 30 days have passed. Letters to one receiver arrive in order. Failures and
// expiry are logged, and [Box.Letters] says why a letter waits. If the wall clock jumps, letters
// keep the time that they had left.
//
// # Once, or twice
//
// A receiver knows a repeated letter, and acknowledges it without calling its handler. Only
// if power fails between the handler's effect and the receipt does a letter come again. To
// exclude that too, write the effect to the box's own database, in the transaction that
// [Delivery.Begin] returns: the effect and the receipt are on disk together, or not at all.
//
// # What cannot be promised
//
// Nothing moves while the sender is off. Order holds between letters to one receiver, and a
// letter that fails for good lets the next one pass. A letter that was sent and then
// expired, or was canceled, may have been handled. A letter to a service may be handled by
// two instances if the first one exits or is cut off before its answer arrives.
package letters

package link

import "fmt"

// decoder turns the bytes of one connection into messages. It reads no socket itself: the
// reader passes data to decode, or reads the rest of a large frame into large.space and reports
// it with filled.
type decoder struct {
	limits                Limits                  // only Message, Frames and Command are used
	opening               *Opening                // limits messages instead of limits.Message, unless nil
	boxes                 boxes                   // nil unless frames are encrypted one by one
	onCommand             func(body []byte) error // handles commands other than subscriptions
	deliversSubscriptions bool                    // subscriptions become messages; otherwise they are ignored

	// The current read.
	readSize    int    // its size in bytes
	decrypted   []byte // with boxes: its opened frames, with room for the remaining ones
	decodeAgain bool   // the rest that decode returned has whole messages, so decode it without reading

	// The unfinished message.
	doneFrames  [][]byte     // its finished frames, which do not lie in the read buffer
	doneBytes   int64        // the size of doneFrames
	messageSize uint64       // the size of its frames so far, including the unfinished one; within the limit
	large       partialFrame // its unfinished frame, if that has largeFrame bytes or more
	slab        []byte       // unused memory, from which alloc serves small copies
}

// decode appends to b the messages that end in data, and keeps the finished frames of an
// unfinished one. Frames in b alias data. It returns the incomplete frame at the end of
// data, which the next call needs in front of its data. On error, b holds the messages that
// precede the error.
func (d *decoder) decode(b *Batch, data []byte) (rest []byte, err error) {
	b.data = data
	d.readSize = len(data)
	isRepeated := d.decodeAgain
	d.decodeAgain = false
	if d.maybeSeries(data) {
		left, ok := d.takeSeries(b)
		// A new series starts where the sequence number wraps. This is done at most once per read,
		// because the remainder has to be copied.
		d.decodeAgain = !ok && !isRepeated && b.seriesWraps()
		if ok || d.decodeAgain {
			return left, nil
		}
		b.index()
		data = left
	}
	d.resume(b)
	for {
		data = d.shortFrames(b, data)
		flags, size, length, err := parseHeader(data)
		if err != nil {
			return nil, err
		}
		if length == 0 {
			data = d.rewind(b, data)
			break
		}
		if err := d.admit(flags, size, len(b.spans)-b.wholeFrames()); err != nil {
			return nil, err
		}
		if uint64(len(data)-length) < size {
			if size >= largeFrame {
				d.large.start(flags, int(size), data[length:])
				data = nil
			} else {
				// The next call checks this frame against the limits again.
				d.release(flags, size)
				data = d.rewind(b, data)
			}
			break
		}
		end := length + int(size)
		if err := d.frame(b, flags, data[length:end:end]); err != nil {
			return nil, err
		}
		data = data[end:]
	}
	d.decrypted = nil
	d.hold(b)
	return data, nil
}

// shortFrames decodes frames at the start of data as long as they are complete, have the
// short header of a message's frame, and are within the limits. Most frames are like that.
// decode handles the first one that is not.
func (d *decoder) shortFrames(b *Batch, data []byte) []byte {
	if d.boxes != nil || d.opening != nil {
		return data
	}
	spans := b.spans
	start := b.wholeFrames()
	at := len(b.data) - len(data)
	size := d.messageSize
	limit := uint64(d.limits.Message)
	for at+shortHeader <= len(b.data) {
		flags := b.data[at]
		n := int(b.data[at+1])
		end := at + shortHeader + n
		if flags > flagMore || end > len(b.data) {
			break // a long frame, a command, or incomplete
		}
		if len(spans)-start >= d.limits.Frames || size+uint64(n) > limit {
			break
		}
		spans = append(spans, span{off: uint32(at + shortHeader), n: uint32(n)})
		size += uint64(n)
		if flags == 0 {
			start = len(spans)
			size = 0
			b.ends = append(b.ends, start)
		}
		at = end
	}
	b.spans = spans
	d.messageSize = size
	return b.data[at:]
}

// resume begins a batch with the finished frames of the unfinished message.
func (d *decoder) resume(b *Batch) {
	for _, f := range d.doneFrames {
		b.addSeparate(f)
	}
}

// admit checks a header against the limits, before the reader waits for the body or
// allocates it. frames is the number of frames that the message already has.
func (d *decoder) admit(flags byte, size uint64, frames int) error {
	flags, size = d.innerSize(flags, size)
	if flags&flagCommand != 0 {
		if size > uint64(d.limits.Command) {
			return tooLarge("command", size, uint64(d.limits.Command))
		}
		return nil
	}
	limit := uint64(d.limits.Message)
	if d.opening != nil {
		limit = min(limit, uint64(d.opening.Message))
	}
	if size > limit || d.messageSize+size > limit {
		return tooLarge("message", d.messageSize+size, limit)
	}
	if frames >= d.limits.Frames {
		return tooLarge("frame count", uint64(frames)+1, uint64(d.limits.Frames))
	}
	d.messageSize += size
	return nil
}

// innerSize returns the flags and the size that count for the limits. A box may carry a
// command or a part of a message; it counts as the latter until it is opened.
func (d *decoder) innerSize(flags byte, size uint64) (byte, uint64) {
	if d.boxes == nil {
		return flags, size
	}
	return flags &^ flagCommand, size - min(size, uint64(d.boxes.overhead())+1)
}

// release undoes admit, for a frame that the next call of decode admits again.
func (d *decoder) release(flags byte, size uint64) {
	flags, size = d.innerSize(flags, size)
	if flags&flagCommand == 0 {
		d.messageSize -= size
	}
}

// frame handles a complete frame.
func (d *decoder) frame(b *Batch, flags byte, body []byte) error {
	if d.boxes != nil {
		var err error
		if flags, body, err = d.unseal(body); err != nil {
			return err
		}
	}
	if flags&flagCommand != 0 {
		return d.takeCommand(b, body)
	}
	b.addSeparate(body)
	d.ended(b, flags)
	return nil
}

// ended completes a message if the frame was its last.
func (d *decoder) ended(b *Batch, flags byte) {
	if flags&flagMore == 0 {
		if o := d.opening; o != nil && o.Ends != nil && o.Ends(b.frame(b.wholeFrames())) {
			d.opening = nil
		}
		b.ends = append(b.ends, len(b.spans))
		d.messageSize = 0
	}
}

// unseal opens a box. All boxes of one read share an allocation.
func (d *decoder) unseal(body []byte) (flags byte, plain []byte, err error) {
	start := len(d.decrypted)
	if cap(d.decrypted)-start < len(body) {
		d.decrypted = make([]byte, 0, max(len(body), d.readSize))
		start = 0
	}
	d.decrypted, err = d.boxes.open(d.decrypted, body)
	if err != nil {
		return 0, nil, fmt.Errorf("%w: %w", ErrProtocol, err)
	}
	flags = d.decrypted[start]
	plain = d.decrypted[start+1 : len(d.decrypted) : len(d.decrypted)]
	if flags&flagCommand == 0 {
		return flags, plain, nil
	}
	d.messageSize -= uint64(len(plain))
	if len(plain) > d.limits.Command {
		return 0, nil, tooLarge("command", uint64(len(plain)), uint64(d.limits.Command))
	}
	return flags, plain, nil
}

// takeCommand handles a command. Implementations send PING within a message
// too, so only subscriptions, which are messages here, need to stand alone.
func (d *decoder) takeCommand(b *Batch, body []byte) error {
	name, _, err := cutCommand(body)
	if err != nil {
		return err
	}
	if s := string(name); s != cmdSubscribe && s != cmdCancel {
		return d.onCommand(body)
	}
	if !d.deliversSubscriptions {
		return nil
	}
	if len(b.spans) > b.wholeFrames() {
		return fmt.Errorf("%w: %s command in the middle of a multipart message", ErrProtocol, name)
	}
	b.addSeparate(subscription(body, string(name)))
	b.ends = append(b.ends, len(b.spans))
	return nil
}

// dropDone drops the finished frames of a message that has ended.
func (d *decoder) dropDone() {
	clear(d.doneFrames)
	d.doneFrames = d.doneFrames[:0]
	d.doneBytes = 0
}

// kept is the number of bytes buffered for the current message.
func (d *decoder) kept() int64 { return d.doneBytes + int64(min(cap(d.large.body), d.large.size)) }

// hold copies the frames of an unfinished message out of the read buffer, except those
// that an earlier call has copied.
func (d *decoder) hold(b *Batch) {
	first := b.wholeFrames()
	if first > 0 {
		d.dropDone()
	}
	if fresh := first + len(d.doneFrames); fresh < len(b.spans) {
		total := 0
		for i := fresh; i < len(b.spans); i++ {
			total += len(b.frame(i))
		}
		d.doneBytes += int64(total)
		memory := d.alloc(total)
		for i := fresh; i < len(b.spans); i++ {
			start := len(memory)
			memory = append(memory, b.frame(i)...)
			d.doneFrames = append(d.doneFrames, memory[start:len(memory):len(memory)])
		}
	}
	b.spans = b.spans[:first]
}

// alloc returns memory for n bytes. Small pieces, such as the heads of large messages,
// share allocations.
func (d *decoder) alloc(n int) []byte {
	if n > headSlab/8 {
		return make([]byte, 0, n)
	}
	if len(d.slab) < n {
		d.slab = make([]byte, headSlab)
	}
	memory := d.slab[:0:n]
	d.slab = d.slab[n:]
	return memory
}

// filled records that n bytes were read into space. If the message ends with them, filled appends
// it to b.
func (d *decoder) filled(b *Batch, n int) error {
	d.large.body = d.large.body[:len(d.large.body)+n]
	if len(d.large.body) < d.large.size {
		return nil
	}
	body := d.large.body
	d.large.body = nil
	d.readSize = 0
	d.resume(b)
	err := d.frame(b, d.large.flags, body)
	d.decrypted = nil
	if err != nil {
		return err
	}
	if len(b.ends) > 0 {
		d.dropDone()
		if d.boxes == nil {
			b.spans[len(b.spans)-1].n = 1 // nothing else uses its memory
		}
	} else if n := len(d.doneFrames); len(b.spans) > n {
		d.doneFrames = append(d.doneFrames, b.frame(n))
		d.doneBytes += int64(len(body))
	}
	b.spans = b.spans[:b.wholeFrames()]
	return nil
}

// messageEnds reports whether a message or a command ends in data, or data is malformed.
func messageEnds(data []byte) bool {
	for {
		flags, size, length, err := parseHeader(data)
		switch {
		case err != nil:
			return true
		case length == 0, uint64(len(data)-length) < size:
			return false
		case flags&flagMore == 0:
			return true
		}
		data = data[length+int(size):]
	}
}

// midMessage reports whether a message is unfinished.
func (d *decoder) midMessage() bool { return len(d.doneFrames) > 0 || d.large.body != nil }

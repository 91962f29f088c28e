package node

// maxBatchMarks limits ledger.batches. Beyond it, a whisper shares the last mark, which can only make
// Event.Lost too high.
const maxBatchMarks = 4096

// batchMark records a whisper with a WhisperTo.Batch.
type batchMark struct {
	number int64 // the value of ledger.sent that includes it
	extra  int   // its messages beyond the first
}

// noteBatch records that the next whisper contains that many messages.
func (l *ledger) noteBatch(messages int) {
	if messages <= 1 {
		return
	}
	if len(l.batches) < maxBatchMarks {
		l.batches = append(l.batches, batchMark{})
	}
	last := &l.batches[len(l.batches)-1]
	last.number = l.sent + 1
	last.extra += messages - 1
}

// releaseBatches forgets the batches that have been acknowledged.
func (l *ledger) releaseBatches() {
	for len(l.batches) > 0 && l.batches[0].number <= l.acked {
		l.batches = l.batches[1:]
	}
	if len(l.batches) == 0 {
		l.batches = nil
	}
}

// unackedInBatches returns how many more messages than unacked may not have arrived. It is 0 if b is nil.
func (b *mailbox) unackedInBatches() (extra int) {
	if b == nil {
		return 0
	}
	for _, mark := range b.ledger.batches {
		extra += mark.extra
	}
	return extra
}

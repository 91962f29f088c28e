package zrelog

// The sizes of the fixed fields at the beginning of a message.
const (
	signature = "\xaa\xa2"
	idLog     = 1
	idRecord  = 2

	headBytes   = 5             // signature, id, level, event
	recordBytes = headBytes + 9 // adds the flags and the sequence number
	flagsAt     = headBytes
	seqAt       = headBytes + 1

	// flagReplayed means that the record is older than the connection.
	flagReplayed = 1
	// flagsFiling contains Record.Filing. Reporters send only FileByTime, which is the protocol's flag ORIGINAL.
	flagsFiling = 3 << filingShift
	filingShift = 2
)

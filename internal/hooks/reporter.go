package hooks

import (
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Reporter contains the hooks of a zrelog.Reporter.
type Reporter struct {
	// Progress returns how far the records have got. After the first call, the reporter asks collectors to
	// confirm their arrival where TCP cannot. Calls must not be concurrent.
	Progress func() LogProgress
	// Hold keeps the lines after a sequence number in the buffer, whatever its limits, and asks collectors to
	// acknowledge what they commit. The caller must stay below MaxHeldLog.
	Hold func(after uint64)
	// Hurry asks the collectors to commit the lines that they have delayed, and to delay no further ones.
	Hurry func()
	// Changed is signaled when a collector acknowledges records, subscribes or disconnects.
	Changed chan struct{}
	// Unsubscribed returns the peers whose collectors are not connected, and were not sent the last line.
	// Only ID and HasRefused are set.
	Unsubscribed func() []Pending
	// Reserve lets the buffer exceed its limits up to that many bytes, for collectors that are late. 0 ends that.
	Reserve func(bytes int)
	// LogAt is like Reporter.Log, for a line from an earlier time. isOriginal means that the line states that time,
	// so that it does not come from this node's clock. level is a zrelog.Level.
	// It returns the record's sequence number and memory, or zeros if it was not reported, and whether it was truncated.
	LogAt func(at time.Time, isOriginal bool, level uint8, text string, attrs map[string]any) (seq uint64, bytes int, isCut bool)
}

// MaxHeldLog is the size of a buffer with held lines, in bytes, above which the node's own events are dropped.
const MaxHeldLog = 48 << 20

// LogProgress is the result of Reporter.Progress. Its numbers are sequence numbers.
type LogProgress struct {
	Oldest, LastLine uint64   // in the buffer
	Stores, Tails    LogReach // a collector counts as a store unless it announces that it is not
	Collectors       []LogCollector
}

// LogReach describes all collectors of one kind, including those that have left.
type LogReach struct {
	HasConnected bool
	Confirmed    uint64 // the highest LogCollector.Confirmed
}

// LogCollector is the progress of one collector on its current connection.
type LogCollector struct {
	Peer        zre.ID
	IsTail      bool
	IsConnected bool
	SendsAcks   bool   // Reporter.Changed reports each change of Confirmed
	IsFailing   bool   // it reports that it cannot store
	Arrived     uint64 // the last record that has reached its host
	Confirmed   uint64 // the last record that it has committed; without acknowledgments, the same as Arrived
	Steps       int    // increases while the records after Arrived make progress
}

package zrelog

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// Header is the header that announces a collector. Its value is the endpoint to connect
// to, as tcp://host:port.
const Header = "X-ZRELOG"

// Options configure a Reporter. The zero value selects the defaults.
type Options struct {
	// Level is the least severe level to report. The default is Info.
	Level Level
	// Messages enables a Send or Recv record for each whisper and shout, without its content. On a busy
	// node, this produces many records.
	Messages bool
	// Status is the interval between Status records, which are reported only while the mesh has a
	// collector. The default is DefaultStatus. A negative value disables them.
	Status time.Duration
	// Off starts the Reporter with reporting disabled. See [Reporter.Switch].
	Off bool

	// Records and Bytes limit the buffer of records kept for collectors that connect later or fall
	// behind. The oldest records are dropped first. The defaults are DefaultRecords and DefaultBytes.
	// Records is rounded up to a power of two, and to at least 64.
	Records, Bytes int
	// Collectors is the maximum number of collectors that receive records. Further collectors wait
	// until one of these exits or becomes unreachable. A new collector can also replace one whose key
	// (or host, without security) has at least two more collectors than its own. The default is
	// DefaultCollectors.
	Collectors int

	// Tap, if not nil, is called for each reported record, in order. It must not block, or call the
	// Reporter or the node. The record is valid only during the call, and its Attrs must not be
	// modified.
	Tap func(r *Record)
	// Logger logs problems with collectors. The default is the node's logger.
	Logger *slog.Logger
}

// The default values of [Options].
const (
	DefaultRecords    = 8192
	DefaultBytes      = 4 << 20
	DefaultCollectors = 8
	DefaultStatus     = 10 * time.Second
)

func (o Options) withDefaults() Options {
	preset.Set(&o.Level, Info)
	preset.Set(&o.Records, DefaultRecords)
	preset.Set(&o.Bytes, DefaultBytes)
	preset.Set(&o.Collectors, DefaultCollectors)
	o.Status = cmp.Or(o.Status, DefaultStatus)
	return o
}

// Stats contains a Reporter's counters since Attach, and its current state.
type Stats struct {
	Collectors int    // known collectors, up to Options.Collectors
	Connected  int    // collectors that are connected and have subscribed
	Reported   uint64 // records reported
	Sent       uint64 // LOGs and RECORDs queued to collectors, including retransmissions
	Dropped    uint64 // records dropped before they were sent, counted once per collector that missed them
	Behind     int    // buffered records not yet sent to every connected collector
	Held       int    // buffered records
	HeldBytes  int    // approximate memory used by the buffered records
}

package zrelog

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/preset"
)

// Header is the header that announces a collector. Its value is the endpoint to connect
// to, as tcp://host:port.
const Header = "X-ZRELOG"

// Options is the configuration of a Reporter. The zero value works.
type Options struct {
	// Level is the least important level to report. If zero, it is Info.
	Level Level
	// Messages also reports each whisper and shout, as Send and Recv, without its
	// content. A busy node has many.
	Messages bool
	// Status is the time between two Status records. If zero, it is DefaultStatus. If
	// negative, there are none.
	Status time.Duration
	// Off starts the Reporter switched off: see Switch.
	Off bool

	// Records and Bytes limit the records kept for collectors that come later or fall
	// behind. The oldest are dropped first. If zero, they are DefaultRecords and
	// DefaultBytes. Records is rounded up to a power of two, at least 64.
	Records, Bytes int
	// Collectors is the maximum number of collectors that get records. If zero, it is
	// DefaultCollectors. Others get none.
	Collectors int

	// Tap is called for each reported record, in order. It must return at once, and call
	// neither the Reporter nor the node. The record is only valid during the call, and
	// its Attrs must not be changed. Tap may be nil.
	Tap func(r *Record)
	// Logger receives problems with collectors. The default is the node's logger.
	Logger *slog.Logger
}

// The defaults of Options.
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

// Stats has the counters of a Reporter since Attach, and its present state.
type Stats struct {
	Collectors int    // known collectors
	Connected  int    // collectors that are connected and have subscribed
	Reported   uint64 // records
	Sent       uint64 // LOGs and RECORDs queued to collectors, including repeated ones
	Dropped    uint64 // records dropped before they were sent to every known collector
	Behind     int    // kept records that were not sent to every connected collector yet
	Held       int    // kept records
	HeldBytes  int    // about the memory that they need
}

package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/preset"
)

// ClientConfig is the configuration of a client. NewClient reads it once.
type ClientConfig struct {
	// Interval is how long the client sends nothing before it checks that the server
	// answers. If the server is silent for four intervals, the client reconnects. If
	// zero, it is DefaultInterval.
	Interval time.Duration
	// Links accepts files whose names end in ".ln". A C server follows such files as
	// links if it publishes the folder.
	Links bool
	// Zstd lets the server compress chunks. The driver then has to call Unpack.
	Zstd bool
	// Name is the name that the client tells the server, up to MaxClientName bytes. It
	// may be empty.
	Name   string
	Limits ClientLimits
	Seed   uint64 // seed of the random number generator
}

// MaxClientName is how much of a client's name a server keeps, in bytes.
const MaxClientName = 255

// DefaultInterval is well below the timeout of servers.
const DefaultInterval = 5 * time.Second

// ClientLimits limits what a client accepts and sends. Zero means the default.
type ClientLimits struct {
	CacheBytes int   // size of the names and digests in one ICANHAZ, in bytes; files beyond it are sent again
	File       int64 // the largest file, in bytes
	// Window is how many bytes of content a server may at first have sent that the inbox
	// has not stored. They are sent again if the client is killed. It grows with the
	// bytes that have arrived: to a fiftieth of them up to 1 MiB, then to a hundredth up
	// to 8 MiB, and to 16 MiB if answers take longer than 2 ms. C servers ignore it.
	Window int
}

// Defaults of ClientLimits.
const (
	DefaultCacheBytes = 12 << 20
	DefaultFile       = MaxSize
	DefaultWindow     = 96 << 10
)

func (c ClientConfig) withDefaults() ClientConfig {
	preset.Set(&c.Interval, DefaultInterval)
	preset.Set(&c.Limits.CacheBytes, DefaultCacheBytes)
	preset.Set(&c.Limits.Window, DefaultWindow)
	preset.Set(&c.Limits.File, DefaultFile)
	return c
}

const (
	// silentIntervals is the number of silent intervals after which the client
	// reconnects.
	silentIntervals = 4

	// A failed dial is repeated after dialBackoff, which doubles up to dialBackoffMax.
	// refusedBackoff follows a refusal by the server.
	dialBackoff    = 100 * time.Millisecond
	dialBackoffMax = 5 * time.Second
	refusedBackoff = 30 * time.Second

	// A file that failed is requested again after resubscribeBackoff, which doubles up to
	// its maximum. Each time, the whole file is sent again. After a time without
	// failures, the backoff is short again.
	resubscribeBackoff    = 2 * time.Second
	resubscribeBackoffMax = 15 * time.Minute
	resubscribeReset      = 1 * time.Hour

	// firstCredit is the credit that a client grants at once. If a C server has less
	// credit than its next chunk needs, it repeats its last message forever, so its
	// credit must never run low. Servers of this library use X-CREDIT instead.
	firstCredit = 1 << 40
	// moreCredit is granted again whenever that many bytes have arrived, for servers that
	// limit the credit.
	moreCredit = 1 << 24
)

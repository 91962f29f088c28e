package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// ClientConfig configures a Client. It is read only once, by [NewClient].
type ClientConfig struct {
	// Interval is how long the client stays idle before it sends a heartbeat. If the server is
	// silent for four intervals, the client reconnects. It waits up to a minute longer for the answer
	// to a large subscription. The default is DefaultInterval.
	Interval time.Duration
	// Links accepts files whose names end in ".ln". A C server that publishes the inbox would
	// follow such files as links.
	Links bool
	// Zstd lets the server compress chunks. The driver then has to call Unpack.
	Zstd bool
	// Name is the optional name that the client reports to the server, up to MaxClientName bytes.
	Name   string
	Limits ClientLimits
	Seed   uint64 // seed of the random number generator
}

// MaxClientName is the length, in bytes, to which a server truncates a client's name.
const MaxClientName = 255

// DefaultInterval is the default ClientConfig.Interval. It is well below a server's idle timeout.
const DefaultInterval = 5 * time.Second

// ClientLimits limits what a client accepts and sends. A zero field selects the default.
type ClientLimits struct {
	CacheBytes int   // size of the names and digests in one ICANHAZ, in bytes; a longer list is sent in parts, if the server can read those
	File       int64 // maximum file size, in bytes
	// Window is the initial flow control window: the number of content bytes that the server may
	// send ahead of what the inbox has stored. These bytes are sent again if the client is killed.
	// The window grows to 2% of the bytes received until it reaches 1 MiB, and then to 1% of them
	// until it reaches 8 MiB. It can grow to 16 MiB if responses take longer than 2 ms. C servers
	// ignore it.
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

	// dormantInterval replaces Interval while a low-power client is dormant. Our servers and C
	// servers wait for DefaultTimeout.
	dormantInterval = 40 * time.Second

	// refusedBackoff replaces dialBackoff after the server has refused the client.
	refusedBackoff = 30 * time.Second

	// resubscribeReset is the time without failures after which resubscribeBackoff starts again.
	resubscribeReset = 1 * time.Hour

	// firstCredit is the initial credit that a client grants. A C server with less credit than its
	// next chunk needs repeats its last message forever, so its credit must never run low. Servers
	// of this library use X-CREDIT instead.
	firstCredit = 1 << 40
	// moreCredit is granted again whenever that many bytes have arrived, for servers that
	// limit the credit.
	moreCredit = 1 << 24
)

// dialBackoff is the delay before a failed dial is retried.
var dialBackoff = backoff.Policy{First: 100 * time.Millisecond, Max: 5 * time.Second}

// resubscribeBackoff is the delay before a failed file is requested again. Each retry sends the whole file.
var resubscribeBackoff = backoff.Policy{First: 2 * time.Second, Max: 15 * time.Minute}

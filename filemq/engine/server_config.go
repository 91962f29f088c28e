package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// ServerConfig configures a Server. It is read only once, by [NewServer].
type ServerConfig struct {
	// Timeout is the idle timeout: a client that neither sends nor accepts data for this long is
	// disconnected. The default is DefaultTimeout.
	Timeout time.Duration
	// Pieces is the port on which files are served in pieces. For a client that supports pieces,
	// the server announces files of at least PiecesFrom bytes instead of sending them. If zero, the
	// server sends all files itself.
	Pieces     uint16
	PiecesFrom int64
	Limits     ServerLimits
}

// DefaultTimeout is the default ServerConfig.Timeout. C servers use the same value.
const DefaultTimeout = 60 * time.Second

// ServerLimits limits the resources that clients can use on a server. A zero field selects the
// default.
//
// No key, or no address without CURVE, can lock out the others. When Clients is reached, a new client
// replaces the newest one of the key that has the most. One key gets three quarters of the
// CacheEntries that others leave, and an entry counts once more for every 256 bytes of its path.
// The default of CacheEntries grows to twice the number of published files.
type ServerLimits struct {
	Clients       int    // connected clients
	Subscriptions int    // subscriptions of one client
	QueueBytes    int    // bytes queued for one client; beyond it, file reads for that client pause
	CacheEntries  int    // entries in all caches together; other files are sent again, with a warning
	Credit        uint64 // bytes that a client can grant
	Chunk         int    // bytes of a file in one CHEEZBURGER, up to MaxChunk
}

// Defaults of ServerLimits.
const (
	DefaultClients       = 1024
	DefaultSubscriptions = 64
	DefaultQueueBytes    = 2 << 20
	DefaultCacheEntries  = 1 << 20
	DefaultCredit        = 1 << 50
	// DefaultChunk is the largest chunk, in bytes, that package link reads into reused
	// memory.
	DefaultChunk = 250_000
)

func (c ServerConfig) withDefaults() ServerConfig {
	preset.Set(&c.Timeout, DefaultTimeout)
	preset.Set(&c.Limits.Clients, DefaultClients)
	preset.Set(&c.Limits.Subscriptions, DefaultSubscriptions)
	preset.Set(&c.Limits.QueueBytes, DefaultQueueBytes)
	preset.Set(&c.Limits.Credit, DefaultCredit)
	preset.Set(&c.Limits.Chunk, DefaultChunk)
	c.Limits.Chunk = min(c.Limits.Chunk, MaxChunk)
	return c
}

const (
	// MaxChunk is the maximum size of a chunk, in bytes. C servers send chunks of that
	// size.
	MaxChunk = 1_000_000

	// cacheTTL is how long a client's cache list also applies to files published after it
	// subscribed. A program that has just started publishes its files one by one, and large ones
	// take a while. After this time, the client may no longer have its files.
	cacheTTL = 1 * time.Minute

	// maxRetries limits how often an unreadable file is retried, with the delays of retryBackoff.
	maxRetries = 5

	// maxReplies is how many bytes may be queued to a client above QueueBytes: one chunk,
	// and answers that the client does not read.
	maxReplies = 2 * MaxChunk

	// maxRetryFiles is how many files of one client may wait for another try.
	maxRetryFiles = 1024
)

var retryBackoff = backoff.Policy{First: time.Second, Max: 16 * time.Second}

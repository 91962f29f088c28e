package gossip

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/preset"
	"github.com/zyremesh/go-zyre/zre"
)

// Config is the configuration of an engine. New reads it once.
type Config struct {
	// ID is the ID of the node. Other nodes cannot change its tuple. If ID is zero, the engine is a
	// standalone hub, without a node.
	ID zre.ID
	// Hubs are the hubs to connect to. They are redialed whenever they are disconnected.
	Hubs []zre.Endpoint
	// Secure makes the engine ignore tuples without a public key, because a secure node cannot
	// connect to their nodes.
	Secure bool
	// LowPower makes the engine ping a go-zyre hub every 10 s instead of every 2 s, and disconnect
	// from it after 30 s of silence instead of 16 s.
	LowPower bool
	// Hidden is how long a tuple is remembered after its leaf has disconnected. If zero, it is
	// DefaultHidden.
	Hidden time.Duration
	// Dead is how long the engine remembers that a node has left. If zero, it is
	// DefaultDead.
	Dead time.Duration

	Limits Limits
	Seed   uint64 // seed of the random number generator
}

// Defaults of Config.
const (
	DefaultHidden = 30 * time.Second
	DefaultDead   = 2 * time.Minute
)

// Limits restricts the state that others can make an engine store. A zero field selects the default.
type Limits struct {
	Tuples     int // known tuples, including dead ones; one leaf may publish half, and one address 3/4 of what others leave
	Value      int // size of a value in bytes
	QueueBytes int // bytes queued to one hub or leaf
}

// Defaults of Limits.
const (
	DefaultTuples     = 8192
	DefaultValue      = 1024
	DefaultQueueBytes = 16 << 20
)

func (c Config) withDefaults() Config {
	preset.Set(&c.Hidden, DefaultHidden)
	preset.Set(&c.Dead, DefaultDead)
	preset.Set(&c.Limits.Tuples, DefaultTuples)
	preset.Set(&c.Limits.Value, DefaultValue)
	preset.Set(&c.Limits.QueueBytes, DefaultQueueBytes)
	return c
}

// Intervals and timeouts that are not configurable.
const (
	// pingFast is the PING interval for a CZMQ hub, which forgets a leaf that has been silent for a
	// second. pingSlow is the interval for a go-zyre hub, where PINGs only check that the hub is
	// alive.
	pingFast = 350 * time.Millisecond
	pingSlow = 2 * time.Second

	// leafForgottenAfter is the silence after which a CZMQ hub has probably forgotten
	// this node. It still answers PING then.
	leafForgottenAfter = 900 * time.Millisecond

	// silentPings is how many PING intervals a hub may stay silent.
	silentPings = 8

	// With LowPower, pingLowPower replaces pingSlow and maxTickInterval, and a hub may stay silent for
	// lowPowerSilence. Each PING is then sent together with the publication of this node's tuple.
	pingLowPower    = republishInterval
	lowPowerSilence = 3 * pingLowPower

	// republishInterval is the time between two publications of this node's tuple. If the
	// hub has forgotten this node, it answers INVALID.
	republishInterval = 10 * time.Second

	// helloInterval is the minimum time between two HELLOs on one connection.
	helloInterval = 250 * time.Millisecond

	// ownHubRetry is the delay before redialing a hub that turned out to be this node itself.
	ownHubRetry = 10 * time.Minute

	// helloTimeout is how long a leaf may take to send HELLO.
	helloTimeout = 30 * time.Second

	// hubTupleGrace is how long a tuple is kept while its hub is disconnected.
	hubTupleGrace = 10 * time.Minute

	// relistInterval is the minimum time from a HELLO to one that asks for forgotten tuples.
	relistInterval = 30 * time.Second

	// An unreachable tuple is tried again after tupleRetry, and is forgotten after unreachableTimeout.
	// With more than fewUnreachable of them, the delay doubles up to tupleRetryMax.
	fewUnreachable     = 32
	tupleRetry         = 30 * time.Second
	untriedRetry       = 1 * time.Second        // the first delay if the node skipped the hint
	untriedStep        = 100 * time.Millisecond // such tuples are retried in batches, because each retry scans all tuples
	tupleRetryMax      = 4 * time.Minute
	unreachableTimeout = 15 * time.Minute

	// vouchWait is how long a new peer may take to publish its own tuple before this node
	// does. A random time of up to the same length is added.
	vouchWait = 500 * time.Millisecond

	// disputeWait is how long the engine waits before it contradicts a wrong farewell. A
	// random time of up to the same length is added.
	disputeWait = 1500 * time.Millisecond

	// stallSlack is how late a Tick may be. A later one means that this process did not
	// run.
	stallSlack      = 250 * time.Millisecond
	maxTickInterval = 1 * time.Second
)

// dialBackoff is the minimum time between two dials of one hub. It grows with each failure.
var dialBackoff = backoff.Policy{First: 100 * time.Millisecond, Max: 2 * time.Second}

// Rate limits: the burst size, and the time until one more is allowed.
const (
	changesBurst       = 4 // changes of one tuple
	changesInterval    = 1 * time.Second
	contradictBurst    = 16 // contradictions on one connection
	contradictInterval = 250 * time.Millisecond
	updatesInterval    = 10 * time.Millisecond // new and changed tuples of one connection, beyond Limits.Tuples at once
)

package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Durations that are not configurable. Timeouts that wait for a peer grow with its round-trip
// latency: see peer.scaledTimeout.
const (
	// minBeaconInterval is the minimum time between two beacons. It is also the first gap in a
	// burst, so that a datagram lost on Wi-Fi is repeated soon. With 34 or more peers, the minimum
	// is minBeaconIntervalPerPeer times the number of peers instead, up to promptInterval.
	minBeaconInterval        = 100 * time.Millisecond
	minBeaconIntervalPerPeer = 3 * time.Millisecond

	// leaveGrace is how long this node waits after a leaving beacon for the end of the
	// peer's TCP stream, which may carry earlier messages.
	leaveGrace = 75 * time.Millisecond

	// stopTimeout is how long a stopping node waits for third-party peers to read its messages.
	stopTimeout = 200 * time.Millisecond

	// resumeTimeout is how long a peer whose connection broke stays visible while this
	// node dials it again, unless it outlasts outages.
	resumeTimeout = 900 * time.Millisecond

	// inboundGrace is how long a peer may be without its connection to us. libzmq
	// reconnects in 100 ms and continues the sequence.
	inboundGrace = 1 * time.Second

	// helloTimeout is how long our HELLO may stay unanswered before a new session starts.
	helloTimeout = 2 * time.Second
	// thirdPartyHelloTimeout replaces it for another implementation whose answer may still be in transit. C Zyre
	// waits as long.
	thirdPartyHelloTimeout = 30 * time.Second

	// answerWindow is how old our HELLO may be for a peer's second HELLO to count as its
	// answer, and not as a new session. Without it, two nodes that lose each other at the
	// same moment could replace each other's session forever.
	answerWindow = 2 * time.Second

	// resumeRedialDelay is the time between two dials in sessionResuming. After resumeTimeout, it grows
	// up to resumeRedialDelayMax.
	resumeRedialDelay    = 50 * time.Millisecond
	resumeRedialDelayMax = 500 * time.Millisecond

	// dialWidenDelay is how long a first dial keeps its single address: see addDialAddr.
	dialWidenDelay = 250 * time.Millisecond

	// reverseDelay is how long a peer has to dial back before it is offered a reverse
	// connection. Further offers follow with exponential backoff, up to reverseBackoffMax.
	reverseDelay      = 400 * time.Millisecond
	reverseBackoffMax = 30 * time.Second

	// relayDelay is the head start of direct and reverse connections over a relay.
	// failoverRelayDelay replaces it for a connected peer, which must reconnect within
	// resumeTimeout.
	relayDelay         = 700 * time.Millisecond
	failoverRelayDelay = 200 * time.Millisecond

	// failoverGrace extends inboundGrace for a relayed peer that has yet to notice that its
	// relay has failed: it waits silentAfter for an answer, and looks once per tick.
	failoverGrace = silentAfter + 2*maxTickInterval

	// firstProbeDelay is the time until a peer with a reverse or relayed mailbox is dialed
	// directly. It doubles with each probe, up to reverseProbeMax or relayedProbeMax.
	firstProbeDelay = 1 * time.Second
	reverseProbeMax = 5 * time.Minute
	relayedProbeMax = 15 * time.Second

	// reintroduceDelay is the delay before an introduced peer that has exited is redialed. If it
	// has left permanently, the relay withdraws the introduction in the meantime.
	reintroduceDelay = 1 * time.Second

	// staticAnswerTimeout is how long to wait to find out whether an unknown peer's HELLO came from
	// a static endpoint.
	staticAnswerTimeout = 250 * time.Millisecond

	// resolveDelay is how long the first dial of a host name may wait for Resolved.
	resolveDelay = 1 * time.Second

	// hintDialDelay is how long a peer known only by hints waits when maxHintDials dials are in progress.
	hintDialDelay = 50 * time.Millisecond

	// manyHintsBackoff is how long a peer known only by hints waits for its next dial if there are
	// more than manyHints. The wait ends at a multiple of hintDialDelay, since each round of dials
	// scans all peers.
	manyHintsBackoff = 10 * time.Second

	// keepAliveInterval is the time between PINGs to a peer that this node does not read
	// because its application is slow. go-zeromq/zyre expires a peer after 5 s of silence.
	keepAliveInterval = 2 * time.Second

	// pingAlign is the granularity to which PINGs to go-zyre peers are aligned: see pingDue. It is
	// finer if Config.Evasive is short.
	pingAlign = 250 * time.Millisecond

	// manyPeers is the number of peers above which those with beacons are sent fewer PINGs:
	// see pingInterval.
	manyPeers = 20

	// silentAfter is the time from a PING to SILENT, and half of it the time to EVASIVE. On
	// a healthy idle connection the answer comes earlier. C uses its tick of 1 s.
	silentAfter = 1 * time.Second

	// leaderSettleDelay is how long the lowest contender must stay the same before it
	// leads, as nodes often come and go together. loneLeaderDelay is how long a node that
	// has joined a group waits for others before it may lead: time enough to repeat a lost
	// beacon.
	leaderSettleDelay = 250 * time.Millisecond
	loneLeaderDelay   = 1 * time.Second

	// waveTimeout is how long an election wave may take. A successful wave needs a few round trips.
	waveTimeout = 2 * time.Second

	// maxTickInterval is the longest time between two ticks, so that the engine can distinguish a
	// stall of this process from silent peers. A tick that is stallSlack late means a stall.
	maxTickInterval = 1 * time.Second
	stallSlack      = 250 * time.Millisecond
)

// dialBackoff is the minimum time between two dials of one peer. It grows with each dial that fails.
var dialBackoff = backoff.Policy{First: 50 * time.Millisecond, Max: 2 * time.Second}

// helloBackoff is how long each repeated HELLO may stay unanswered.
var helloBackoff = backoff.Policy{First: helloTimeout, Max: 30 * time.Second}

// staticBackoff is the time between two dials of a static endpoint.
var staticBackoff = backoff.Policy{First: dialBackoff.First, Max: 10 * time.Second}

// Limits that users do not set.
const (
	maxBeaconAddrs   = 16   // addresses of one peer; a peer with more would seem new at each beacon
	controlFactor    = 2    // control messages may exceed the limits of a queue this many times
	maxElections     = 4096 // elections in groups that this node has not joined
	maxStatics       = 1024
	maxOffered       = 8  // endpoints taken from endpointsHeader
	maxHintDials     = 64 // dials in progress to peers known only by hints
	manyHints        = 512
	maxAwaitingHello = 64      // connections remembered beyond twice the open ones
	maxListeners     = 32      // ports in verbPorts
	maxDialRelays    = 3       // relays that one dial tries
	maxIntroductions = 1 << 16 // introductions by all relays together
)

// The headers of this library in HELLO. See also limitsHeader.
const (
	acksHeader        = "X-ZYRE-ACKS"        // announces the reports in ack_report.go, only to go-zyre nodes
	clusterHeader     = "X-ZYRE-CLUSTER"     // Config.Cluster
	endpointsHeader   = "X-ZYRE-ENDPOINTS"   // Config.Advertise without the first, separated by commas
	incarnationHeader = "X-ZYRE-INCARNATION" // Config.Incarnation
	leafCountHeader   = "X-ZYRE-LEAVES"      // the number in leaf_count.go, only together with acksHeader
	sessionHeader     = "X-ZYRE-SESSION"     // sessionInfo, only for go-zyre nodes
)

// timing is a snapshot of what the deadlines of a peer depend on, besides its own state.
type timing struct {
	cfg      *Config
	savings  powerSavings
	peers    int       // the size of the peer table
	lastTick mono.Time // when the last tick ran
}

// timing returns the current snapshot.
func (e *Engine) timing() timing {
	return timing{cfg: e.cfg, savings: e.powerSavings, peers: len(e.peers.sorted), lastTick: e.ticks.last}
}

// scaledTimeout returns least, or the duration of the given number of round trips if that is longer.
func (p *peer) scaledTimeout(least time.Duration, trips int) time.Duration {
	return max(least, time.Duration(trips)*p.rtt.sustained)
}

// retryTimeout is scaledTimeout for a wait that ends with another connection to p. A node that is busy with
// many leaves answers late, and a handshake more for each of them would keep it from ever catching up.
func (p *peer) retryTimeout(least time.Duration, trips int) time.Duration {
	return p.scaledTimeout(least, trips) + p.rtt.crowded
}

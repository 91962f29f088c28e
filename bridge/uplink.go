package bridge

import (
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	pingInterval       = time.Second            // interval between PINGs, unless the engine requests one
	pingBytes          = 32 << 10               // bytes sent after which a PING follows immediately
	lateTime           = 100 * time.Millisecond // delay after which the engine is told that a PING is pending
	loadBytes          = 4 << 10                // traffic around one PING above which the link counts as loaded
	suspectTimeout     = time.Second            // unexplained silence after which another bridge may take over
	deadTimeout        = 5 * time.Second        // unexplained silence after which the connection is closed
	maxStall           = 20 * time.Second       // longest silence that a long round trip can explain
	maxSharedLinkStall = 5 * time.Minute        // longest silence that another bridge of the site can explain
	slowestRate        = 4000                   // bytes per second: half of a 64 kbit/s link
	flushTimeout       = 24 * time.Hour         // the NATS client requires a deadline
)

// uplink distinguishes a busy link to the server from a dead one. Every received byte shows that the
// link is alive. The server is silent while a message is being uploaded, so the allowed silence grows
// with the size of that message.
//
// The connection is considered dead if a PING is pending and nothing has arrived for 5 s. That time
// is extended by three round trips (at most 20 s), and by the time that the data ahead of the PING
// takes at 32 kbit/s. At most the largest message plus 32 KiB counts as such data. The bridge stops
// sending BUSY 4 s before this deadline. A site's bridges may share a link, so a bridge tolerates up
// to 5 minutes of silence while another one sends BUSY.
//
// On Linux, macOS and Windows, the operating system also closes a connection whose data is
// unacknowledged for 30 s.
type uplink struct {
	wake chan struct{} // asks for a PING

	mu       sync.Mutex
	conn     *serverConn // nil if the server is in this process
	lastRead mono.Time
	lastBusy mono.Time // when another bridge last sent BUSY; its data may saturate a shared link
	pinged   mono.Time // when the unanswered PING was sent; Never if there is none
	rtt      time.Duration
	before   traffic // between the last answered PING and the unanswered one
	since    traffic // traffic since the latest PING
}

// traffic counts bytes.
type traffic struct{ read, written, largestWrite int64 }

func newUplink() *uplink { return &uplink{wake: make(chan struct{}, 1), pinged: mono.Never} }

// connected replaces the connection. It closes the old one, which the client leaves open if its login failed.
func (u *uplink) connected(c *serverConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		_ = u.conn.Close() // never fails
	}
	u.conn = c
	u.pinged = mono.Never
	u.since = traffic{}
	u.rtt = 0
}

// current returns the latest connection.
func (u *uplink) current() *serverConn {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.conn
}

// requestPing requests a PING as soon as the previous one is answered.
func (u *uplink) requestPing() { clock.Wake(u.wake) }

// abort closes the connection, which unblocks any writers.
func (u *uplink) abort() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		_ = u.conn.Close() // never fails
	}
}

func (u *uplink) read(at mono.Time, n int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.lastRead = at
	u.since.read += int64(n)
}

func (u *uplink) noteBusy(at mono.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.lastBusy = at
}

func (u *uplink) wrote(n int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.since.written += int64(n)
	u.since.largestWrite = max(u.since.largestWrite, int64(n))
}

func (u *uplink) beginPing(at mono.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.pinged = at
	u.before = u.since
	u.since = traffic{}
}

func (u *uplink) endPing(at mono.Time, answered bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if answered && u.pinged != mono.Never {
		u.rtt = at.Sub(u.pinged)
	}
	u.pinged = mono.Never
}

// check closes a dead connection. It returns whether to call Engine.Carrying, and its argument.
func (u *uplink) check(at mono.Time) (carrying, loaded bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == nil || u.pinged == mono.Never || at.Sub(u.pinged) < lateTime {
		return false, false
	}
	// A write just after beginPing can still get ahead of the PING, so its size counts too.
	largest := max(u.before.largestWrite, u.since.largestWrite)
	ahead := min(u.before.written+u.since.largestWrite, largest+pingBytes)
	upload := time.Duration(ahead) * time.Second / slowestRate
	// TCP needs a few round trips on a saturated link to recover from a loss.
	stall := min(3*max(u.rtt, u.lastRead.Sub(u.pinged)), maxStall)
	unexplained := at.Sub(max(u.pinged, u.lastRead)) - upload - stall
	crowded := at.Sub(u.lastBusy) < deadTimeout && unexplained < maxSharedLinkStall
	if unexplained > deadTimeout && !crowded {
		_ = u.conn.fail(nats.ErrStaleConnection) // the client reads it, and reconnects
	}
	return unexplained < suspectTimeout, ahead+u.before.read+u.since.read >= loadBytes
}

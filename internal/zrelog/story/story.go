package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// expired is the default time after which a silent peer is dropped. All reports about one event
	// arrive within this time.
	expired = 30 * time.Second
	// Expected is how long a missing node is expected to return.
	Expected = 24 * time.Hour
	// shortLivedRetention is how long a short-lived node is remembered after a clean exit. A node is
	// short-lived if it stayed for less than shortLivedLimit.
	shortLivedRetention = 10 * time.Minute
	shortLivedLimit     = time.Minute
	// doubtAfter is how long a disagreement must last before it counts, because the reports of a
	// failure arrive one by one.
	doubtAfter = 500 * time.Millisecond
	// discoveryTime is how long two nodes may take to discover each other.
	discoveryTime = 5 * time.Second
	// reportDelay is how much later than the reports of its peers a node's own report may
	// arrive.
	reportDelay = 2 * time.Second
	// nextReport is the maximum time between two reports of a working node.
	nextReport = zrelog.DefaultStatus + reportDelay
	// judgeEvery is the minimum time between calls of judge.
	judgeEvery = int64(250 * time.Millisecond)
	// MaxNodes is the number of nodes that a Story remembers. Those that left are
	// forgotten first.
	MaxNodes = 2000
	// maxDebt and pairsPerChange limit the work of Add, counted in the pairs of nodes that judge visits.
	// Beyond maxDebt, states are updated less often, so the timeline may miss short changes.
	maxDebt        = 50_000_000
	pairsPerChange = 250
	// maxDoubts limits the list of doubts, which could contain every pair of nodes.
	maxDoubts = 25_000
)

// State is the state of a node.
type State uint8

// The states of a node.
const (
	Unknown   State = iota // there are no reports
	Connected              // the node is responding
	Quiet                  // the node has not responded for a few seconds
	Silent                 // the node is not responding
	Missing                // the node disappeared without a clean shutdown
	Left                   // the node shut down cleanly
)

var stateNames = [...]string{"unknown", "connected", "quiet", "silent", "missing", "left"}

// String returns the state in lower case.
func (s State) String() string { return stateNames[s] }

// MarshalText returns the same text as String.
func (s State) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the result of String.
func (s *State) UnmarshalText(b []byte) error {
	i := slices.Index(stateNames[:], string(b))
	if i < 0 {
		return fmt.Errorf("story: %.20q is not a state", b)
	}
	*s = State(i)
	return nil
}

// Stretch is a period in which a node, or the mesh, was in one state.
type Stretch struct {
	From, To int64 // ns; To is 0 while it lasts
	State    State
}

// view is the state of a peer according to one node.
type view struct {
	state  State
	at     int64
	began  int64 // like at, but the time of the Silent that preceded an Exit
	reason string
}

// node is the state of a node in a Story.
type node struct {
	id             zre.ID
	name, endpoint string
	member         string
	run            int64
	reports        bool
	first, last    int64 // first and last report of the current session; last counts only its own
	known          int64 // when its state was first known
	alive          int64 // its latest sign of life: its own report, or a peer's report that it responded
	collector      bool
	leaf           bool
	wasEntered     bool // a peer has reported its Enter
	partial        bool // it has peers whose Enter is not in the log
	predatesLog    bool // it was connected before the first change about it
	hasRecalled    bool // see recall
	reportsEnters  bool // its log has the level Info
	reportsGroups  bool // its own reports of its groups are complete, so those of its peers are ignored
	status         Change
	statusInterval int64 // the time between its last two Status records; 0 if unknown
	resumedAt      int64 // when it last reported after missing a Status
	groups         map[string]bool
	leads          map[string]bool
	sees           map[*node]view

	state        State
	since        int64     // when the current state began
	connectedAt  int64     // when it last connected
	heard        int64     // approximate time of its last response, if it is unresponsive
	lostAt       int64     // time of the last report that it is unresponsive or has left, while that was its state
	hasExited    bool      // it is missing because its process has exited
	past         []Stretch // periods in which it was not connected
	seen, of     int       // numbers of nodes that see it and that could see it
	stateReports int       // number of reports about its state
	rowOfState   *Row      // the row of its last change of state
	replaces     bool      // it replaced a departed node
}

// title returns the display name of n. A collector with a default name (an ID prefix) is labeled as
// such, and a node without a name gets an ID prefix.
func (n *node) title() string {
	if n.name == "" {
		return n.id.String()[:defaultNameLen]
	}
	if n.collector && len(n.name) == defaultNameLen && strings.HasPrefix(n.id.String(), n.name) {
		return "collector " + n.name
	}
	return n.name
}

// defaultNameLen is the length of the ID prefix that serves as a node's default name.
const defaultNameLen = 6

// Story tracks the state of a mesh. It is not safe for concurrent use.
type Story struct {
	now    int64
	judged int64
	debt   int  // see maxDebt
	dirty  bool // there are new reports since the last judge
	// unsettled is true if a state may change without new reports.
	unsettled bool
	nodes     map[zre.ID]*node
	order     []*node // sorted by ID, so that results do not depend on maps
	parts     [][]*node
	doubts    []Doubt
	health    []Stretch
	split     int64 // when the partition began; 0 if there is none
	healing   int64 // since when the mesh has been fully or mostly connected
	healed    int64 // when the last split ended
	lastSplit partition
	rows      []*Row
	open      map[rowKey]*Row
	visits    *Row
	samples   samples
	pauses    []Stretch
	began     int64 // when the first state was known
	started   int64 // the last start of the collector after a pause

	endings    endings
	replays    *Replays      // see UseReplays; may be nil
	retired    memory[int64] // the lostAt of nodes that were forgotten
	lastRow    int64         // the ID of the latest row
	dropped    func(*Row)    // see OnDrop; may be nil
	isFiltered bool          // see MarkFiltered
}

// Doubt records that From does not see To, although most other nodes do.
type Doubt struct {
	From, To zre.ID
	State    State // Missing or Silent
	Since    int64
}

// New returns an empty Story.
func New() *Story {
	return &Story{nodes: map[zre.ID]*node{}, open: map[rowKey]*Row{}}
}

// Add applies a change. A change that is older than the previous one takes effect now, but is weighed by its
// own time against other reports. A backdated line keeps its time, and is not a sign of life.
func (s *Story) Add(c *Change) {
	s.debt = max(s.debt-pairsPerChange, 0)
	s.Advance(c.At)
	if c.Paused != 0 {
		s.pause(c)
		return
	}
	if c.IsBackdated {
		s.addWithoutNode(c)
		return
	}
	isLate := s.endings.isLate(c)
	isLoneLine := s.isFiltered && c.Event == zrelog.Text
	if s.nodes[c.Node] == nil && (isLate || isLoneLine || c.IsDelayed) || s.staysRetired(c.Node, c.At) {
		s.addWithoutNode(c)
		return
	}
	n := s.node(c.Node)
	if n == nil {
		return
	}
	if c.Name != "" {
		n.name = c.Name
	}
	if c.Event != zrelog.Gap && !isLate && !c.IsDelayed {
		s.hearFrom(n, c)
	}
	about := s.subjectOf(n, c)
	if about == nil {
		return
	}
	switch c.Event {
	case zrelog.Status:
		s.samples.add(s.now, &n.status, c)
		if n.status.At > 0 && n.status.Run == c.Run {
			n.statusInterval = max(s.timeOf(c)-n.status.At, int64(zrelog.DefaultStatus))
		}
		n.status = *c
		n.status.At = s.timeOf(c)
		n.checkPeers()
		if n.partial && !n.hasRecalled { // Its duplicates may have arrived after the Story had heard of it.
			s.recall(n, c)
			n.checkPeers()
		}
		s.vouch(n)
	case zrelog.Enter, zrelog.Exit, zrelog.Evasive, zrelog.Silent, zrelog.Heard:
		s.see(n, about, c)
	default:
		s.addOtherRows(n, about, c)
	}
}

// subjectOf returns the node that a change of n is about, or nil if that node has been retired. A peer that was
// paused or cut off reports an exit long after the others.
func (s *Story) subjectOf(n *node, c *Change) *node {
	if c.Peer.IsZero() {
		return n
	}
	namesPeer := c.Event != zrelog.Text && c.Event != zrelog.Gap
	var alive int64
	if c.Event == zrelog.Enter || !namesPeer {
		alive = c.At
	}
	if s.staysRetired(c.Peer, alive) {
		s.samples.lose(s.now, c.Lost)
		return nil
	}
	peer := s.node(c.Peer)
	if peer.name == "" && namesPeer {
		peer.name = c.Text // its Enter may be filtered out or pruned
	}
	return peer
}

// hearFrom handles c as a sign of life of its reporter n.
func (s *Story) hearFrom(n *node, c *Change) {
	if c.Run != n.run && c.Run != 0 {
		if n.run != 0 {
			n.sees = map[*node]view{} // it has restarted without peers
			n.reportsGroups = false
			n.first = s.now
		}
		n.run = c.Run
		n.member = "" // Another key may have the ID.
		s.recall(n, c)
	}
	n.member = cmp.Or(c.Member, n.member)
	if !n.reports {
		n.first = s.now
	}
	n.reports = true
	if n.statusInterval > 0 && s.timeOf(c) > n.statusDue() {
		n.resumedAt = s.now
	}
	n.last = max(n.last, s.timeOf(c))
	if n.state != Connected || s.unconfirmed(n) {
		s.dirty = true
	}
	n.alive = max(n.alive, n.last)
}

// addWithoutNode adds the row of a log line or a gap, but not its reporter.
func (s *Story) addWithoutNode(c *Change) {
	hasRow := c.Event == zrelog.Text || c.Event == zrelog.Gap
	if hasRow && !c.Node.IsZero() {
		n := &node{id: c.Node, name: c.Name}
		s.addOtherRows(n, n, c)
	}
}

// checkPeers uses a Status to detect that the log lacks some of n's peers, which happens after old
// records are pruned.
func (n *node) checkPeers() {
	var met int64
	for peer := range n.sees {
		if sees(n, peer) {
			met++
		}
	}
	n.partial = n.status.Peers > met
}

// see handles a report of n about a peer.
func (s *Story) see(n, peer *node, c *Change) {
	v := view{at: s.timeOf(c), state: Connected}
	switch c.Event {
	case zrelog.Enter:
		n.describe(peer, c)
		if peer.state != Connected {
			peer.first = s.now
		}
		peer.wasEntered = true
		if n.sees[peer].state == Left || c.createdAt() > s.endings.of(peer.id).created {
			s.endings.remove(peer.id)
		}
		peer.alive = max(peer.alive, v.at)
	case zrelog.Heard:
		if peer.hasExited {
			return // A partition has held back its last messages.
		}
		peer.alive = max(peer.alive, v.at)
	case zrelog.Evasive:
		v.state = Quiet
	case zrelog.Silent:
		v.state = Silent
	case zrelog.Exit:
		v.state = Missing
		v.reason = c.Reason
		switch c.Reason {
		case goodbye.Reason:
			v.state = Left
		case reasonReplaced:
			s.restarted(peer)
			v.state = Connected // It usually reconnects immediately: see reviewViews.
		}
		s.samples.lose(s.now, c.Lost)
	}
	v.began = v.at
	if before := n.sees[peer]; before.state == Silent {
		v.began = before.began
	}
	n.sees[peer] = v
	if v.state == Left && s.haveMostSeenLeave(peer) {
		s.endings.add(peer, c)
	}
	if row := peer.rowOfState; row != nil && s.now-row.Last < int64(expired) {
		row.Lines++
		row.Last = s.now
	}
	s.dirty = true
}

// describe applies what an Enter that n has reported says about both nodes.
func (n *node) describe(peer *node, c *Change) {
	if peer.endpoint == "" || !strings.HasPrefix(c.Endpoint, "tcp://[") {
		peer.endpoint = c.Endpoint // an IPv4 address if a node sees one, so that it does not depend on the reporter
	}
	if c.Text != "" {
		peer.name = c.Text
	}
	peer.member = cmp.Or(c.PeerMember, peer.member)
	if c.Collector {
		peer.markCollector()
	}
	peer.leaf = c.PeerLeaf
	n.leaf = c.Leaf
	n.reportsEnters = true
}

// MarkCollector records that a node is a collector. A Story also learns this from the peers of the
// node, if they report.
func (s *Story) MarkCollector(id zre.ID) {
	if n := s.node(id); n != nil {
		n.markCollector()
	}
}

// MarkFiltered records that the Story receives only some of the mesh's records, such as those of one
// level. It then infers a connection only from an Enter, and no partition from the lack of a report.
func (s *Story) MarkFiltered() { s.isFiltered = true }

// Begin restarts the timeline at the current time. It removes all rows, but keeps the current state
// of each node.
func (s *Story) Begin() {
	s.judge()
	s.rows = nil
	s.health = nil
	s.visits = nil
	clear(s.open)
	for _, n := range s.order {
		n.rowOfState = nil
		n.past = nil
		if n.known != 0 {
			n.known = s.now
			s.began = s.now
		}
		if n.known != 0 && n.state != Connected {
			n.past = []Stretch{{From: s.now, State: n.state}}
		}
	}
	s.setHealth()
}

// Advance sets the current time. Some states change over time without new reports.
func (s *Story) Advance(now int64) {
	if now <= s.now {
		return
	}
	wait := now - s.judged
	isChangeDue := s.dirty && wait >= judgeEvery
	isRecheckDue := s.unsettled && wait >= int64(time.Second)
	isDue := isChangeDue || isRecheckDue || wait >= int64(time.Minute)
	if isDue && s.debt < maxDebt {
		s.debt += len(s.order) * len(s.order)
		s.judge()
	}
	s.now = now
}

// Settle is like Advance, but brings all states up to date immediately.
func (s *Story) Settle(now int64) {
	if s.dirty && now-s.now >= int64(time.Second) {
		s.judge() // the last reports count from their own time, not from now
	}
	s.now = max(s.now, now)
	if s.dirty || s.unsettled || s.now-s.judged >= int64(time.Minute) {
		s.judge()
	}
}

// node returns the node with that ID, and adds it if necessary. It returns nil for the
// zero ID.
func (s *Story) node(id zre.ID) *node {
	if n := s.nodes[id]; n != nil || id.IsZero() {
		return n
	}
	if len(s.order) >= MaxNodes {
		s.forget(slices.MinFunc(s.order, func(a, b *node) int {
			if (a.state == Connected) != (b.state == Connected) {
				return map[bool]int{true: 1, false: -1}[a.state == Connected]
			}
			return int(a.since/1e6 - b.since/1e6)
		}))
	}
	n := &node{id: id, first: s.now, groups: map[string]bool{}, leads: map[string]bool{}, sees: map[*node]view{}}
	s.nodes[id] = n
	at, _ := slices.BinarySearchFunc(s.order, id, func(n *node, id zre.ID) int { return n.id.Compare(id) })
	s.order = slices.Insert(s.order, at, n)
	return n
}

// forget removes a node.
func (s *Story) forget(old *node) {
	delete(s.nodes, old.id)
	s.order = slices.DeleteFunc(s.order, func(n *node) bool { return n == old })
	for _, n := range s.order {
		delete(n.sees, old)
	}
}

package engine

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

const (
	// MaxFilters limits each list of a Profile.
	MaxFilters = 256
	// maxDeparted is how many bridges are remembered after they have left the mesh. Their messages
	// may still be queued at this node or at the broker.
	maxDeparted = 256
	// maxOnline is how many bridges of all meshes are tracked at the broker.
	maxOnline = 4096
)

// Profile is what a bridge announces to its mesh.
type Profile struct {
	// Started orders the bridges: the one with the lowest value is the oldest. All bridges compare
	// the same values, so a wrong clock only changes which of them forwards.
	Started int64
	Export  []string // filters
	Import  []string // filters
	Maps    []string // names
	// ImportRetained contains the filters whose retained messages are imported as values.
	ImportRetained []string
}

// allImports returns the filters of both kinds.
func (p Profile) allImports() []string { return slices.Concat(p.Import, p.ImportRetained) }

// Header returns the profile as the value of a node header.
func (p Profile) Header() string {
	lines := []string{"started " + strconv.FormatInt(p.Started, 10)}
	for _, filter := range p.Export {
		lines = append(lines, "export "+filter)
	}
	// A bridge that does not know the lines for values must still leave these topics to this one.
	for _, filter := range p.allImports() {
		lines = append(lines, "import "+filter)
	}
	for _, filter := range p.ImportRetained {
		lines = append(lines, "import-retained "+filter)
	}
	for _, name := range p.Maps {
		lines = append(lines, "map "+name)
	}
	return strings.Join(lines, "\n")
}

// parseProfile reads the result of Header. It skips unknown lines, so that the format can be extended.
func parseProfile(header string) Profile {
	var p Profile
	lists := map[string]*[]string{"export": &p.Export, "import": &p.Import, "import-retained": &p.ImportRetained, "map": &p.Maps}
	for line := range strings.SplitSeq(header, "\n") {
		key, value, _ := strings.Cut(line, " ")
		if list := lists[key]; list != nil && len(*list) < MaxFilters {
			*list = append(*list, value)
		}
		if started, err := strconv.ParseInt(value, 10, 64); key == "started" && err == nil {
			p.Started = started
		}
	}
	return p
}

// bridge is another MQTT bridge of this mesh.
type bridge struct {
	Profile
	id   string
	key  string
	name string
	// hasTakenID is set if a bridge with another key has had this ID. An offline status may be that one's.
	hasTakenID bool
	// sharesBroker is set once the bridge's status has been seen at this broker. Comparing URLs would
	// not do: one broker has many, and any member could claim one to silence this bridge.
	sharesBroker bool
}

// bridges is what the engine knows about other bridges.
type bridges struct {
	known    map[string]*bridge // by ID: those of this mesh, including departed ones
	present  []*bridge          // those that are on the mesh
	seniors  []*bridge          // those that are on the mesh and older than this one
	departed []string           // IDs, oldest first
	online   map[string]bool    // by ID: those that are connected to the broker
	// predecessor is the ID of the bridge that had this one's status topic when it started, or "".
	predecessor string
	// holders maps the status topics of other bridges to the ID that was last online there, on this connection.
	holders map[string]string
	// namesake is the bridge that was last online at this one's status topic, on this connection.
	namesake namesake
}

type namesake struct {
	id        string
	statuses  int  // the first may be one that the broker has stored
	isRunning bool // it has written the topic since this bridge has; otherwise, it has lost power
}

// Entered records that a node has entered the mesh. key is its authenticated key, which is the same for
// all nodes of an open mesh. header is its Profile.Header, or "" if it is not a bridge. The driver must
// call Entered before it passes on any message of that node.
func (e *Engine) Entered(id, key, name, header string) {
	e.countNode(name, 1)
	e.members[id] = true
	e.needsReview = e.needsReview || header != ""
	old := e.bridges.known[id]
	e.bridges.departed = slices.DeleteFunc(e.bridges.departed, func(other string) bool { return other == id })
	if header == "" {
		delete(e.bridges.known, id) // or a peer that had posed as a bridge with this ID would silence the node
		return
	}
	b := &bridge{Profile: parseProfile(header), id: id, key: key, name: name}
	if old != nil {
		b.hasTakenID = old.key != key || old.hasTakenID
	}
	wasConfirmed := old != nil && old.sharesBroker && old.key == key
	b.sharesBroker = wasConfirmed || e.bridges.online[id]
	e.bridges.known[id] = b
	e.bridges.present = append(e.bridges.present, b)
	if cmp.Or(cmp.Compare(b.Started, e.cfg.Started), cmp.Compare(id, e.cfg.ID)) < 0 {
		e.bridges.seniors = append(e.bridges.seniors, b)
	}
}

// Exited records that a node has left the mesh.
func (e *Engine) Exited(id, name string) {
	e.countNode(name, -1)
	delete(e.members, id)
	e.needsReview = true
	b := e.bridges.known[id]
	if b == nil {
		return
	}
	e.bridges.present = slices.DeleteFunc(e.bridges.present, func(other *bridge) bool { return other == b })
	e.bridges.departed = append(e.bridges.departed, id)
	if len(e.bridges.departed) > maxDeparted {
		delete(e.bridges.known, e.bridges.departed[0])
		e.bridges.departed = e.bridges.departed[1:]
	}
	if i := slices.Index(e.bridges.seniors, b); i >= 0 {
		e.bridges.seniors = slices.Delete(e.bridges.seniors, i, i+1)
		if b.sharesBroker {
			e.republish()
		}
	}
	if b.sharesBroker && e.freeze.isHolding() {
		e.freeze.others = append(e.freeze.others, b)
	}
}

// observeStatus records the status topic of another bridge.
func (e *Engine) observeStatus(in Incoming) {
	isOnline := string(in.Payload) == online
	e.needsReview = true
	if !e.isStarted && in.Topic == e.statusTopic() && in.Bridge != e.cfg.ID {
		e.bridges.predecessor = in.Bridge
	}
	b := e.bridges.known[in.Bridge]
	mayBeOfPredecessor := b != nil && b.hasTakenID && !isOnline
	if b != nil && !mayBeOfPredecessor {
		b.sharesBroker = true
	}
	if !isOnline {
		delete(e.bridges.online, in.Bridge)
		// A bridge with a generated name has no successor that would take over its topics.
		e.retained.needsSweep = e.retained.needsSweep || len(in.Payload) == 0
	} else if len(e.bridges.online) < maxOnline {
		e.bridges.online[in.Bridge] = true
		if in.Topic == e.statusTopic() {
			e.noteNamesake(in)
		} else {
			e.noteHolder(in.Topic, in.Bridge)
		}
	}
}

// noteHolder records that a bridge is online at a status topic. A broker that loses power publishes no last
// wills, so only a successor with the same name shows that a bridge has stopped.
func (e *Engine) noteHolder(topic, id string) {
	previous, isKnown := e.bridges.holders[topic]
	switch {
	case !isKnown && len(e.bridges.holders) >= maxOnline:
		return
	case isKnown && previous != id:
		delete(e.bridges.online, previous)
		e.retained.needsSweep = true
	}
	e.bridges.holders[topic] = id
}

// noteNamesake handles the status of another bridge with this one's name. A running bridge answers a new one with its
// own status, so that it is not taken for a dead predecessor.
func (e *Engine) noteNamesake(in Incoming) {
	other := &e.bridges.namesake
	if in.Bridge != other.id {
		*other = namesake{id: in.Bridge}
		if e.isSettled {
			e.markDirty(e.statusTopic())
		}
	}
	if !in.IsImport { // An import may be a second copy.
		other.statuses++
	}
	other.isRunning = other.isRunning || e.isSettled || other.statuses > 1
}

// isOfOtherMesh reports whether id is that of a running bridge of another mesh.
func (e *Engine) isOfOtherMesh(id string) bool {
	isReplaced := id == e.bridges.namesake.id && !e.bridges.namesake.isRunning
	return e.bridges.online[id] && !isReplaced && !e.isOfThisMesh(id)
}

// hasSenior reports whether an older bridge between this mesh and this broker is responsible for a
// task.
func (e *Engine) hasSenior(does func(*Profile) bool) bool {
	return slices.ContainsFunc(e.bridges.seniors, func(b *bridge) bool { return b.sharesBroker && does(&b.Profile) })
}

// SubscribedBridges returns how many bridges of the mesh, including this one, subscribe to topic. They
// ignore imports, so they do not count as receivers.
func (e *Engine) SubscribedBridges(topic string) int {
	// On the mesh, "$" has no special meaning.
	matches := func(filter string) bool { return overlaps("/"+filter, "/"+topic) }
	count := 0
	if slices.ContainsFunc(e.cfg.Export, matches) {
		count++
	}
	for _, b := range e.bridges.present {
		if slices.ContainsFunc(b.Export, matches) {
			count++
		}
	}
	return count
}

func (e *Engine) hasUnconfirmedSenior() bool {
	return slices.ContainsFunc(e.bridges.seniors, func(b *bridge) bool { return !b.sharesBroker })
}

// Senior returns the name of an older bridge between this mesh and this broker, or "" if there is
// none. This bridge forwards only what no older one does.
func (e *Engine) Senior() string {
	for _, b := range e.bridges.seniors {
		if b.sharesBroker {
			return b.name
		}
	}
	return ""
}

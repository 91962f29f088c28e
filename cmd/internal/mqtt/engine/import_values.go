package engine

import (
	"bytes"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// resyncTime is how long a new connection waits for the next of the values that were imported before
// it, until it concludes that the broker no longer has the rest. It lets the bridges of other meshes
// reconnect and restore theirs.
const resyncTime = 8 * time.Second

// shortListing is the number of stored values below which a listing without markers causes no warning. It is the
// length of Mosquitto's default queue.
const shortListing = 1000

// resync compares the imported values with those that the broker sends after a reconnect.
type resync struct {
	isActive   bool
	hasMoved   bool // a value has been confirmed since the last tick
	progressAt mono.Time
	isOver     bool // the broker has stopped sending stored values

	directMarkers    int // listings whose first marker has arrived
	completeListings int // those whose second one has followed
	needsWarning     bool
}

// MarkerArrived records a marker, which the broker sends after the stored messages of a subscription unless it has
// dropped some. An empty listing comes first, and then one for each map and each subscription with WantsStored. Each has
// a direct marker, and then a queued one. Before a direct marker, a queued one is just a stored message that the filter matches.
func (e *Engine) MarkerArrived(isQueued bool) {
	r := &e.resync
	if !isQueued {
		r.directMarkers++
	} else if r.completeListings < r.directMarkers {
		r.completeListings++
	}
}

// TakeIncomplete reports, once for each connection, that the broker may not have sent all its stored values.
func (e *Engine) TakeIncomplete() bool {
	needsWarning := e.resync.needsWarning
	e.resync.needsWarning = false
	return needsWarning
}

// importValue handles a retained message that matches a filter of ImportRetained.
func (e *Engine) importValue(m queued, expiresAt mono.Time) {
	old := e.imports.values.byTopic[m.Topic]
	if old != nil && old.isUnconfirmed {
		old.isUnconfirmed = false
		e.resync.hasMoved = true
	}
	// The broker sends all its values on each connection, and subscribers need no repeats.
	mayBeStored := !e.isSettled || e.resync.isActive
	if mayBeStored && old != nil && old.stage != held && bytes.Equal(old.Payload, m.Payload) {
		e.setExpiry(old, expiresAt)
		return
	}
	v := e.remember(&e.imports.values, m)
	e.setExpiry(v, expiresAt)
	if e.isImported(m) && !e.mayBeOwn(m) {
		e.bufferValue(&e.imports, Import, v)
		return
	}
	e.hold(v)
	e.needsReview = e.needsReview || v.isClear()
}

// mayBeOwn reports whether a value may have been exported from this mesh by a bridge that has since
// stopped. Its ID is unknown then, so the prefix identifies the mesh. Meshes that share a prefix are
// told apart only while the exporter is online.
func (e *Engine) mayBeOwn(m queued) bool {
	if m.prefix != e.cfg.Prefix || !e.mayExport(m.Topic) {
		return false
	}
	// After a power cut, the broker takes a while to notice that a bridge is offline.
	isOnline := e.bridges.online[m.exporter] && m.exporter != e.bridges.predecessor
	own := e.exports.values.byTopic[m.Topic]
	isAboutToBeReplaced := own != nil && own.isPending()
	return !e.isStarted || !isOnline || isAboutToBeReplaced
}

// hold stops importing a value, and withdraws the node's copy, which nothing would update.
func (e *Engine) hold(v *value) {
	v.stage = held
	if v.isOnMesh {
		v.isOnMesh = false
		e.withdrawn = append(e.withdrawn, v.Topic)
	}
}

// noteReplacement forgets an exported value that an MQTT client or another mesh has replaced at the broker.
func (e *Engine) noteReplacement(m queued) {
	v := e.exports.values.byTopic[m.Topic]
	if v != nil && !v.isPending() && !e.isOfThisMesh(m.exporter) && !e.mayBeOwn(m) {
		e.exports.values.forget(m.Topic)
	}
}

// isRetainedByOther reports whether another bridge between this mesh and this broker imports the
// retained messages on topic as values.
func (e *Engine) isRetainedByOther(topic string) bool {
	return slices.ContainsFunc(e.bridges.present, func(b *bridge) bool {
		return b.sharesBroker && matchesAny(b.ImportRetained, topic)
	})
}

// reviewImports adapts the imported values to the bridges that are on the mesh and at the broker.
func (e *Engine) reviewImports() {
	table := &e.imports.values
	for _, v := range e.imports.review() {
		// A value stays on the mesh when its exporter goes offline, as it does at the broker.
		isDue := e.isImported(v.queued) && (v.stage == forwarded || !e.mayBeOwn(v.queued))
		switch {
		case isDue && v.stage == held && !v.isUnconfirmed:
			table.schedule(v)
		case !isDue && v.stage != held:
			e.hold(v)
		case v.isClear() && v.stage == held:
			table.forget(v.Topic)
		}
	}
}

// beginResync prepares for the next connection.
func (e *Engine) beginResync() {
	for _, v := range e.imports.values.byTopic { // in any order
		v.isUnconfirmed = true
	}
	e.resync = resync{isActive: len(e.imports.values.byTopic) > 0, hasMoved: true}
}

// finishResync clears the imported values that the broker no longer has, once it has sent all others.
func (e *Engine) finishResync(now mono.Time) {
	r := &e.resync
	if r.hasMoved {
		r.hasMoved = false
		r.progressAt = now
	}
	if r.isOver || now.Sub(r.progressAt) < resyncTime {
		return
	}
	r.isOver = true
	r.isActive = false
	table := &e.imports.values
	hasMarkers := r.completeListings > 0 // If even the empty listing lacks them, their absence proves nothing.
	isTruncated := hasMarkers && r.completeListings <= len(e.cfg.Maps)+len(broadest(e.cfg.ImportRetained))
	r.needsWarning = isTruncated || (!hasMarkers && len(table.byTopic) >= shortListing)
	for _, v := range e.imports.review() {
		switch {
		case !v.isUnconfirmed:
		case isTruncated: // The broker may still have it.
			v.isUnconfirmed = false
			e.needsReview = true
		case v.stage == held:
			table.forget(v.Topic)
		case !v.isClear():
			e.clearImport(v.Topic)
		}
	}
}

// clearImport clears a value on the mesh, because the broker no longer has it.
func (e *Engine) clearImport(topic string) {
	empty := queued{Topic: topic, Retain: true, IsValue: true}
	e.bufferValue(&e.imports, Import, e.remember(&e.imports.values, empty))
}

// expiryInterval is the shortest time between two searches for expired values, each of which reads
// the whole table. MQTT counts expiry in seconds.
const expiryInterval = time.Second

func (e *Engine) setExpiry(v *value, at mono.Time) {
	v.expiresAt = at
	if at != 0 {
		e.nextExpiry = e.nextExpiry.Min(at)
	}
}

// expireImports clears the imported values that have expired, which a broker does not announce. It
// does so even while the broker is unreachable.
func (e *Engine) expireImports(now mono.Time) {
	if now < e.nextExpiry || now < e.expiryPause {
		return
	}
	e.expiryPause = now.Add(expiryInterval)
	e.nextExpiry = mono.Never
	table := &e.imports.values
	var expired []string
	for topic, v := range table.byTopic { // in any order
		if v.expiresAt == 0 || now < v.expiresAt {
			e.setExpiry(v, v.expiresAt)
		} else if !v.isClear() {
			expired = append(expired, topic)
		}
	}
	slices.Sort(expired)
	// An obsolete message would be forwarded after all once its held value is forgotten.
	e.imports.keep(func(m queued) bool { return !table.isObsolete(m) })
	for _, topic := range expired {
		if table.byTopic[topic].stage == held {
			table.forget(topic)
		} else {
			e.clearImport(topic)
		}
	}
}

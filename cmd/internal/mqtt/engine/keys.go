package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// recheckInterval is the time between two sweeps while the broker has topics whose keys are unknown. A replica
// does not announce a tombstone for a key that it never had.
const recheckInterval = 2 * time.Second

// Version is a shared.Version. It is stored with a key's topic, because the bridge keeps no state of its own.
type Version struct {
	Stamp uint64
	TTL   time.Duration
	Bound bool
}

const versionFormat = "stamp=%x ttl=%d bound=%t"

// String returns the value of VersionProperty, or "" for the zero Version.
func (v Version) String() string {
	if v == (Version{}) {
		return ""
	}
	return fmt.Sprintf(versionFormat, v.Stamp, v.TTL.Milliseconds(), v.Bound)
}

// ParseVersion reads the result of String, and ignores any text after it. It returns zero if text is malformed.
func ParseVersion(text string) (v Version) {
	if text == "" {
		return v
	}
	if _, err := fmt.Sscanf(text, versionFormat, &v.Stamp, &v.TTL, &v.Bound); err != nil {
		return Version{}
	}
	v.TTL *= time.Millisecond
	return v
}

// hasLifetimeOf reports whether two versions end under the same conditions.
func (v Version) hasLifetimeOf(other Version) bool {
	return v.TTL == other.TTL && v.Bound == other.Bound
}

// SetKey records the value of a key in a map. The engine keeps the value.
func (e *Engine) SetKey(name, key string, value []byte, version Version) {
	topic := name + "/" + key
	if err := CheckTopic(topic); err != nil {
		e.Drop(Export, topic, err.Error(), 1)
		return
	}
	e.want(topic, value, version)
}

// DeleteKey records that a key of a map no longer exists.
func (e *Engine) DeleteKey(name, key string) { e.remove(name + "/" + key) }

// MapOpened passes the method IsRemoved of a map, which Tick then calls. The topic of a key that the map lacks is
// cleared only if that returns true.
func (e *Engine) MapOpened(name string, isRemoved func(key string, v Version) bool) {
	e.retained.isRemoved[name] = isRemoved
	e.retained.needsSweep = true
}

// sweep removes the stored topics that describe a node or key that no longer exists.
func (e *Engine) sweep(now mono.Time) {
	r := &e.retained
	r.needsSweep = false
	r.recheckAt = mono.Never
	var stale []string
	for topic, stored := range r.stored { // in any order
		if stored.isSwept || r.wanted[topic] != nil || e.isOfOtherMesh(stored.writer) || !e.maintains(topic) {
			continue
		}
		name, key, _ := strings.Cut(topic, "/")
		isRemoved := r.isRemoved[name]
		switch {
		case strings.HasPrefix(topic, e.nodesRoot()):
			stale = append(stale, topic)
		case isRemoved == nil:
		case isRemoved(key, stored.version):
			stale = append(stale, topic)
		default:
			r.recheckAt = now.Add(recheckInterval)
		}
	}
	slices.Sort(stale)
	for _, topic := range stale {
		r.stored[topic] = storedTopic{isSwept: true}
		e.markDirty(topic)
	}
}

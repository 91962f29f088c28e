package engine

import (
	"crypto/sha256"
	"slices"
)

// maxCopiedTopics limits the topics whose last message is remembered to recognize its copies.
const maxCopiedTopics = 4096

// Subscription is a subscription for imports.
type Subscription struct {
	Filter string
	// Parts contains the filters that were merged into Filter, if any. They replace it if the broker
	// refuses it.
	Parts []string
	// WantsStored is set if the broker is to send the retained messages that it already has.
	WantsStored bool
}

// Subscriptions returns the subscriptions for imports. A broker may send one copy of a message for each
// subscription that it matches. Only identifiers tell these copies from repeated messages, so
// overlapping filters are merged for a broker that has none. Those of ImportRetained never are: stored
// messages look like new ones, so a broader filter could import a stored command.
func (e *Engine) Subscriptions(hasIdentifiers bool) []Subscription {
	retained := broadest(e.cfg.ImportRetained)
	filters := slices.DeleteFunc(broadest(e.cfg.Import), func(filter string) bool { return slices.Contains(retained, filter) })
	requested := filters
	if !hasIdentifiers {
		requested = disjoint(filters)
	}
	var subscriptions []Subscription
	for _, filter := range requested {
		s := Subscription{Filter: filter}
		if !slices.Contains(filters, filter) {
			s.Parts = slices.DeleteFunc(slices.Clone(filters), func(part string) bool { return !includes(filter, part) })
		}
		subscriptions = append(subscriptions, s)
	}
	for _, filter := range retained {
		subscriptions = append(subscriptions, Subscription{Filter: filter, WantsStored: true})
	}
	return subscriptions
}

// StateFilters returns the subscriptions through which the bridge reads the retained topics that it
// maintains: that of the prefix, and then one for each map. None equals one of Subscriptions, which it would replace at the broker.
func (e *Engine) StateFilters() []string {
	imports := slices.Concat(e.Subscriptions(true), e.Subscriptions(false))
	var filters []string
	for _, root := range append([]string{e.cfg.Prefix}, e.cfg.Maps...) {
		filter := root + "/#"
		if slices.ContainsFunc(imports, func(s Subscription) bool { return s.Filter == filter }) {
			filter = root + "/+/#"
		}
		filters = append(filters, filter)
	}
	return filters
}

// IsStateTopic reports whether one of StateFilters matches topic.
func (e *Engine) IsStateTopic(topic string) bool { return matchesAny(e.stateFilters, topic) }

// copies describes the last message on a topic that several import filters match.
type copies struct {
	payload       [sha256.Size]byte
	subscriptions []int // for which it has arrived
}

// isCopy reports whether a message has already arrived for another subscription. It does not expect a
// copy for each one, because a broker may send just one (MQTT 5, section 3.3.4).
func (e *Engine) isCopy(in Incoming) bool {
	first := slices.IndexFunc(e.cfg.Import, func(filter string) bool { return overlaps(filter, in.Topic) })
	if in.Subscription == 0 || !matchesAny(e.cfg.Import[first+1:], in.Topic) {
		return false
	}
	payload := sha256.Sum256(in.Payload)
	last := e.copies[in.Topic]
	if last != nil && last.payload == payload && !slices.Contains(last.subscriptions, in.Subscription) {
		last.subscriptions = append(last.subscriptions, in.Subscription)
		return true
	}
	if last == nil && len(e.copies) == maxCopiedTopics {
		clear(e.copies)
	}
	e.copies[in.Topic] = &copies{payload: payload, subscriptions: []int{in.Subscription}}
	return false
}

// Package logpause defines the log record for a period in which the collector was not running. Without it, that
// period would look like one in which nothing happened.
//
// The record is a STATUS without a node, so it counts as neither an application's log line nor a report about the mesh.
package logpause

import "github.com/zyremesh/go-zyre/zre"

// The texts of the records. Both contain Word, so a store can be searched for it.
const (
	Word        = "paused"
	StartedText = "collector started, the log was paused"
	resumedText = "collector resumed, the log was paused"
)

// attrFrom is the attribute with Pause.From.
const attrFrom = "from"

// A Pause is a period during which the collector was not running.
type Pause struct {
	From, To int64 // ns since 1970, by the collector's clock
	// Started is true if the collector was started at To. Otherwise, it was frozen, its host was suspended, or its
	// clock jumped.
	Started bool
}

// Text returns the text of the record that describes p. The record was received at p.To.
func (p Pause) Text() string {
	if p.Started {
		return StartedText
	}
	return resumedText
}

// Attrs returns the attributes of the record that describes p.
func (p Pause) Attrs() map[string]any { return map[string]any{attrFrom: p.From} }

// Parse returns the Pause that a STATUS record with these fields describes, if any.
func Parse(node zre.ID, received int64, text string, attrs map[string]any) (Pause, bool) {
	from, _ := attrs[attrFrom].(int64)
	if !node.IsZero() || from <= 0 || from > received {
		return Pause{}, false
	}
	return Pause{From: from, To: received, Started: text == StartedText}, true
}

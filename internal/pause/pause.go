// Package pause defines the log record for a period in which the collector was not running. Without it, that
// period would look like one in which nothing happened.
//
// The record is a STATUS without a node, so it counts as neither an application's log line nor a report about the mesh.
package pause

import "github.com/zyremesh/go-zyre/zrelog"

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

// Record returns the log record that describes p.
func (p Pause) Record() zrelog.Record {
	text := resumedText
	if p.Started {
		text = StartedText
	}
	return zrelog.Record{
		Time: p.To, Received: p.To, Name: "collector", Level: zrelog.Info, Event: zrelog.Status, Text: text,
		Attrs: map[string]any{attrFrom: p.From},
	}
}

// Of returns the Pause that r describes, if any.
func Of(r *zrelog.Record) (Pause, bool) {
	if r.Event != zrelog.Status || !r.Node.IsZero() {
		return Pause{}, false
	}
	from, _ := r.Attrs[attrFrom].(int64)
	if from <= 0 || from > r.Received {
		return Pause{}, false
	}
	return Pause{From: from, To: r.Received, Started: r.Text == StartedText}, true
}

package rollout

import (
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

// The types of reports.
const (
	Confirmed = engine.VerdictConfirmed
	Failed    = engine.VerdictFailed
	Missing   = engine.VerdictMissing
	Untouched = engine.VerdictUntouched
)

// Report is an update about a receiver, or the verdict on a device, in the form that --json prints.
type Report struct {
	Type    string `json:"type"`
	Device  string `json:"device"` // the authenticated name, if there is one
	Peer    string `json:"peer,omitempty"`
	Command bool   `json:"command,omitempty"` // the receiver has a command
	Earlier int    `json:"earlier,omitempty"` // files whose command had succeeded before, and did not run now
	Group   string `json:"group,omitempty"`
	File    string `json:"file,omitempty"` // the file with the worst result
	More    int    `json:"more,omitempty"` // number of other files that are not confirmed
	Exit    int    `json:"exit,omitempty"`
	Reason  string `json:"reason,omitempty"`

	Label string `json:"-"` // name and short ID, escaped for a terminal
	Files int    `json:"-"` // number of files that a confirmation covers
}

func newReports(reports []engine.Report) (all []Report) {
	for _, r := range reports {
		report := Report{
			Type: r.Type, Device: r.Device, Label: console.Escape(r.Device), Command: r.HasCommand,
			Files: r.Files, Earlier: r.Earlier,
			Group: r.File.Group, File: r.File.Name, More: r.More, Exit: r.Exit, Reason: r.Reason,
		}
		if r.Peer != nil {
			report.Peer = r.Peer.String()
			report.Label = console.NameWithID(r.Device, *r.Peer)
		}
		all = append(all, report)
	}
	return all
}

// Why returns the file and the reason, escaped for a terminal.
func (r *Report) Why() string {
	switch {
	case r.File == "":
		return console.Escape(r.Reason)
	case r.More > 0:
		return fmt.Sprintf("%s (and %d more): %s", console.Escape(r.File), r.More, console.Escape(r.Reason))
	}
	return console.Escape(r.File + ": " + r.Reason)
}

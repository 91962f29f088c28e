package doctor

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/diagnosis/peerview"
	"github.com/zyremesh/go-zyre/zyre"
)

// secondLook is how long two nodes must stay disconnected before the doctor reports it.
const secondLook = 3 * time.Second

// Headers asks peers to report which peers they have. The doctor's node must announce them.
var Headers = map[string]string{peerview.Header: peerview.Format}

// Exam is one run of the doctor.
type Exam struct{ ports *portListener }

// Begin starts listening for beacons on the ports near port. Call it before the node starts, and
// call Close afterwards.
func Begin(port int, iface string) Exam { return Exam{listenAround(port, iface)} }

// Close stops listening.
func (e Exam) Close() { e.ports.close() }

// Run observes the mesh for about wait, and then prints and returns the report. The node must have
// the Headers. Run consumes its events.
func (e Exam) Run(ctx context.Context, node *zyre.Node, wait time.Duration, out *console.Printer, colors console.Palette) (*zyre.Report, error) {
	told := views{}
	report, err := diagnose(ctx, node, out, wait, told)
	if err != nil {
		return nil, err
	}
	e.ports.conclude(report)
	checkMTU(ctx, node, report)
	if err := show(out, report, colors); err != nil {
		return nil, err
	}
	if silent := len(metPeers(report)) - len(told); silent > 0 {
		out.Linef("")
		out.Linef("Not checked: the peers of %s. Older and foreign nodes do not tell them.", counted(silent, "node", "nodes"))
	}
	return report, nil
}

// diagnose lets the node run for a while and returns its report. It collects the views of peers in
// told.
func diagnose(ctx context.Context, node *zyre.Node, out *console.Printer, wait time.Duration, told views) (*zyre.Report, error) {
	var report zyre.Report
	observe := func(d time.Duration) error {
		round, cancel := context.WithTimeout(ctx, d)
		defer cancel()
		err := console.Follow(round, node, out, told.handleEvent)
		lookup.FinishMeetings(ctx, node, wait, node.Curve() != nil)
		report = node.Diagnose()
		return err
	}
	if err := observe(wait); err != nil {
		return nil, err
	}
	if len(told) < len(metPeers(&report)) {
		// The view of a peer that has just entered is still on its way.
		if err := observe(min(wait, lookup.QuietTime+2*lookup.LongestTrip(&report))); err != nil {
			return nil, err
		}
	}
	if gaps := told.gaps(&report); len(gaps) > 0 {
		if err := observe(min(wait, secondLook)); err != nil {
			return nil, err
		}
		told.conclude(&report, gaps)
	}
	told.detectOwnNAT(&report)
	checkKeys(node, &report)
	return &report, nil
}

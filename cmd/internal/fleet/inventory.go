package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// idleTimeout is how long a receiver may send nothing, in addition to a few round trips. It
	// allows for a piece of the response on a slow link.
	idleTimeout = 30 * time.Second
	// maxParallel is the number of receivers that are queried concurrently.
	maxParallel = 16
)

var errIdle = errors.New("it stopped responding")

// device is the inventory of one receiver, in the form that --json prints.
type device struct {
	Type    string `json:"type"`
	Device  string `json:"device"` // the authenticated name, if there is one
	Peer    string `json:"peer,omitempty"`
	Command bool   `json:"command"`
	Files   []file `json:"files"`
	Hidden  int    `json:"hidden,omitempty"` // number of files that are not named, including Private
	// Private is the number of files that others have sent by --to or a mirror, and PrivateFailed how many of those have failed.
	Private       int `json:"private,omitempty"`
	PrivateFailed int `json:"private_failed,omitempty"`
	// Running is from "zyre receive --version-file". It is empty if it is unknown or hidden.
	Running string `json:"running,omitempty"`
	// Unknown is why the device may have failures that Files does not show.
	Unknown Unknown `json:"unknown,omitempty"`
	// Unsupported means that the receiver cannot list its files.
	Unsupported bool   `json:"unsupported,omitempty"`
	Error       string `json:"error,omitempty"`   // why Files is empty or incomplete
	Missing     bool   `json:"missing,omitempty"` // it is a member without a connected receiver
	Online      bool   `json:"online,omitempty"`  // only with --all; it is connected to this node or to a recorder
	behind

	// The remaining fields are only for missing members, and come from the recorders.

	LastSeen   time.Time `json:"last_seen,omitzero"`
	MaybeLater bool      `json:"maybe_later,omitempty"` // it may have been seen after LastSeen
	Reported   time.Time `json:"reported,omitzero"`     // when Files arrived
	Recorded   bool      `json:"recorded,omitempty"`    // Files is known
	Omitted    int       `json:"omitted,omitempty"`     // number of files that exceed the recorder's limits

	label         string
	key           curve.Key
	answer        rollout.Inventory // unless it is missing
	incomparable  string            // a version that it should have, but cannot be compared with
	isSuspect     bool              // incomparable is a whole reason instead: see Comparison.IsSuspect
	member        string            // its authenticated name, or ""
	seen          string            // when a missing member was last seen, as text
	isCurrent     bool              // a missing member reports its changes to a recorder
	lacksReceiver bool              // a missing member is online without a receiver
}

type file struct {
	Group  string       `json:"group,omitempty"`
	File   string       `json:"file"`
	SHA256 string       `json:"sha256"`
	Label  string       `json:"label,omitempty"`
	Time   time.Time    `json:"time,omitzero"`
	Result engine.State `json:"result"`
	Exit   int          `json:"exit,omitempty"`
	Reason string       `json:"reason,omitempty"`
	// Installed is the last version for which the command succeeded.
	Installed engine.Version `json:"installed,omitzero"`
	// NotStored means that the receiver has refused this version, or cannot store it yet. Another one may be listed before it.
	NotStored bool `json:"not_stored,omitempty"`
}

// inventoryOptions contains the flags that select what is listed.
type inventoryOptions struct {
	wait    time.Duration // for receivers to connect
	all     bool          // also list the other members of the roster
	summary bool          // print one row for each device, and totals
}

// runInventory waits for receivers to connect, and prints the files of each. The node must discard its
// events. It returns an error if there is neither a receiver nor a recorder, or if a receiver that
// supports inventories does not answer.
func runInventory(ctx context.Context, m *service.Mesh, opt inventoryOptions, out *console.Printer, stderr io.Writer) error {
	node := m.Node()
	if opt.all && !hooks.Guard(node).Policy().IsRoster() {
		return console.Usagef("--all needs a roster, which lists the members: pass --roster")
	}
	if err := clock.Sleep(ctx, opt.wait); err != nil {
		return err
	}
	lookup.AwaitListed(ctx, node, stderr, opt.wait, lookup.InGroup(rollout.OffersGroup))
	receivers := lookup.FilterPeers(node.Peers(), isReceiver)
	var missing []device
	var fleet map[curve.Key]Entry
	var fleetErr error
	if opt.all {
		fleet, fleetErr = askRecorders(ctx, m)
		missing = missingMembers(node, receivers, fleet)
	}
	if len(receivers) == 0 && fleet == nil {
		err := fmt.Errorf("waited %v: no receiver found; start zyre receive on the devices, or raise --wait%s", opt.wait, lookup.LeafHint(node))
		return errors.Join(report(out, stderr, missing, opt.summary), fleetErr, err)
	}
	devices := make([]device, len(receivers))
	timeout := idleTimeout + lookup.ConnectTime(node) // it scans all peers
	var work sync.WaitGroup
	slots := make(chan struct{}, maxParallel)
	for i := range receivers {
		slots <- struct{}{}
		work.Go(func() {
			devices[i] = fetch(ctx, m, &receivers[i], timeout)
			devices[i].Online = opt.all
			<-slots
		})
	}
	work.Wait()
	lookup.WarnOfSharedKeys(ctx, node, stderr)
	devices = append(devices, missing...)
	policy := hooks.Guard(node).Policy()
	var offers []Offer
	if opt.all {
		offers = OffersOf(policy, fleet)
	}
	compareWithOffers(devices, policy, fleet, offers)
	err := report(out, stderr, devices, opt.summary)
	printOffers(out, stderr, offers)
	err = cmp.Or(err, out.Flush())
	warnOfIncomparable(stderr, devices)
	return errors.Join(err, fleetErr)
}

func isReceiver(p zyre.Peer) bool {
	takesOffers := rollout.PartOf(&p) == "" && slices.Contains(p.Groups, rollout.OffersGroup)
	return rollout.HasInbox(&p) || takesOffers
}

func fetch(ctx context.Context, m *service.Mesh, p *zyre.Peer, timeout time.Duration) device {
	member, _ := hooks.Guard(m.Node()).Policy().Member(console.KeyOf(m.Node(), p.Headers))
	d := device{
		Type: "INVENTORY", Device: cmp.Or(member.Name, p.Name), Peer: p.ID.String(),
		Command: rollout.PartOf(p) == rollout.Runs, Files: []file{}, member: member.Name, key: member.Key,
	}
	d.label = console.NameWithID(d.Device, p.ID)
	if !rollout.KeepsOrder(p) {
		d.Unsupported = true
		d.Unknown = UnknownRelease
		d.Error = "cannot list its files: it does not run zyre receive"
		return d
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(timeout, func() { cancel(errIdle) })
	defer idle.Stop()
	inventory, err := rollout.FetchInventory(ctx, m, rollout.Identify(m.Node(), p), func() { idle.Reset(timeout) })
	if err != nil {
		d.Error = "cannot list its files: " + console.WithoutPackages(cmp.Or(context.Cause(ctx), err).Error())
	}
	d.answer = inventory
	d.addUnnamed(&inventory)
	d.Running = inventory.Running
	d.Unknown = unknownInInventory(&inventory)
	for _, item := range inventory.Files {
		d.Files = append(d.Files, fileOf(&item))
	}
	return d
}

// addUnnamed counts the files that an inventory does not name.
func (d *device) addUnnamed(i *rollout.Inventory) {
	d.Hidden += i.Hidden - i.PrivateFailed + i.Private
	d.Private += i.Private
	d.PrivateFailed += i.PrivateFailed
}

func fileOf(item *engine.Item) file {
	f := file{Group: item.Group, File: item.Name, SHA256: item.SHA256, Result: item.State, Exit: item.Exit, Reason: item.Reason}
	f.NotStored = item.NotStored
	f.Label = engine.CleanLabel(item.Label)
	f.Installed = engine.Version{SHA256: item.Installed.SHA256, Label: engine.CleanLabel(item.Installed.Label)}
	// JSON cannot represent the years that a broken clock may report.
	if t := time.Unix(item.Time, 0).UTC(); item.Time > 0 && t.Year() >= 1970 && t.Year() <= 9999 {
		f.Time = t
	}
	return f
}

// report prints the devices by name, and returns an error if some did not answer.
func report(out *console.Printer, stderr io.Writer, devices []device, isSummary bool) (err error) {
	order.Sort(devices, func(a, b device) int { return cmp.Compare(a.label, b.label) })
	failures := 0
	for i := range devices {
		d := &devices[i]
		if !isSummary {
			out.Object(d)
			d.print(out)
		}
		if d.Error != "" && !d.Unsupported && !d.Missing {
			failures++
		}
	}
	if isSummary {
		err = printSummary(out, stderr, devices)
	}
	if err = cmp.Or(err, out.Flush()); err != nil || failures == 0 {
		return err
	}
	return fmt.Errorf("%s did not answer", console.Count(failures, "receiver"))
}

func (d *device) print(out *console.Printer) {
	out.Linef("%s", d.label)
	if d.Missing {
		// It comes first, because the files may be outdated.
		out.Linef("  %s", console.Escape(cmp.Or(d.Error, "online, without a receiver")))
	}
	if d.Running != "" {
		out.Linef("  running %s", console.Escape(d.Running))
	}
	if d.isBehind() {
		out.Linef("  behind: %s", console.Escape(d.BehindReason))
	}
	for _, f := range d.Files {
		out.Linef("  %s", console.Escape(f.String()))
		if last := f.Installed; last.SHA256 != "" && f.Result != engine.OK {
			out.Linef("  %s", console.Escape(f.row(last, "last successful install", "")))
		}
	}
	if d.PrivateFailed > 0 {
		out.Linef("  %s, of which %d failed", console.Count(d.Private, "private file"), d.PrivateFailed)
	} else if d.Private > 0 {
		out.Linef("  %s", console.Count(d.Private, "private file"))
	}
	switch denied := d.Hidden - d.Private; {
	case d.Missing && d.Unsupported:
		out.Linef("  version unknown: %s", UnknownRelease.Explain())
	case d.Missing && !d.Recorded:
	case d.Error != "" && !d.Missing:
		out.Linef("  %s", console.Escape(d.Error))
	case denied == 1:
		out.Linef("  1 file hidden: you are not allowed to publish it to this receiver")
	case denied > 1:
		out.Linef("  %d files hidden: you are not allowed to publish them to this receiver", denied)
	case len(d.Files) == 0 && d.Omitted == 0 && d.Private == 0:
		out.Linef("  no files")
	}
	if d.Omitted > 0 {
		out.Linef("  %s not recorded: the inbox exceeds the recorder's limit", console.Count(d.Omitted, "file"))
	}
	isExplained := d.Unsupported || d.Unknown == UnknownHidden || d.Unknown == UnknownLimit && d.Omitted > 0
	if d.Unknown != "" && !isExplained {
		out.Linef("  state unknown: %s", d.Unknown.Explain())
	}
}

func (f file) String() string {
	when := "-"
	if !f.Time.IsZero() {
		when = f.Time.Format(time.RFC3339)
	}
	return f.row(engine.Version{SHA256: f.SHA256, Label: f.Label}, fmt.Sprintf("%-20s  %s", when, f.Result), f.Reason)
}

// row formats one version of the file.
func (f file) row(v engine.Version, status, reason string) string {
	name := f.nameOf(v)
	if f.NotStored {
		name += ", not stored"
	}
	if reason != "" {
		name += ": " + reason
	}
	return fmt.Sprintf("%-12.12s  %-29s  %s", v.SHA256, status, name)
}

// nameOf returns the name of the file, with its group and the label of a version.
func (f file) nameOf(v engine.Version) string {
	name := f.File
	if f.Group != "" {
		name = "@" + f.Group + "/" + name
	}
	if v.Label != "" {
		name += " (" + v.Label + ")"
	}
	return name
}

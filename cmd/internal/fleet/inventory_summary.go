package fleet

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// The statuses of a device in a summary.
const (
	statusOK         = "ok"
	statusBehind     = "behind" // only in text: see summaryRow.shown
	statusInstalling = "installing"
	statusUnknown    = "unknown"
	statusNoReceiver = "no receiver"
	statusOffline    = "offline"
	statusFailed     = "failed"
)

const noVersion = "no version, or it is hidden"

// statuses lists them in order. If several apply to a device, the last one is shown.
var statuses = []string{statusOK, statusBehind, statusInstalling, statusUnknown, statusNoReceiver, statusOffline, statusFailed}

// summaryRow is one device in "zyre inventory --summary", in the form that --json prints.
type summaryRow struct {
	Type      string    `json:"type"`
	Device    string    `json:"device"`
	Running   string    `json:"running,omitempty"`
	Installed string    `json:"installed,omitempty"`
	Status    string    `json:"status"`
	Reason    string    `json:"reason,omitempty"`
	Online    bool      `json:"online"`
	LastSeen  time.Time `json:"last_seen,omitzero"`
	behind

	content     string // names and digests of the installed files, because labels may differ between devices
	hadReceiver bool   // its receiver is recorded, but no longer runs
}

// summaryTotal counts the devices that run one version. Those whose version is unknown are counted by what
// they have installed.
type summaryTotal struct {
	Type      string         `json:"type"`
	Running   string         `json:"running,omitempty"`
	Installed string         `json:"installed,omitempty"`
	Devices   int            `json:"devices"`
	Statuses  map[string]int `json:"statuses"`
	Behind    int            `json:"behind,omitempty"`

	shown map[string]int // like Statuses, for the text
}

// printSummary prints a row for each device, the totals, and warnings about versions.
func printSummary(out *console.Printer, stderr io.Writer, receivers []device) error {
	rows := summarize(receivers)
	err := cmp.Or(printTables(out, rows), out.Flush())
	warnOfMixedVersions(stderr, rows) // last, so that a long table does not scroll it off the screen
	return err
}

func printTables(out *console.Printer, rows []summaryRow) error {
	totals := totalsOf(rows)
	table := [][]string{{"DEVICE", "RUNNING", "INSTALLED", "STATUS"}}
	for _, row := range rows {
		out.Object(row)
		status, reason := row.shown()
		status = strings.TrimSuffix(status+": "+reason, ": ")
		table = append(table, escaped(row.Device, cmp.Or(row.Running, statusUnknown), cmp.Or(row.Installed, "-"), status))
	}
	sums := [][]string{{"RUNNING", "DEVICES", "STATUS"}}
	for _, total := range totals {
		out.Object(total)
		sums = append(sums, escaped(total.version(), strconv.Itoa(total.Devices), total.counts()))
	}
	if out.JSON || len(rows) == 0 {
		return nil
	}
	if err := console.WriteTable(out.W, table); err != nil {
		return err
	}
	out.Linef("")
	return console.WriteTable(out.W, sums)
}

// warnOfMixedVersions lists the devices that have installed the same content but run different versions.
// That reveals a fallback without interpreting labels or versions, which are free text.
func warnOfMixedVersions(stderr io.Writer, rows []summaryRow) {
	var firsts []*summaryRow                  // the first row with each content
	names := map[string]map[string][]string{} // devices, by content and running version
	for i := range rows {
		row := &rows[i]
		if row.content == "" || row.Running == "" || row.Status == statusInstalling {
			continue
		}
		if names[row.content] == nil {
			firsts = append(firsts, row)
			names[row.content] = map[string][]string{}
		}
		names[row.content][row.Running] = append(names[row.content][row.Running], console.Escape(row.Device))
	}
	for _, first := range firsts {
		byVersion := names[first.content]
		if len(byVersion) < 2 {
			continue
		}
		text := "devices that installed " + console.Escape(first.Installed) + " run different versions:"
		for _, version := range slices.Sorted(maps.Keys(byVersion)) {
			text += "\n  " + console.Escape(version) + ": " + namesOrCount(byVersion[version])
		}
		lookup.Warn(stderr, text)
	}
}

// namesOrCount lists a few devices by name, and counts a larger group.
func namesOrCount(names []string) string {
	const maxNames = 10
	if len(names) > maxNames {
		return console.Count(len(names), "device")
	}
	return strings.Join(names, ", ")
}

func escaped(cells ...string) []string {
	for i := range cells {
		cells[i] = console.Escape(cells[i])
	}
	return cells
}

// summarize returns a row for each device. The receivers of one member share a row, but those that
// merely claim the same name do not.
func summarize(receivers []device) (rows []summaryRow) {
	var groups [][]*device
	index := map[string]int{} // position in groups, by the name of a member
	for i := range receivers {
		d := &receivers[i]
		if k, isListed := index[d.member]; isListed && d.member != "" {
			groups[k] = append(groups[k], d)
			continue
		}
		index[d.member] = len(groups)
		groups = append(groups, []*device{d})
	}
	for _, group := range groups {
		rows = append(rows, rowOf(group))
	}
	return rows
}

// rowOf combines the receivers of one device.
func rowOf(receivers []*device) summaryRow {
	first := receivers[0]
	row := summaryRow{Type: "DEVICE", Device: first.Device, Status: statusOK, Online: first.Online || !first.Missing, LastSeen: first.LastSeen}
	row.behind = first.behind
	var installed, digests []string
	for _, d := range receivers {
		row.Running = joinVersions(row.Running, d.Running)
		row.addDevice(d)
		if d.PrivateFailed > 0 {
			row.raise(statusFailed, console.Count(d.PrivateFailed, "private file")+" could not be stored")
		}
		for i := range d.Files {
			f := &d.Files[i]
			row.addFile(f, d.Command)
			if v := f.installedVersion(d.Command); v.SHA256 != "" {
				short := file{Group: shorten(f.Group), File: shorten(f.File)}
				installed = append(installed, short.nameOf(v))
				digests = append(digests, short.nameOf(engine.Version{Label: v.SHA256}))
			}
		}
	}
	slices.Sort(digests)
	row.content = strings.Join(slices.Compact(digests), "\n")
	slices.Sort(installed)
	row.Installed = transfer.ShortList(slices.Compact(installed))
	if row.Running == "" {
		row.raise(statusUnknown, noVersion)
	}
	if row.Status == statusFailed && !row.Online {
		row.Reason += "; offline, " + first.seen
	}
	return row
}

// shown returns the status and reason for people. In JSON, they keep the values that scripts know.
func (row *summaryRow) shown() (status, reason string) {
	reason = row.Reason
	if row.Status == statusNoReceiver && row.hadReceiver {
		reason = "it has had one, so its state is unknown"
	}
	switch {
	case !row.isBehind(), row.Status == statusFailed, row.Status == statusInstalling:
		return row.Status, reason
	case row.Status == statusOK, row.Reason == noVersion:
		return statusBehind, row.BehindReason
	}
	return row.Status, strings.TrimPrefix(reason+"; behind: "+row.BehindReason, "; ")
}

// raise sets the status, unless the current one takes precedence.
//
//go:noinline // saves space
func (row *summaryRow) raise(status, reason string) {
	if slices.Index(statuses, status) > slices.Index(statuses, row.Status) {
		row.Status = status
		row.Reason = reason
	}
}

// addDevice applies what is known about a receiver, apart from its files.
func (row *summaryRow) addDevice(d *device) {
	switch {
	case !row.Online && d.Recorded && d.Unknown != "":
		row.raise(statusOffline, d.seen+"; state unknown: "+briefly(d.Unknown))
	case !row.Online:
		row.raise(statusOffline, d.seen)
	case d.lacksReceiver:
		row.hadReceiver = d.Recorded
		row.raise(statusNoReceiver, "")
	case d.Error != "" && !d.isCurrent:
		row.raise(statusUnknown, d.Error)
	case d.Unknown != "":
		row.raise(statusUnknown, briefly(d.Unknown))
	case d.isSuspect:
		row.raise(statusUnknown, d.incomparable)
	}
}

// briefly explains an unknown state. The reasons that apply to many devices at once are shortened, so that
// their rows do not wrap.
func briefly(reason Unknown) string {
	if reason == UnknownHidden {
		return "some files are hidden"
	}
	return reason.Explain()
}

func (row *summaryRow) addFile(f *file, hasCommand bool) {
	item := engine.Item{State: f.Result, Reason: f.Reason, NotStored: f.NotStored}
	name := f.nameOf(engine.Version{Label: f.Label})
	switch {
	case item.HasFailed():
		row.raise(statusFailed, name+": "+f.Reason)
	case f.Result == engine.Waiting:
		row.raise(statusInstalling, name)
	case f.Result == engine.Stored && !hasCommand, f.Result == engine.OK, item.IsIgnored():
	default:
		row.raise(statusUnknown, name+" has no result of the command")
	}
}

// installedVersion returns the version of a file that was last installed, or one without a digest if there is
// none. The start of the digest replaces a missing label.
func (f *file) installedVersion(hasCommand bool) engine.Version {
	v := f.Installed
	if f.Result == engine.OK || (f.Result == engine.Stored && !hasCommand) {
		v = engine.Version{SHA256: f.SHA256, Label: f.Label}
	}
	v.Label = cmp.Or(v.Label, fmt.Sprintf("%.12s", v.SHA256))
	return v
}

// shorten limits a name that a device has chosen, because every row is padded to the longest one.
func shorten(name string) string {
	if len(name) <= engine.MaxLabel {
		return name
	}
	return usertext.Truncate(name, engine.MaxLabel) + "…"
}

// totalsOf returns the totals, sorted by version, with the unknown ones last.
func totalsOf(rows []summaryRow) (totals []summaryTotal) {
	index := map[string]int{} // position in totals
	for _, row := range rows {
		total := summaryTotal{Type: "TOTAL", Running: row.Running, Statuses: map[string]int{}, shown: map[string]int{}}
		if row.Running == "" {
			total.Installed = row.Installed
		}
		key := total.Running + "\n" + total.Installed
		if _, isListed := index[key]; !isListed {
			index[key] = len(totals)
			totals = append(totals, total)
		}
		totals[index[key]].Devices++
		totals[index[key]].Statuses[row.Status]++
		totals[index[key]].Behind += oneIf(row.isBehind())
		status, _ := row.shown()
		totals[index[key]].shown[status]++
	}
	const last = "\xff" // sorts after any text
	order.Sort(totals, func(a, b summaryTotal) int {
		return strings.Compare(cmp.Or(a.Running, last+a.Installed), cmp.Or(b.Running, last+b.Installed))
	})
	return totals
}

func (t *summaryTotal) version() string {
	if t.Installed != "" {
		return statusUnknown + ", installed " + t.Installed
	}
	return cmp.Or(t.Running, statusUnknown)
}

// counts returns the number of devices with each status, as text.
func (t *summaryTotal) counts() string {
	var counts []string
	for _, status := range statuses {
		if n := t.shown[status]; n > 0 {
			counts = append(counts, strconv.Itoa(n)+" "+status)
		}
	}
	return strings.Join(counts, ", ")
}

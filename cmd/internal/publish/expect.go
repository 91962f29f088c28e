package publish

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// waitingInterval is the shortest time between two WAITING lines.
const waitingInterval = time.Second

// awaited records the receivers in the last WAITING line.
type awaited struct {
	names []string
	since time.Time
}

// jsonWaiting lists the receivers that have not reported their results.
type jsonWaiting struct {
	Type    string   `json:"type"`
	Devices []string `json:"devices"`
}

// jsonVerdicts contains the results of all receivers that the command has waited for.
type jsonVerdicts struct {
	Type    string           `json:"type"`
	OK      bool             `json:"ok"`
	Devices []rollout.Report `json:"devices"`
	Stopped bool             `json:"stopped,omitempty"` // too many devices have failed
}

// follow prints new results from receivers, and reports whether more are expected.
func (p *Job) follow(out *transfer.Printer, st *content.Stats, now time.Time) (isWaiting bool, err error) {
	news := p.tracker.Look(now, st)
	names := p.tracker.Waiting(now)
	for _, r := range append(news, p.tracker.TakeNews()...) { // the last results may have arrived in between
		p.printReport(out, &r)
	}
	p.noteAwaited(out, names, now)
	return len(names) > 0 || !p.tracker.IsReady(), errors.Join(out.Flush(), p.tracker.Err())
}

// noteAwaited prints the receivers that the run is waiting for, if they have changed.
func (p *Job) noteAwaited(out *transfer.Printer, names []string, now time.Time) {
	if len(names) > 0 && !slices.Equal(names, p.awaited.names) && now.Sub(p.awaited.since) >= waitingInterval {
		p.awaited = awaited{names, now}
		printWaiting(out, names)
	}
}

// advance lets the next devices take their turns, and prints new results. It is the part of follow that
// needs no scan of all devices.
func (p *Job) advance(out *transfer.Printer) error {
	for _, r := range p.tracker.Advance(time.Now()) {
		p.printReport(out, &r)
	}
	return errors.Join(out.Flush(), p.tracker.Err())
}

func printWaiting(out *transfer.Printer, names []string) {
	out.Clear()
	out.Object(jsonWaiting{"WAITING", names})
	out.Linef("%s %-9s for %s", out.Clock(), "WAITING", console.Escape(transfer.ShortList(names)))
}

// printReport prints that a receiver has confirmed the files, or that its command has failed.
func (p *Job) printReport(out *transfer.Printer, r *rollout.Report) {
	if r.Type == rollout.Confirmed && len(hooks.Of(p.content).Changing()) > 0 {
		return // It covers only the other files.
	}
	text := r.Label + " has " + console.Escape(p.title())
	switch {
	case r.Type != rollout.Confirmed:
		text = r.Label + ": " + r.Why()
	case r.Command && r.Earlier == r.Files:
		text += ", and its command succeeded earlier, so it was not run again"
	case r.Command && r.Earlier > 0:
		text += ", and its command succeeded; it was not run again for " + console.Count(r.Earlier, "file")
	case r.Command:
		text += ", and its command succeeded"
	}
	out.Clear()
	out.Object(r)
	out.Linef("%s %-9s %s", out.Clock(), r.Type, text)
}

// verdict prints the results, and returns an error that lists the receivers that did not confirm.
func (p *Job) verdict(out *transfer.Printer) error {
	all := p.tracker.Verdicts()
	p.withholdConfirmations(all)
	_, isStopped := p.tracker.Batch()
	return p.printVerdicts(out, all, isStopped)
}

// printVerdicts is verdict for a list of results. isStopped means that too many devices have failed.
func (p *Job) printVerdicts(out *transfer.Printer, all []rollout.Report, isStopped bool) error {
	if len(all) == 0 && !isStopped {
		return nil
	}
	lines, confirmed := listVerdicts(all, p.Batch > 0 || isStopped)
	isOK := confirmed == len(all) && !isStopped
	out.Clear()
	out.Object(jsonVerdicts{"RESULTS", isOK, all, isStopped})
	if isOK {
		out.Linef("%s: confirmed by %s", console.Escape(p.title()), console.Count(len(all), "device"))
		return out.Flush()
	}
	if isStopped {
		lines = append(lines, p.stopAdvice())
	}
	const text = "%s: confirmed by %d of %s\n%s"
	return errors.Join(out.Flush(), fmt.Errorf(text, console.Escape(p.title()), confirmed, console.Count(len(all), "device"), strings.Join(lines, "\n")))
}

// listVerdicts returns a line for each device that did not confirm. With batches, it lists all devices,
// and the untouched ones share a line for each reason, so that the failures stay on the screen.
func listVerdicts(all []rollout.Report, hasBatches bool) (lines []string, confirmed int) {
	width := len(rollout.Missing)
	if hasBatches {
		width = len(rollout.Confirmed)
	}
	untouched := map[string][]string{}
	for _, r := range all {
		line := fmt.Sprintf("  %-*s  %s", width, strings.ToLower(r.Type), r.Label)
		switch r.Type {
		case rollout.Untouched:
			untouched[r.Why()] = append(untouched[r.Why()], console.Escape(r.Device))
		case rollout.Confirmed:
			confirmed++
			if hasBatches {
				lines = append(lines, line)
			}
		default:
			lines = append(lines, line+": "+r.Why())
		}
	}
	for reason, names := range untouched {
		lines = append(lines, "  untouched  "+strings.Join(names, ", ")+": "+reason)
	}
	slices.Sort(lines)
	return lines, confirmed
}

func (p *Job) stopAdvice() string {
	name, retry := "under the same names", "run this command again"
	if len(p.files) == 1 {
		name = fmt.Sprintf("with --as %q", p.files[0].name)
	}
	rollBack := "publish the previous version "
	if p.Stay {
		rollBack = "stop this command, and " + rollBack
		retry += " with --force, even while this one is running"
	}
	return "The roll-out has stopped, because more devices failed than --max-failures allows.\n" +
		"To roll back any device that has installed it, " + rollBack + name + ". To retry, " + retry + "."
}

// reportStop prints the verdict of a standing offer once it has stopped, and its last batch has ended.
// The offer keeps running, because its files may be replaced.
func (p *Job) reportStop(out *transfer.Printer) {
	isUpdating, isStopped := p.tracker.Batch()
	hasStopped := isStopped && !isUpdating
	if p.Stay && hasStopped && !p.hasStopped {
		if err := p.verdict(out); err != nil {
			fmt.Fprintln(p.Stderr, "zyre:", err)
		}
	}
	p.hasStopped = hasStopped
}

func (p *Job) expectsDevices() bool { return len(p.Expect) > 0 || p.Role != "" }

// interrupted returns an error unless all receivers had the files when the job was canceled.
func (p *Job) interrupted(st content.Stats, out *transfer.Printer) error {
	out.Clear()
	_, err := p.follow(out, &st, time.Now())
	unconfirmed := p.verdict(out) // The results are printed in any case.
	err = cmp.Or(err, unconfirmed)
	if isDone := err == nil && p.isComplete(); p.Stay || isDone {
		return err
	}
	return errors.Join(p.errStopped(p.title()), err)
}

// errStopped returns the error of a single run that was canceled while some files were outstanding.
func (p *Job) errStopped(files string) error {
	advice := "run the command again to resume"
	if p.Reinstall { // another run would reinstall on every selected device
		advice = "to resume, pass only the devices that did not confirm to --expect"
	}
	return fmt.Errorf("stopped before %s reached every receiver; %s", files, advice)
}

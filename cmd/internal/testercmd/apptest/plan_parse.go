package apptest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// The limits of a plan. The schedule of any seed fits within them.
const (
	maxPlanSize   = 16 << 20 // bytes
	maxPlanLine   = 1000     // bytes, without the comment
	maxPlanFaults = 150_000
	minKbits      = 8
	maxKbits      = 1_000_000
	maxLatency    = 10 * time.Second
)

// exampleArguments shows the syntax of a kind in error messages, unless that is a single host.
var exampleArguments = map[Kind]string{
	Split: "host-1 | host-2 host-3",
	Cut:   "host-1 host-2",
	Loss:  "20%",
	Slow:  "host-1 256kbit/s",
	Delay: "host-1 100ms 20ms",
}

// separators lets hosts be separated by commas, and makes the spaces around a bar optional.
var separators = strings.NewReplacer(", ", " ", ",host", " host", ",workload", " workload", ",10.77.", " 10.77.", "|", " | ")

// ReadPlan reads and validates a plan. hosts and duration override the file's settings unless they are
// 0. An error in the content includes its line number.
func ReadPlan(path string, hosts int, duration time.Duration) (*Plan, error) {
	text, err := textfile.Read(path, maxPlanSize)
	if err != nil {
		return nil, err
	}
	plan, err := parsePlan(text, hosts, duration)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	plan.Path = path
	return plan, nil
}

// A planParser builds a plan line by line.
type planParser struct {
	Plan
	line     int
	settings []string // the names of those seen so far
}

func parsePlan(text string, hosts int, duration time.Duration) (*Plan, error) {
	p := planParser{Hosts: hosts, Duration: duration}
	for line := range strings.Lines(text) {
		p.line++
		if err := p.parseLine(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", p.line, err)
		}
	}
	if len(p.Faults) == 0 && len(p.settings) == 0 {
		return nil, errors.New(`the plan is empty: add a line such as "5s 10s kill host-1"`)
	}
	var lastEnd time.Duration
	for _, f := range p.Faults {
		lastEnd = max(lastEnd, f.End)
	}
	p.Hosts = cmp.Or(p.Hosts, DefaultHosts)
	p.Duration = cmp.Or(p.Duration, min(lastEnd+maxCoolDown, MaxDuration))
	sortByStart(p.Faults)
	if err := checkOverlaps(p.Faults); err != nil {
		return nil, err
	}
	return &p.Plan, nil
}

func (p *planParser) parseLine(line string) error {
	line, _, _ = strings.Cut(line, "#")
	if len(line) > maxPlanLine {
		return fmt.Errorf("the line is longer than %d bytes", maxPlanLine)
	}
	words := planWords(line)
	switch {
	case len(words) == 0:
		return nil
	case slices.Contains([]string{formats.PlanMagic, "hosts", "duration", "inject"}, words[0]):
		return p.parseSetting(words[0], strings.Join(words[1:], " "))
	case len(p.Faults) == maxPlanFaults:
		return fmt.Errorf("the plan has more than %d faults", maxPlanFaults)
	}
	return p.parseFault(words)
}

func planWords(line string) []string {
	return strings.Fields(separators.Replace(strings.ToLower(line)))
}

func (p *planParser) parseSetting(name, value string) error {
	if len(p.Faults) > 0 || slices.Contains(p.settings, name) {
		return fmt.Errorf("%q may appear only once, before the first fault", name)
	}
	p.settings = append(p.settings, name)
	switch name {
	case formats.PlanMagic:
		if _, err := parseNumber("version", value, "", firstPlanVersion, planVersion); err != nil {
			return fmt.Errorf("unsupported plan version %q: this release reads versions up to %d; upgrade zyre", value, planVersion)
		}
	case "inject":
		if value != "off" {
			return fmt.Errorf("invalid setting %q: write %q, or delete the line", name+" "+value, injectOff)
		}
		p.IgnoreInject = true
	case "hosts":
		hosts, err := parseNumber("number of hosts", value, "", 1, MaxHosts)
		p.Hosts = cmp.Or(p.Hosts, hosts)
		return err
	case "duration":
		duration, err := parseTime("duration", value, MinDuration, MaxDuration)
		p.Duration = cmp.Or(p.Duration, duration)
		return err
	}
	return nil
}

func (p *planParser) parseFault(words []string) (err error) {
	const syntax = `expected START END FAULT, as in "5s 10s kill host-1"`
	if len(words) < 3 {
		return fmt.Errorf("cannot parse %q: %s", strings.Join(words, " "), syntax)
	}
	f := fault{line: p.line}
	f.Start, err = parseTime("start time", words[0], 0, MaxDuration)
	if err != nil {
		return fmt.Errorf("%w; %s", err, syntax)
	}
	f.End, err = parseTime("end time", words[1], 0, MaxDuration)
	if err != nil {
		return fmt.Errorf("%w; %s", err, syntax)
	}
	if f.End < f.Start {
		return fmt.Errorf("invalid end time %q: it is before the start; both times count from the beginning of the test", words[1])
	}
	if err := f.parse(words[2:], cmp.Or(p.Hosts, DefaultHosts)); err != nil {
		return err
	}
	if p.Duration > 0 && f.End > p.Duration {
		return fmt.Errorf("the fault ends at %v, but the test lasts %v: increase the duration", f.End, p.Duration)
	}
	p.Faults = append(p.Faults, f)
	return nil
}

// parse parses the kind of a fault and its arguments. count is the number of hosts in the test.
func (f *fault) parse(words []string, count int) error {
	f.Kind = kindNamed(words[0])
	if f.Kind == "" {
		return fmt.Errorf("unknown fault %q: use one of %s", words[0], FormatKinds(allKinds))
	}
	if slices.Contains(words[1:], workloadName) && !f.Kind.canAffectWorkload() {
		return fmt.Errorf("%s cannot be applied to the workload: only split, cut, loss, slow and delay can", f.Kind)
	}
	if err := f.parseArguments(words[1:], count); err != nil {
		return fmt.Errorf("%w (example: %s %s)", err, f.Kind, cmp.Or(exampleArguments[f.Kind], "host-1"))
	}
	return nil
}

// parseArguments is the inverse of arguments. count is the number of hosts in the test.
func (f *fault) parseArguments(words []string, count int) (err error) {
	// Host names come first, and values start with a digit.
	names := words
	var values []string
	if i := slices.IndexFunc(words, func(w string) bool { return w[0] >= '0' && w[0] <= '9' }); i >= 0 {
		names = words[:i]
		values = words[i:]
	}
	switch f.Kind {
	case Split:
		return f.parseSides(words, count)
	case Loss:
		return f.parseLoss(names, values, count)
	case Slow:
		f.Kbits, err = parseNumber("bandwidth", strings.Join(values, " "), "kbit/s", minKbits, maxKbits)
	case Delay:
		err = f.parseLatency(values)
	default:
		names = words
	}
	if err != nil {
		return err
	}
	if f.Kind == Cut && len(names) != 2 {
		return errors.New("a cut needs exactly two hosts: one sender and one receiver")
	}
	f.Hosts, err = parseHosts(names, count)
	return err
}

func (f *fault) parseLoss(names, values []string, count int) (err error) {
	switch {
	case len(names) == 0:
		f.Hosts = hostsExcept(nil, count)
	case slices.Equal(names, []string{workloadName}):
		f.Hosts = []int{workloadHost}
	default:
		return fmt.Errorf("unexpected %q: loss applies to all hosts, or to the workload alone", strings.Join(names, " "))
	}
	f.Percent, err = parseNumber("loss", strings.Join(values, " "), "%", 1, 100)
	return err
}

func (f *fault) parseLatency(values []string) (err error) {
	if len(values) == 0 || len(values) > 2 {
		return errors.New("a delay needs a latency and, optionally, a jitter")
	}
	f.Latency, err = parseTime("latency", values[0], time.Millisecond, maxLatency)
	if err == nil && len(values) == 2 {
		f.Jitter, err = parseTime("jitter", values[1], 0, f.Latency)
	}
	return err
}

// parseSides parses the sides of a split. The second side defaults to all other numbered hosts, so
// a workload that is not named reaches both sides.
func (f *fault) parseSides(words []string, count int) error {
	bar := slices.Index(words, "|")
	if bar >= 0 {
		words = slices.Concat(words[:bar], words[bar+1:])
	}
	if slices.Contains(words, "|") {
		return errors.New("a split has two sides: for more partitions, use overlapping splits")
	}
	hosts, err := parseHosts(words, count)
	if err != nil {
		return err
	}
	f.Hosts = hosts
	f.Others = hostsExcept(hosts, count)
	if bar >= 0 {
		f.Hosts = hosts[:bar]
		f.Others = hosts[bar:]
	}
	if len(f.Hosts) == 0 || len(f.Others) == 0 {
		return errors.New("a split needs a host on each side")
	}
	return nil
}

func parseHosts(names []string, count int) ([]int, error) {
	if len(names) == 0 {
		return nil, errors.New("no host is specified: name at least one, such as host-1")
	}
	var hosts []int
	for _, name := range names {
		number, err := parseHost(name, count)
		if err != nil {
			return nil, err
		}
		if slices.Contains(hosts, number) {
			return nil, fmt.Errorf("%s is listed twice", name)
		}
		hosts = append(hosts, number)
	}
	return hosts, nil
}

func parseHost(name string, count int) (int, error) {
	number, err := strconv.Atoi(strings.TrimPrefix(name, "host-"))
	switch {
	case name == workloadName:
		return workloadHost, nil
	case err != nil || number < 1 || number > MaxHosts || name != HostName(number):
		return 0, fmt.Errorf("unknown host %q: the hosts are host-1 to %s, and %s for network faults", name, HostName(count), workloadName)
	case number > count:
		return 0, fmt.Errorf("unknown host %q: the last host is %s; pass --hosts %d or more", name, HostName(count), number)
	}
	return number, nil
}

// hostsExcept returns the numbers from 1 to count that are not in excluded.
func hostsExcept(excluded []int, count int) []int {
	var hosts []int
	for number := 1; number <= count; number++ {
		if !slices.Contains(excluded, number) {
			hosts = append(hosts, number)
		}
	}
	return hosts
}

func parseNumber(what, text, unit string, low, high int) (int, error) {
	digits, hasUnit := strings.CutSuffix(text, unit)
	n, err := strconv.Atoi(strings.TrimSpace(digits))
	if err != nil || !hasUnit || n < low || n > high {
		return 0, fmt.Errorf("invalid %s %q: must be a whole number from %d%s to %d%s", what, text, low, unit, high, unit)
	}
	return n, nil
}

func parseTime(what, text string, low, high time.Duration) (time.Duration, error) {
	d, err := usertext.ParseDuration(text)
	if err != nil || d < low || d > high {
		return 0, fmt.Errorf("invalid %s %q: must be from %s to %s", what, text, shortDuration(low), shortDuration(high))
	}
	return d, nil
}

// checkOverlaps rejects concurrent faults that control the same property of a host. faults must be
// sorted by start time.
func checkOverlaps(faults []fault) error {
	type property struct {
		kind Kind
		host int
	}
	latest := map[property]fault{}
	for _, f := range faults {
		kind := f.Kind.control()
		if kind == "" {
			continue
		}
		for _, host := range f.Hosts {
			key := property{kind, host}
			if earlier := latest[key]; earlier.End > f.Start {
				return fmt.Errorf("line %d: %s overlaps with the %s on line %d for %s: start it at %v or later",
					f.line, f.Kind, earlier.Kind, earlier.line, HostName(host), earlier.End)
			}
			latest[key] = f
		}
	}
	return nil
}

package apptest

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/savefile"
)

const (
	planMagic      = "zyre-plan"
	planVersion    = "1"
	planFileName   = "faults.plan" // in Config.Dir
	maxCachedPlans = 100
)

// A Plan is a schedule of faults. docs/guide/tester-app.md describes its file format.
type Plan struct {
	Hosts    int
	Duration time.Duration
	Faults   []fault // sorted by start time
	Path     string  // the file that the plan was read from, or ""
}

// effectivePlan returns c.Plan, or else the schedule of c.Seed.
func (c *Config) effectivePlan() *Plan {
	if c.Plan != nil {
		return c.Plan
	}
	return &Plan{Hosts: c.Hosts, Duration: c.Duration, Faults: schedule(c)}
}

// mayUse reports whether a kind of fault may occur in the test.
func (c *Config) mayUse(kind Kind) bool {
	return slices.Contains(c.effectivePlan().kinds(), kind)
}

// kinds returns the kinds of faults that occur in p.
func (p *Plan) kinds() []Kind {
	return slices.DeleteFunc(slices.Clone(allKinds), func(k Kind) bool {
		return !slices.ContainsFunc(p.Faults, func(f fault) bool { return f.Kind == k })
	})
}

// String returns p in the format that ReadPlan reads.
func (p *Plan) String() string {
	const row = "%-9s %-9s %s\n"
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s\nhosts %d\nduration %s\n\n", planMagic, planVersion, p.Hosts, shortDuration(p.Duration))
	fmt.Fprintf(&b, row, "# start", "end", "fault")
	for _, f := range p.Faults {
		fmt.Fprintf(&b, row, shortDuration(f.Start), shortDuration(f.End), string(f.Kind)+" "+f.arguments())
	}
	return b.String()
}

// arguments returns the text that follows the kind in a line of a plan.
func (f *fault) arguments() string {
	hosts := hostNames(f.Hosts)
	switch f.Kind {
	case Split:
		return hosts + " | " + hostNames(f.Others)
	case Loss:
		return fmt.Sprintf("%d%%", f.Percent)
	case Slow:
		return fmt.Sprintf("%s %dkbit/s", hosts, f.Kbits)
	case Delay:
		return fmt.Sprintf("%s %v %v", hosts, f.Latency, f.Jitter)
	}
	return hosts
}

// SavePlan saves the schedule of the test in c.Dir, or else in the user's cache directory, and returns
// the path. It never rewrites the file that c.Plan was read from.
func (c *Config) SavePlan() (string, error) {
	plan := c.effectivePlan()
	content := []byte(plan.String())
	path := filepath.Join(c.Dir, planFileName)
	if c.Dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return "", err
		}
		dir := filepath.Join(cache, "zyre", "plans")
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return "", err
		}
		defer prunePlans(dir)
		path = filepath.Join(dir, fmt.Sprintf("%.6x.plan", sha256.Sum256(content)))
	}
	if isSameFile(path, plan.Path) {
		return path, nil
	}
	if err := savefile.Bytes(path, 0o644, content); err != nil {
		return "", err
	}
	return path, nil
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// prunePlans removes all but the newest plans in dir. It ignores errors, because concurrent tests
// prune the same directory.
func prunePlans(dir string) {
	entries, _ := os.ReadDir(dir)
	var plans []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && filepath.Ext(entry.Name()) == ".plan" {
			plans = append(plans, info)
		}
	}
	slices.SortFunc(plans, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, old := range plans[min(len(plans), maxCachedPlans):] {
		os.Remove(filepath.Join(dir, old.Name()))
	}
}

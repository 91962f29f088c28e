package plan

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// The limits of a plan.
const (
	MaxBytes    = 1 << 20
	MaxAgents   = 100
	MaxNodes    = 200 // per kind and agent
	MaxKinds    = 100
	MaxFaults   = 1000
	MaxDuration = 24 * time.Hour
	minEvery    = 100 * time.Millisecond

	defaultPort   = 15670
	defaultSettle = 10 * time.Second
)

// ErrPlan is matched by the errors of Parse, which identify the invalid field.
var ErrPlan = errors.New("plan")

func planError(field, format string, args ...any) error {
	return fmt.Errorf("%w: %s: %w", ErrPlan, field, fmt.Errorf(format, args...))
}

// Parse reads a plan, checks it, and fills in the defaults.
func Parse(text []byte) (*Plan, error) {
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes exceed the limit of %d", ErrPlan, len(text), MaxBytes)
	}
	decoded, err := textfile.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPlan, err)
	}
	decoded = strings.ReplaceAll(decoded, "\u00a0", " ") // as copied from web pages
	if decoded, err = canonical(decoded); err != nil {
		return nil, err
	}
	p := &Plan{}
	dec := yaml.NewDecoder(strings.NewReader(decoded))
	dec.KnownFields(true)
	if err := dec.Decode(p); err != nil {
		return nil, fmt.Errorf("%w: %s", ErrPlan, plainError(err))
	}
	if err := dec.Decode(&Plan{}); !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%w: it contains more than one YAML document", ErrPlan)
	}
	p.setDefaults()
	return p, p.Check()
}

// setDefaults sets the fields that are left out.
func (p *Plan) setDefaults() {
	p.Seed = cmp.Or(p.Seed, 1)
	p.Agents = cmp.Or(p.Agents, 1)
	p.Settle = cmp.Or(p.Settle, defaultSettle)
	p.Mesh.Port = cmp.Or(p.Mesh.Port, defaultPort)
	for i := range p.Nodes {
		p.Nodes[i].Count = cmp.Or(p.Nodes[i].Count, 1)
		p.Nodes[i].On = cmp.Or(p.Nodes[i].On, "*")
	}
	for i := range p.Faults {
		p.Faults[i].Nodes = cmp.Or(p.Faults[i].Nodes, "*")
		p.Faults[i].As = cmp.Or(p.Faults[i].As, Same)
	}
}

// Check returns the first error in a plan. The error matches ErrPlan.
func (p *Plan) Check() error {
	switch {
	case p.Duration < time.Second || p.Duration > MaxDuration:
		return planError("duration", "%v: expected 1s to %v", p.Duration, MaxDuration)
	case p.Agents < 1 || p.Agents > MaxAgents:
		return planError("agents", "%d: expected 1 to %d", p.Agents, MaxAgents)
	case p.Settle < time.Second || p.Settle > time.Hour:
		return planError("settle", "%v: expected 1s to %v", p.Settle, time.Hour)
	case len(p.Nodes) == 0 || len(p.Nodes) > MaxKinds:
		return planError("nodes", "%d kinds: expected 1 to %d", len(p.Nodes), MaxKinds)
	case len(p.Faults) > MaxFaults:
		return planError("faults", "%d: expected at most %d", len(p.Faults), MaxFaults)
	}
	if err := p.Mesh.check(); err != nil {
		return err
	}
	seen := map[string]bool{}
	for i := range p.Nodes {
		n := &p.Nodes[i]
		if err := n.check(fmt.Sprintf("nodes[%d]", i)); err != nil {
			return err
		}
		if seen[n.Name] {
			return planError(fmt.Sprintf("nodes[%d].name", i), "duplicate name %q", n.Name)
		}
		seen[n.Name] = true
	}
	for i := range p.Faults {
		if err := p.Faults[i].check(fmt.Sprintf("faults[%d]", i), p.Duration); err != nil {
			return err
		}
	}
	return p.Expect.check()
}

func (m *Mesh) check() error {
	evasive, expired := m.Evasive, m.Expired
	evasive = cmp.Or(evasive, 5*time.Second)
	expired = cmp.Or(expired, 30*time.Second)
	switch {
	case m.Port < 1 || m.Port > 65535:
		return planError("mesh.port", "%d: expected 1 to 65535", m.Port)
	case m.Interval != 0 && m.Interval < 10*time.Millisecond:
		return planError("mesh.interval", "%v: expected at least 10ms", m.Interval)
	case evasive < 0:
		return planError("mesh.evasive", "%v: expected a positive duration", m.Evasive)
	case expired <= evasive:
		return planError("mesh.expired", "%v: must be longer than evasive, %v", expired, evasive)
	}
	return nil
}

func (n *Nodes) check(field string) error {
	switch {
	case n.Name == "" || len(n.Name) > 32 || strings.ContainsAny(n.Name, "@*?[]\\/ \t\n"):
		return planError(field+".name", "%q: expected 1 to 32 bytes without spaces or any of @*?[]\\/", n.Name)
	case n.Count < 1 || n.Count > MaxNodes:
		return planError(field+".count", "%d: expected 1 to %d", n.Count, MaxNodes)
	case !isPattern(n.On):
		return planError(field+".on", "%q is not a valid pattern", n.On)
	}
	if err := checkGroups(field+".groups", n.Groups); err != nil {
		return err
	}
	if err := checkGroups(field+".contest", n.Contest); err != nil {
		return err
	}
	if err := n.Talk.Check(); err != nil {
		return planError(field+".talk", "%w", err)
	}
	return nil
}

func checkGroups(field string, groups []string) error {
	for i, g := range groups {
		if g == "" || len(g) > 255 {
			return planError(fmt.Sprintf("%s[%d]", field, i), "a group name must be 1 to 255 bytes, not %d", len(g))
		}
	}
	return nil
}

func (f *Fault) check(field string, duration time.Duration) error {
	switch f.Do {
	case Stop, Kill, Suspend, Pause:
	default:
		return planError(field+".do", "%q: expected stop, kill, suspend or pause", f.Do)
	}
	switch {
	case f.At < 0 || f.At >= duration:
		return planError(field+".at", "%v: must be at least 0s and less than the duration, %v", f.At, duration)
	case f.Every != 0 && f.Every < minEvery:
		return planError(field+".every", "%v: expected at least %v", f.Every, minEvery)
	case f.For < 0:
		return planError(field+".for", "%v: expected a positive duration", f.For)
	case f.Pick < 0:
		return planError(field+".pick", "%d: expected a positive number", f.Pick)
	case !isPattern(f.Nodes):
		return planError(field+".nodes", "%q is not a valid pattern", f.Nodes)
	case f.As != Same && f.As != New:
		return planError(field+".as", "%q: expected same or new", f.As)
	}
	return nil
}

func (e *Expect) check() error {
	switch {
	case e.Discovery < 0:
		return planError("expect.discovery", "%v: expected a positive duration", e.Discovery)
	case e.Detection < 0:
		return planError("expect.detection", "%v: expected a positive duration", e.Detection)
	case e.Lost != nil && *e.Lost < 0:
		return planError("expect.lost", "%d: must not be negative", *e.Lost)
	case e.Delivered < 0:
		return planError("expect.delivered", "%d: must not be negative", e.Delivered)
	}
	return nil
}

func isPattern(s string) bool {
	_, err := path.Match(s, "")
	return err == nil
}

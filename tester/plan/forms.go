package plan

import (
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// maxValues limits the keys and values of a plan. The YAML decoder takes seconds for more.
const maxValues = 20_000

// durations are the fields that hold a time.
var durations = []string{"duration", "settle", "interval", "evasive", "expired", "at", "every", "for", "discovery", "detection"}

// numbers are the fields that hold a whole number.
var numbers = []string{"seed", "agents", "port", "count", "churn", "pick", "lost", "delivered"}

// noZero are the fields whose zero would be replaced by a default, and the values that they accept.
var noZero = map[string]string{
	"seed": "a positive number", "agents": fmt.Sprintf("1 to %d", MaxAgents), "settle": "1s to 1h",
	"port": "1 to 65535", "count": fmt.Sprintf("1 to %d", MaxNodes), "pick": "a positive number, or omit pick to select all nodes",
	"interval": "at least 10ms", "evasive": overZero, "expired": overZero, "for": overZero, "discovery": overZero, "detection": overZero,
}

const overZero = "a positive duration"

// canonical returns text with times and the case of keys as the decoder reads them. It
// leaves text that is not YAML for the decoder to report.
func canonical(text string) (string, error) {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(text), &doc) != nil {
		return text, nil
	}
	r := &rewriter{lines: strings.SplitAfter(text, "\n")}
	if err := r.visit("", "", &doc); err != nil {
		return "", err
	}
	// Edit backwards, so that the columns of earlier values stay valid.
	slices.SortFunc(r.edits, func(a, b edit) int { return b.column - a.column })
	for _, e := range r.edits {
		r.apply(e)
	}
	return strings.Join(r.lines, ""), nil
}

// rewriter collects the changes to a plan's text.
type rewriter struct {
	lines  []string
	edits  []edit
	values int
}

// edit replaces a value by another. Lines and columns count from 1.
type edit struct {
	line, column int
	old, value   string
}

// visit checks a value and those in it. path names it in errors, key is its field.
func (r *rewriter) visit(path, key string, n *yaml.Node) error {
	if r.values++; r.values > maxValues {
		return fmt.Errorf("%w: it has more than %d keys and values", ErrPlan, maxValues)
	}
	switch n.Kind {
	case yaml.DocumentNode:
		return r.visit(path, key, n.Content[0])
	case yaml.SequenceNode:
		for i, item := range n.Content {
			if err := r.visit(fmt.Sprintf("%s[%d]", path, i), "", item); err != nil {
				return err
			}
		}
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			name, value := n.Content[i], n.Content[i+1]
			field := strings.ToLower(name.Value)
			if field != name.Value {
				r.edits = append(r.edits, edit{name.Line, name.Column, name.Value, field})
			}
			if err := r.visit(strings.TrimPrefix(path+"."+field, "."), field, value); err != nil {
				return err
			}
		}
	case yaml.ScalarNode:
		return r.scalar(path, key, n)
	}
	return nil
}

func (r *rewriter) scalar(path, key string, n *yaml.Node) error {
	if n.ShortTag() == "!!null" {
		return nil
	}
	old, value := n.Value, n.Value
	switch {
	case slices.Contains(durations, key):
		d, err := usertext.ParseDuration(n.Value)
		if err != nil {
			return planError(path, "%w", err)
		}
		value = d.String()
	case key == "size":
		size, err := usertext.ParseSize(n.Value)
		if err != nil {
			return planError(path, "%w", err)
		}
		old = source(n)
		value = strconv.FormatInt(size, 10)
	case slices.Contains(numbers, key):
		var number any
		if err := yaml.Unmarshal([]byte(n.Value), &number); err != nil || !isWhole(number) {
			return planError(path, "%q: expected a whole number", n.Value)
		}
		old = source(n)
		value = fmt.Sprint(number)
	}
	isZero := value == "0" || value == "0s"
	if want := noZero[key]; want != "" && isZero {
		return planError(path, "%s: expected %s", n.Value, want)
	}
	if old != value {
		r.edits = append(r.edits, edit{n.Line, n.Column, old, value})
	}
	return nil
}

// source returns a value as it stands in the plan, with its quotes.
func source(n *yaml.Node) string {
	switch {
	case n.Style&yaml.DoubleQuotedStyle != 0:
		return `"` + n.Value + `"`
	case n.Style&yaml.SingleQuotedStyle != 0:
		return "'" + n.Value + "'"
	}
	return n.Value
}

func isWhole(number any) bool {
	switch n := number.(type) {
	case int, int64, uint64:
		return true
	case float64:
		return n == math.Trunc(n) && math.Abs(n) < 1<<53
	}
	return false
}

// apply replaces a value where it stands in its line. A quoted time keeps its quotes.
func (r *rewriter) apply(e edit) {
	line := []rune(r.lines[e.line-1])
	before, rest := string(line[:e.column-1]), string(line[e.column-1:])
	r.lines[e.line-1] = before + strings.Replace(rest, e.old, e.value, 1)
}

// mismatch matches the decoder's error for a value whose type differs from its field's.
var mismatch = regexp.MustCompile("cannot construct !!\\w+(?: (`.*`))? into (.*)")

// plainError returns the text of the decoder's error without Go type names.
func plainError(err error) string {
	if errors.Is(err, io.EOF) {
		return "it is empty"
	}
	texts := []string{strings.TrimPrefix(err.Error(), "yaml: ")}
	if wrong, ok := errors.AsType[*yaml.LoadErrors](err); ok {
		texts = nil
		for _, e := range wrong.Errors {
			texts = append(texts, fmt.Sprintf("line %d: %s", e.Mark.Line, e.Message))
		}
	}
	for i, text := range texts {
		text = strings.Replace(text, "found character that cannot start any token",
			"a value starts with a tab, @, % or `: indent with spaces, and quote such values", 1)
		text, _, _ = strings.Cut(text, " in type ")
		if m := mismatch.FindStringSubmatch(text); m != nil {
			text = strings.Replace(text, m[0], strings.TrimPrefix(m[1]+": expected "+wanted(m[2]), ": "), 1)
		}
		texts[i] = text
	}
	return strings.Join(texts, "; ")
}

// wanted describes the values of a Go type.
func wanted(of string) string {
	switch {
	case of == "bool":
		return "true or false"
	case of == "[]string":
		return "a list, such as [A, B]"
	case strings.HasPrefix(of, "[]"):
		return "a list, with - before each entry"
	case strings.Contains(of, ".") && of != "time.Duration":
		return "fields, such as name: cook"
	}
	return "a single value"
}

// Nothing describes a part of the plan that would have no effect on the given agents: a kind of
// node that runs on none of them, or a fault whose pattern matches no node. It returns "" if every
// part has an effect.
func (p *Plan) Nothing(agents []string) string {
	var nodes []string
	for i := range p.Nodes {
		n, before := &p.Nodes[i], len(nodes)
		for _, agent := range agents {
			for k := 1; k <= n.Count && n.RunsOn(agent); k++ {
				nodes = append(nodes, NodeName(n.Name, k, agent))
			}
		}
		if len(nodes) == before {
			return fmt.Sprintf("nodes[%d].on: %q matches none of the agents %s", i, n.On, few(agents))
		}
	}
	for i := range p.Faults {
		if f := p.Faults[i]; len((&Fault{Nodes: f.Nodes}).Choose(nodes, nil)) == 0 {
			return fmt.Sprintf("faults[%d].nodes: %q matches none of the nodes %s", i, f.Nodes, few(nodes))
		}
	}
	return ""
}

// few lists the first of some names.
func few(names []string) string {
	const most = 5
	if len(names) > most {
		return strings.Join(names[:most], ", ") + fmt.Sprintf(" and %d more", len(names)-most)
	}
	return strings.Join(names, ", ")
}

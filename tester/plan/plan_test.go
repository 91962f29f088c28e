package plan

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

const whole = `
name: kitchen and hall
seed: 7
agents: 2
duration: 1m
settle: 5s
mesh: {port: 5671, interval: 500ms, evasive: 3s, expired: 9s}
nodes:
  - name: cook
    count: 3
    groups: [KITCHEN]
    contest: [HEAD]
    talk: {greet: true, answer: true, churn: 10, every: 200ms, size: 100}
  - {name: guest, on: "lab-*"}
faults:
  - {at: 20s, do: kill, nodes: "cook-*", pick: 1, for: 5s, as: new}
  - {at: 10s, every: 15s, do: stop, nodes: "guest-*"}
expect: {discovery: 3s, detection: 2s, lost: 0, delivered: 100}
`

func parse(t *testing.T, text string) *Plan {
	t.Helper()
	p, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestWholePlan(t *testing.T) {
	p := parse(t, whole)
	got := fmt.Sprintf("%+v %+v", *p, *p.Expect.Lost)
	for _, want := range []string{
		"Name:kitchen and hall Seed:7 Agents:2 Duration:1m0s Settle:5s",
		"{Port:5671 Interval:500ms Evasive:3s Expired:9s}",
		"{Name:cook Count:3 On:* Groups:[KITCHEN] Contest:[HEAD] Talk:{Greet:true Answer:true Churn:10 Every:200ms Size:100}}",
		"{Name:guest Count:1 On:lab-* Groups:[] Contest:[] Talk:{",
		"{At:20s Every:0s Do:kill Nodes:cook-* Pick:1 For:5s As:new}",
		"{At:10s Every:15s Do:stop Nodes:guest-* Pick:0 For:0s As:same}",
		"{Discovery:3s Detection:2s", " 0",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s\nlacks %s", got, want)
		}
	}
}

func TestDefaults(t *testing.T) {
	p := parse(t, "{duration: 1s, nodes: [{name: a}], faults: [{do: stop}]}")
	if p.Seed != 1 || p.Agents != 1 || p.Settle != 10*time.Second || p.Mesh.Port != 15670 || p.Expect.Lost != nil {
		t.Errorf("%+v", p)
	}
	if n := p.Nodes[0]; n.Count != 1 || n.On != "*" || !n.RunsOn("anybody") {
		t.Errorf("%+v", n)
	}
	if f := p.Faults[0]; f.Nodes != "*" || f.As != Same {
		t.Errorf("%+v", f)
	}
}

// TestErrorsNameTheField checks that each error names the field.
func TestErrorsNameTheField(t *testing.T) {
	const good = "duration: 10s\nnodes: [{name: a}]\n"
	for _, c := range []struct{ text, says string }{
		{"", "it is empty"},
		{"duraton: 10s\n", "line 1: field duraton not found"},
		{"nodes: [", "line 2: did not find"},
		{"- a\n- b\n", "line 1: expected fields, such as name: cook"},
		{"duration: 10s\nnodes: [{name: a, groups: TEA, talk: {greet: 5}}]", "line 2: `TEA`: expected a list, such as [A, B]; line 2: `5`: expected true or false"},
		{"duration: 10s\nnodes: [{name: a, talk: {greeet: true}}]", "line 2: field greeet not found"},
		{"duration: 10s\nnodes:\n\t- name: a", "line 3: a value starts with a tab, @"},
		{"duration: 10s\nnodes: {name: a}", "expected a list, with - before each entry"},
		{good + "run: rm -rf /\n", "field run not found"},
		{good + "nodes: [{name: b}]\n", "already defined"},
		{good + "---\n" + good, "more than one YAML document"},
		{"nodes: [{name: a}]", "duration: 0s: expected 1s to 24h"},
		{"duration: soon\nnodes: [{name: a}]", `duration: "soon": expected a duration such as 10s`},
		{good + "faults: [{do: stop, at: 1x}]", `faults[0].at: "1x": expected a duration such as 10s`},
		{good + "settle: 0s", "settle: 0s: expected 1s to 1h"},
		{"duration: 10s\nnodes: [{name: a, count: 0}]", "nodes[0].count: 0: expected 1 to 200"},
		{good + "mesh: {port: 0}", "mesh.port: 0: expected 1 to 65535"},
		{good + "agents: 0", "agents: 0: expected 1 to 100"},
		{good + "agents: 2.5", `agents: "2.5": expected a whole number`},
		{good + "agents: two", `agents: "two": expected a whole number`},
		{good + "mesh: {evasive: 0}", "mesh.evasive: 0: expected a positive duration"},
		{good + "faults: [{do: stop, pick: 0}]", "faults[0].pick: 0: expected a positive number"},
		{good + "faults: [{do: stop, for: 0 s}]", "faults[0].for: 0 s: expected a positive duration"},
		{good + "expect: {detection: 0s}", "expect.detection: 0s: expected a positive duration"},
		{"duration: 10s\nnodes: [{name: a, groups: [" + strings.Repeat("a,", 30_000) + "a]}]", "more than 20000 keys and values"},
		{"duration: 25h\nnodes: [{name: a}]", "duration: 25h0m0s"},
		{"duration: 10s", "nodes: 0 kinds"},
		{"duration: 10s\nnodes: [{name: a}, {name: a}]", "nodes[1].name: duplicate name"},
		{"duration: 10s\nnodes: [{name: a b}]", `nodes[0].name: "a b"`},
		{"duration: 10s\nnodes: [{name: a, count: 201}]", "nodes[0].count: 201"},
		{"duration: 10s\nnodes: [{name: a, on: '['}]", "nodes[0].on"},
		{"duration: 10s\nnodes: [{name: a, groups: ['']}]", "nodes[0].groups[0]"},
		{"duration: 10s\nnodes: [{name: a, contest: [HEAD, '']}]", "nodes[0].contest[1]"},
		{"duration: 10s\nnodes: [{name: a, talk: {churn: 5000}}]", "nodes[0].talk: churn 5000"},
		{"duration: 10s\nnodes: [{name: a, talk: {every: 1us}}]", "nodes[0].talk: every 1µs"},
		{"duration: 10s\nnodes: [{name: a, talk: {size: -1}}]", "nodes[0].talk.size: expected a size"},
		{good + "agents: 101", "agents: 101"},
		{good + "settle: 1ms", "settle: 1ms"},
		{good + "mesh: {port: 70000}", "mesh.port: 70000"},
		{good + "mesh: {interval: 1ms}", "mesh.interval: 1ms"},
		{good + "mesh: {evasive: -1s}", "mesh.evasive: -1s"},
		{good + "mesh: {expired: 4s}", "mesh.expired: 4s"},
		{good + "faults: [{do: shout}]", "faults[0].do: \"shout\""},
		{good + "faults: [{do: stop}, {do: stop, at: 10s}]", "faults[1].at: 10s"},
		{good + "faults: [{do: stop, every: 1ms}]", "faults[0].every: 1ms"},
		{good + "faults: [{do: stop, for: -1s}]", "faults[0].for: -1s"},
		{good + "faults: [{do: stop, pick: -1}]", "faults[0].pick: -1"},
		{good + "faults: [{do: stop, nodes: '['}]", "faults[0].nodes"},
		{good + "faults: [{do: stop, as: other}]", "faults[0].as: \"other\""},
		{good + "expect: {discovery: -1s}", "expect.discovery"},
		{good + "expect: {detection: -1s}", "expect.detection"},
		{good + "expect: {lost: -1}", "expect.lost"},
		{good + "expect: {delivered: -1}", "expect.delivered"},
		{"# " + strings.Repeat("x", MaxBytes), "the limit of 1048576"},
	} {
		_, err := Parse([]byte(c.text))
		if err == nil || !errors.Is(err, ErrPlan) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%.80q: %v, want %q in it", c.text, err, c.says)
		}
	}
}

func TestTimeline(t *testing.T) {
	p := parse(t, whole)
	var got []string
	for _, m := range p.Timeline() {
		got = append(got, fmt.Sprintf("%v %s until %v", m.At, p.Faults[m.Fault].Do, p.Until(m)))
	}
	want := []string{
		"10s stop until 1m0s", "20s kill until 25s", "25s stop until 1m0s", "40s stop until 1m0s", "55s stop until 1m0s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestChoice(t *testing.T) {
	names := []string{"cook-1@a", "cook-1@b", "cook-2@a", "guest-1@a"}
	choose := func(f Fault, seed uint64) []string { return f.Choose(names, rand.New(rand.NewPCG(seed, 0))) }
	if got := choose(Fault{Nodes: "*@a"}, 1); !slices.Equal(got, []string{"cook-1@a", "cook-2@a", "guest-1@a"}) {
		t.Errorf("all: %q", got)
	}
	if got := choose(Fault{Nodes: "cook-*", Pick: 9}, 1); len(got) != 3 {
		t.Errorf("more than there are: %q", got)
	}
	drawn := map[string]bool{}
	for seed := range uint64(50) {
		got := choose(Fault{Nodes: "cook-*", Pick: 1}, seed)
		again := choose(Fault{Nodes: "cook-*", Pick: 1}, seed)
		if len(got) != 1 || !slices.Equal(got, again) {
			t.Fatalf("one: %q, and again %q", got, again)
		}
		drawn[got[0]] = true
	}
	if len(drawn) != 3 || !slices.IsSorted(names) {
		t.Errorf("50 seeds drew only %v", drawn)
	}
}

package zyretest

import (
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"strings"
)

// hostLabel is the profiler label with the name of a host. Goroutines inherit their labels, and the runtime
// prints them in stack traces, so even a fatal panic shows its host and seed.
const hostLabel = "host"

// The parts of a line such as: goroutine 7 [select (durable), synctest bubble 1] {host: a}:
var (
	statePattern  = regexp.MustCompile(`\[([^,\]]+)`)
	bubblePattern = regexp.MustCompile(`synctest bubble (\d+)`)
	hostPattern   = regexp.MustCompile(`\b` + hostLabel + `: ("(?:[^"\\]|\\.)*"|[^,}]+)`)
)

// goroutine is the parsed stack trace of one goroutine.
type goroutine struct {
	state  string
	bubble string // empty outside a simulation
	host   string // empty if the test or a timer has started it
	stack  string
}

// goroutines returns all goroutines of the process, beginning with the caller.
func goroutines() []goroutine {
	buf := make([]byte, 64<<10)
	n := runtime.Stack(buf, true)
	for n == len(buf) {
		buf = make([]byte, 4*n)
		n = runtime.Stack(buf, true)
	}
	var all []goroutine
	for stack := range strings.SplitSeq(strings.TrimSpace(string(buf[:n])), "\n\n") {
		head, _, _ := strings.Cut(stack, "\n")
		g := goroutine{
			state:  submatch(statePattern, head),
			bubble: submatch(bubblePattern, head),
			host:   submatch(hostPattern, head),
			stack:  stack,
		}
		if name, err := strconv.Unquote(g.host); err == nil {
			g.host = name
		}
		all = append(all, g)
	}
	return all
}

func submatch(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// idle reports whether g lets virtual time pass.
func (g goroutine) idle() bool { return strings.Contains(g.state, "(durable)") }

// working reports whether g is running, waiting for the garbage collector, or in a system call.
func (g goroutine) working() bool {
	isCollecting := strings.Contains(g.state, "GC") || strings.Contains(g.stack, "\nruntime.GC(")
	return strings.HasPrefix(g.state, "run") || isCollecting || g.state == "syscall"
}

func (g goroutine) usesSocket() bool { return strings.Contains(g.stack, "\nnet.(*netFD).") }

// describe returns the stacks of a few goroutines of each host, and counts the others.
func describe(list []goroutine) string {
	const perHost = 3
	var text strings.Builder
	counts := map[string]int{}
	omitted := 0
	for _, g := range list {
		counts[g.host]++
		switch {
		case counts[g.host] > perHost:
			omitted++
		case g.host == "":
			fmt.Fprintf(&text, "\nstarted by the test or a timer: %s\n", g.stack)
		default:
			fmt.Fprintf(&text, "\nhost %s: %s\n", g.host, g.stack)
		}
	}
	if omitted > 0 {
		fmt.Fprintf(&text, "\nand %d more\n", omitted)
	}
	return text.String()
}

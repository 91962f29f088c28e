package bench

import (
	"context"
	"fmt"
)

// curveSlowdown divides the message count for the --against-curve program, so that it does not
// dominate the running time.
const curveSlowdown = 8

// contender is one of the programs measured in each round.
type contender struct {
	name    string
	measure func() (float64, error)
	results []float64
}

// CompareEncrypted is like CompareWithFloor, but compares encrypted nodes with unencrypted nodes,
// with bare TLS and with SuitePlan.AgainstCurve.
func (a *Suite) CompareEncrypted(ctx context.Context, suffix, name, what string, count int, size string, style callStyle) error {
	n := a.scaled(count)
	contenders := []*contender{
		{measure: func() (float64, error) { return a.pair(ctx, name, what, n, size, style, "--allow", "any") }},
		{name: "plain", measure: func() (float64, error) { return a.pair(ctx, name, what, n, size, style) }},
		{name: "tls", measure: func() (float64, error) {
			return runSelf(ctx, name, "bench", "floor", what, n, size, "--tls", "--json")
		}},
	}
	if program := a.plan.AgainstCurve; program != "" {
		contenders = append(contenders, &contender{name: "against", measure: func() (float64, error) {
			return runOther(ctx, program, name, what, a.scaled(count/curveSlowdown), size, "curve")
		}})
	}
	return a.compare("encrypted "+what+" of "+size+" bytes", name+"_"+suffix+"_encrypted", unitOf(what), contenders)
}

// compare measures the contenders in turn, in each round. It prints their medians, and the ratios of the first to the others.
func (a *Suite) compare(title, name, unit string, contenders []*contender) error {
	for round := range a.plan.Rounds {
		_, _ = fmt.Fprintf(a.progress, "%s, round %d of %d\n", title, round+1, a.plan.Rounds)
		for _, c := range contenders {
			v, err := c.measure()
			if err != nil {
				return err
			}
			c.results = append(c.results, v)
		}
	}
	ours := contenders[0].results
	a.figure(name, median(ours), 0, unit)
	for _, c := range contenders[1:] {
		a.figure(name+"_"+c.name, median(c.results), 0, unit)
		a.figure(name+"_of_"+c.name, ratios(ours, c.results), 2, "times")
	}
	return nil
}

// A comparison is CompareWithFloor or CompareEncrypted.
type comparison func(ctx context.Context, suffix, name, what string, count int, size string, style callStyle) error

// pairSteps returns the measurements of two nodes.
func pairSteps(ctx context.Context, compare comparison) []func() error {
	rate := func(suffix string, count int, size string, style callStyle) func() error {
		return func() error { return compare(ctx, suffix, "whisper_rate", "rate", count, size, style) }
	}
	return []func() error{
		rate("64_recv", 10_000_000, "64", whisperAndRecv),
		rate("64_single", 10_000_000, "64", whisperAndBorrow),
		rate("64", 10_000_000, "64", callStyle{}),
		rate("64K", 40_000, "65536", callStyle{}),
		func() error { return compare(ctx, "64", "rtt_p50", "rtt", 20_000, "64", callStyle{}) },
	}
}

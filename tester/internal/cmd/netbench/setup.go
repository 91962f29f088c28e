package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// A setup is a situation in which the node on b starts after that on a.
type setup struct {
	name      string
	prepare   func(ctx context.Context, l *lan) error
	encrypted bool
}

func firewallOnFirst(ctx context.Context, l *lan) error    { return dropIncomingTCP(ctx, l.a) }
func firewallOnNewcomer(ctx context.Context, l *lan) error { return dropIncomingTCP(ctx, l.b) }

var setups = []setup{
	{name: "direct", prepare: func(context.Context, *lan) error { return nil }},
	{name: "reverse, firewall on the running node", prepare: firewallOnFirst},
	{name: "reverse, firewall on the new node", prepare: firewallOnNewcomer},
	{name: "reverse, firewall on the new node, encrypted", prepare: firewallOnNewcomer, encrypted: true},
	{name: "relay, client isolation", prepare: func(ctx context.Context, l *lan) error { return l.isolate(ctx) }},
}

func printSetupTimes(ctx context.Context) error {
	fmt.Printf("| from the start of a node until both report ENTER | median of %d | slowest |\n|---|---|---|\n", *sessions)
	for _, s := range setups {
		var seconds []float64
		for range *sessions {
			took, err := withLAN(ctx, s.encrypted, s.measure)
			if err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			seconds = append(seconds, took)
		}
		fmt.Printf("| %s | %.0f ms | %.0f ms |\n", s.name, 1000*median(seconds), 1000*slices.Max(seconds))
	}
	return nil
}

// measure returns the seconds from READY of the new node to the later ENTER.
func (s setup) measure(ctx context.Context, l *lan) (float64, error) {
	if err := s.prepare(ctx, l); err != nil {
		return 0, err
	}
	first, err := l.startReady(ctx, l.a, "listen", "--name", "first")
	if err != nil {
		return 0, err
	}
	newcomer, err := l.startReady(ctx, l.b, "listen", "--name", "newcomer")
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if _, err := first.await(`"ENTER"`, `"newcomer"`); err != nil {
		return 0, err
	}
	_, err = newcomer.await(`"ENTER"`, `"first"`)
	return time.Since(began).Seconds(), err
}

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"
)

// runTimeout ends a single measurement that hangs.
const runTimeout = 2 * time.Minute

var (
	program   = flag.String("program", "", "absolute `path` of the zyre program")
	sessions  = flag.Int("sessions", 10, "number of sessions to establish for each row")
	pairs     = flag.Int("pairs", 3, "number of direct and relayed transfers for each row")
	megabytes = flag.Int("megabytes", 64, "size of each transfer")
)

// benchPaths prints how long a session takes to establish, and the throughput through a relay compared
// with a direct path.
func benchPaths(ctx context.Context) error {
	if *program == "" || min(*sessions, *pairs, *megabytes) < 1 {
		return errors.New("-program is required, and all numbers must be positive")
	}
	if err := printSetupTimes(ctx); err != nil {
		return err
	}
	fmt.Println()
	return printThroughput(ctx)
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Each job has one result, whatever happens to the workers and their network.
func TestJobsSurviveChaos(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var workers []*zyretest.Host
		for _, name := range []string{"ann", "bob", "cy"} {
			workers = append(workers, lan.Host(name, func(ctx context.Context, _ string) error {
				return run(ctx, []string{"worker"}, io.Discard)
			}))
		}
		const batches, jobs = 20, 40
		var out strings.Builder
		lan.Host("boss", func(ctx context.Context, _ string) (err error) {
			for i := 0; i < batches && err == nil; i++ {
				err = run(ctx, []string{fmt.Sprint(jobs)}, &out)
			}
			return err
		})
		lan.Chaos(5*time.Minute, zyretest.AllFaults, workers...)
		synctest.Sleep(5 * time.Minute)

		results := map[string]int{}
		for line := range strings.Lines(out.String()) {
			results[line]++
		}
		for n := range jobs {
			if count := results[fmt.Sprintln(n, "squared is", n*n)]; count != batches {
				t.Errorf("job %d has %d results, want %d", n, count, batches)
			}
		}
	})
}

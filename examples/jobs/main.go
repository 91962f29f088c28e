// Command jobs is a job queue without a server. Start any number of workers, and submit jobs from any
// machine on the network:
//
//	go run ./examples/jobs worker       # in several terminals, or on several machines
//	go run ./examples/jobs 20           # 20 jobs
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// job is the request sent to a worker. It can be any type that encodes as JSON.
type job struct{ Number int }

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string, stdout io.Writer) error {
	out := log.New(stdout, "", 0) // safe for jobs that print concurrently
	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	m, err := service.Of(node)
	if err != nil {
		return err
	}
	if len(args) == 1 && args[0] == "worker" {
		return work(ctx, m, out)
	}
	count := 10
	if len(args) == 1 {
		if count, err = strconv.Atoi(args[0]); err != nil {
			return fmt.Errorf("expected \"worker\" or a number of jobs, not %q", args[0])
		}
	}
	return submit(ctx, m, count, out)
}

// work runs up to two jobs at a time until ctx ends.
func work(ctx context.Context, m *service.Mesh, out *log.Logger) error {
	_, err := m.Serve("square", service.Func(func(ctx context.Context, j job) (int, error) {
		out.Println("job", j.Number)
		time.Sleep(100 * time.Millisecond)
		return j.Number * j.Number, nil
	}), service.Parallel(2), service.Waiting(0))
	if err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// submit submits all jobs concurrently. A job waits until a worker is free, and is retried on another
// worker if its worker disconnects.
func submit(ctx context.Context, m *service.Mesh, count int, out *log.Logger) error {
	var jobs sync.WaitGroup
	for n := range count {
		jobs.Go(func() {
			result, err := service.Do[int](ctx, m, "square", job{n}, service.Idempotent())
			if err != nil {
				log.Println("job", n, "failed:", err)
				return
			}
			out.Println(n, "squared is", result)
		})
	}
	jobs.Wait()
	return ctx.Err()
}

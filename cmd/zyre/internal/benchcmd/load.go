package benchcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// loadGroup is the group that load shouts to.
const loadGroup = "LOAD"

func newBenchLoad() *cobra.Command {
	var asJSON bool
	var rate int
	cmd := &cobra.Command{
		Use:   "load MEMBERS SECONDS",
		Short: "Measure whispers while shouts saturate, with slow and dead peers",
		Long: `Start a node here, and MEMBERS members of a group in other processes, which
answer whispers. Shout 64 bytes to the group as fast as possible, whisper to one
member after the other meanwhile, and print how long the answers take. Then
repeat that with two more members that get the shouts: the application of one
receives nothing, and the process of the other is stopped. --rate makes both
measurements with the same number of shouts a second.

Without shouts, the result is the round trip of rtt.`,
		Example: `  zyre bench load 10 5
  zyre bench load 10 5 --rate 5000`,
		Args: cli.Wants(2, 2, "MEMBERS SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) error {
			members, err := number("MEMBERS", args[0], 3, maxNodes)
			if err != nil {
				return err
			}
			seconds, err := number("SECONDS", args[1], 1, maxSeconds)
			if err != nil {
				return err
			}
			if rate < 0 || rate > maxShoutRate {
				return console.Usagef("--rate %d: want a number from 0 to %d", rate, maxShoutRate)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			length := time.Duration(seconds) * time.Second
			return errors.Join(
				benchLoad(cmd.Context(), out, cmd.ErrOrStderr(), "load", members, 0, rate, length),
				benchLoad(cmd.Context(), out, cmd.ErrOrStderr(), "beset", members-2, 2, rate, length),
				out.Flush())
		},
	}
	cmd.Flags().IntVar(&rate, "rate", 0, "number of shouts `per second` (0: as fast as possible)")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// benchLoad measures once: healthy members, and troubled ones of which the first
// does not receive and the second is stopped. The figures begin with name.
func benchLoad(ctx context.Context, out *console.Printer, progress io.Writer, name string, healthy, troubled, rate int, length time.Duration) error {
	port, err := cli.FreePort()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, length+meshTime(healthy+troubled))
	defer cancel()
	node, err := zyre.Start(ctx, zyre.Config{Interface: "lo", BeaconPort: port})
	if err != nil {
		return err
	}
	defer func() { _ = lifecycle.Leave(node) }()
	peers, err := startLoadPeers(ctx, port, healthy, troubled)
	defer peers.end(cancel)
	if err != nil {
		return err
	}
	targets, err := awaitLoad(ctx, node, healthy, troubled)
	if err != nil {
		return err
	}
	if troubled > 1 {
		if err := peers.last().Freeze(); err != nil {
			return fmt.Errorf("stopping a member's process: %w", err)
		}
	}
	_, _ = fmt.Fprintf(progress, "%d members, %d in trouble, for %v\n", healthy+troubled, troubled, length)
	working, stop := context.WithTimeout(ctx, length)
	defer stop()
	shouts := make(chan int, 1)
	go func() { shouts <- shoutOn(working, node, rate) }()
	latencies, err := whisperOn(working, node, targets)
	stop()
	shouted := <-shouts
	if err != nil {
		return err
	}
	printQuantile(out, name+"_p50", latencies, 50)
	printQuantile(out, name+"_p99", latencies, 99)
	printQuantile(out, name+"_p99.9", latencies, 99.9)
	printRate(out, name+"_shouts", float64(shouted), length, "shouts/s")
	return out.Flush()
}

// maxShoutRate is the most that --rate may ask for.
const maxShoutRate = 1_000_000

// shoutOn shouts until ctx ends, and returns how many messages it sent: rate a second, or
// without a rate as many as it can.
func shoutOn(ctx context.Context, node *zyre.Node, rate int) int {
	frame := make([]byte, 64)
	began := time.Now()
	pace := time.NewTicker(time.Millisecond)
	defer pace.Stop()
	for n := 0; ; n++ {
		for rate > 0 && n >= int(time.Since(began).Seconds()*float64(rate)) {
			select {
			case <-pace.C:
			case <-ctx.Done():
				return n
			}
		}
		if node.Shout(ctx, loadGroup, frame) != nil {
			return n
		}
	}
}

// whisperOn whispers to the targets in turn until ctx ends. It sends the next whisper
// when the last one is answered.
func whisperOn(ctx context.Context, node *zyre.Node, targets []zyre.ID) (*hdrhistogram.Histogram, error) {
	latencies := newLatencies()
	frame := make([]byte, 64)
	for i := 0; ; i++ {
		to := targets[i%len(targets)]
		began := time.Now()
		err := node.Whisper(ctx, to, frame)
		if err == nil {
			err = awaitAnswer(ctx, node, to)
		}
		if ctx.Err() != nil {
			return latencies, nil
		}
		if err != nil {
			return nil, err
		}
		_ = latencies.RecordValue(time.Since(began).Nanoseconds()) // a minute is out of its range
	}
}

// awaitLoad waits until all members are in the group, and returns the healthy
// ones.
func awaitLoad(ctx context.Context, node *zyre.Node, healthy, troubled int) (targets []zyre.ID, err error) {
	joined := 0
	for ev, err := range node.Events(ctx) {
		if err != nil {
			return nil, fmt.Errorf("%d of %d members have entered: %w", joined, healthy+troubled, err)
		}
		if ev.Kind != zyre.Join || ev.Group != loadGroup {
			continue
		}
		if joined++; ev.Name == "healthy" {
			targets = append(targets, ev.Peer)
		}
		if joined == healthy+troubled {
			break
		}
	}
	return targets, nil
}

// loadPeers are the processes of the members.
type loadPeers []*cli.Child

// startLoadPeers starts the healthy members in one process, and each of the others in its
// own. If it fails, it also returns the processes that it has started.
func startLoadPeers(ctx context.Context, port, healthy, troubled int) (peers loadPeers, err error) {
	start := func(nodes int, kind string) {
		if err != nil {
			return
		}
		var c *cli.Child
		if c, err = cli.StartChild(ctx, "bench", "load-peers", kind, strconv.Itoa(nodes), strconv.Itoa(port)); err == nil {
			peers = append(peers, c)
		}
	}
	start(healthy, "healthy")
	for range troubled {
		start(1, "deaf")
	}
	return peers, err
}

func (p loadPeers) last() *cli.Child { return p[len(p)-1] }

// end ends the processes. stop kills those that do not end on their own.
func (p loadPeers) end(stop func()) {
	for _, c := range p {
		_ = c.In.Close()
	}
	stop()
	for _, c := range p {
		_ = c.Wait()
	}
}

// newLoadPeers returns the command of a process with members. It ends when its standard
// input does.
func newLoadPeers() *cobra.Command {
	return &cobra.Command{
		Use:    "load-peers healthy|deaf NODES PORT",
		Short:  "One of the processes of load",
		Hidden: true,
		Args:   cli.Wants(3, 3, "healthy|deaf NODES PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			nodes, err := number("NODES", args[1], 1, maxNodes)
			if err != nil {
				return err
			}
			port, err := number("PORT", args[2], 1, cli.MaxPort)
			if err != nil {
				return err
			}
			cfg := zyre.Config{Name: args[0], Interface: "lo", BeaconPort: port, Groups: []string{loadGroup}}
			for range nodes {
				node, err := zyre.Start(cmd.Context(), cfg)
				if err != nil {
					return err
				}
				defer func() { _ = lifecycle.Leave(node) }()
				if cfg.Name == "healthy" {
					go answerWhispers(cmd.Context(), node)
				}
			}
			_, err = io.Copy(io.Discard, cmd.InOrStdin())
			return err
		},
	}
}

// answerWhispers sends every whisper back, and ignores shouts.
func answerWhispers(ctx context.Context, node *zyre.Node) {
	for ev, err := range node.Borrow(ctx) {
		if err != nil {
			return
		}
		if ev.Kind == zyre.Whisper {
			_ = node.Whisper(ctx, ev.Peer, ev.Frames...) // a peer that has left needs no answer
		}
	}
}

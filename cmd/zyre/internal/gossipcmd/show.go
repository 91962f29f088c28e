package gossipcmd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// showQuiet is how long a hub must be quiet before its list is complete: less than
	// the time between two answers to our PINGs.
	showQuiet = 300 * time.Millisecond
	showPoll  = 20 * time.Millisecond
)

func newGossipShow() *cobra.Command {
	var wait time.Duration
	var asJSON bool
	var secure cli.SecurityFlags
	cmd := &cobra.Command{
		Use:   "show ENDPOINT...",
		Short: "Print what gossip hubs know",
		Long: `Connect to each hub, and print the nodes that it tells new nodes about. A listed
node may no longer run. The command publishes nothing.`,
		Example: `  zyre gossip show tcp://server.example:5670
  zyre gossip show tcp://127.0.0.1:5670 --json | jq -r .value`,
		Args: cli.Wants(1, -1, "ENDPOINT..."),
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait <= 0 {
				return console.Usagef("--wait %v: want a time over 0", wait)
			}
			security, err := secure.Security()
			if err != nil {
				return err
			}
			for i := range args {
				args[i] = cli.CleanEndpoint(args[i])
			}
			if err := console.CheckValue("ENDPOINT", zyre.Config{GossipConnect: args, Security: security}); err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			ctx, cancel := context.WithTimeout(cmd.Context(), wait)
			defer cancel()
			return showGossip(ctx, out, args, security)
		},
	}
	cli.DurationVar(cmd.Flags(), &wait, "wait", 3*time.Second, "`time` to wait for a hub")
	secure.Add(cmd)
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// shownTuple is a printed line.
type shownTuple struct {
	Type  string `json:"type"`
	Hub   string `json:"hub"`
	Key   string `json:"key"`
	Value string `json:"value"`
}

// showGossip asks the hubs one after the other: connected to several at once, it would
// pass tuples between them.
func showGossip(ctx context.Context, out *console.Printer, hubs []string, security *zyre.Security) error {
	var all []shownTuple
	var failed []string
	for _, hub := range hubs {
		tuples, why, err := tuplesOf(ctx, hub, security)
		if err != nil {
			return err
		}
		if why != "" {
			failed = append(failed, why)
		}
		for _, t := range tuples {
			all = append(all, shownTuple{"TUPLE", hub, t.Key, t.Value})
		}
	}
	for i := range all {
		out.Object(all[i])
	}
	if !out.JSON {
		if err := writeTuples(out.W, all, len(hubs) > 1); err != nil {
			return err
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	if len(failed) > 0 {
		return fmt.Errorf("%s", strings.Join(failed, "; "))
	}
	return nil
}

// tuplesOf returns the tuples of a hub, read until it is quiet or ctx ends. why is empty
// if the hub was reached.
func tuplesOf(ctx context.Context, hub string, security *zyre.Security) (tuples []zyre.GossipTuple, why string, err error) {
	last := &lastLogRecord{}
	looker, err := zyre.ServeGossip(ctx, zyre.Config{GossipConnect: []string{hub}, Security: security, Logger: slog.New(last)}, nil)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = looker.Close(context.Background()) }()
	poll := time.NewTicker(showPoll)
	defer poll.Stop()
	reached, received, since := false, uint64(0), time.Now()
	for {
		s := looker.Stats()
		reached = reached || s.Hubs > 0
		if s.Received != received || !reached {
			received, since = s.Received, time.Now()
		}
		if reached && time.Since(since) >= showQuiet {
			return looker.Tuples(), "", nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			if !reached {
				return nil, "cannot reach " + hub + last.why(), nil
			}
			return looker.Tuples(), "", nil
		}
	}
}

// writeTuples prints the table.
func writeTuples(w io.Writer, all []shownTuple, several bool) error {
	rows := [][]string{{"HUB", "KEY", "VALUE"}}
	for _, s := range all {
		rows = append(rows, []string{s.Hub, console.Escape(s.Key), console.Cell(console.Escape(s.Value))})
	}
	if !several {
		for i := range rows {
			rows[i] = rows[i][1:]
		}
	}
	return console.WriteTable(w, rows)
}

package logcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/salvage"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zyre"
)

func newLogStats() *cobra.Command {
	var from storeFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "stats",
		Short: "Summarize a stored log",
		Long: `Print the number of records in a log by level, event and node, the time range
that they cover, the log's size, and how many records are known to be missing.`,
		Example: `  zyre log stats --db mesh.db
  zyre log stats --db mesh.db --json | jq .records`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return from.reading(cmd, func(ctx context.Context, s *salvage.Store) error {
				st, err := s.Stats(ctx)
				if err != nil {
					return err
				}
				nodes, err := s.Nodes(ctx)
				if err != nil {
					return err
				}
				out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
				out.Object(jsonStatsOf(&st, nodes))
				if !asJSON {
					if err := writeStats(out.W, &st, nodes); err != nil {
						return err
					}
				}
				return out.Flush()
			})
		},
	}
	from.add(cmd)
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object")
	return cmd
}

// jsonStats is the --json output.
type jsonStats struct {
	Type    string           `json:"type"`
	Records int64            `json:"records"`
	Lost    int64            `json:"lost"`
	Bytes   int64            `json:"bytes"`
	Oldest  string           `json:"oldest,omitempty"`
	Newest  string           `json:"newest,omitempty"`
	Levels  map[string]int64 `json:"levels"`
	Events  map[string]int64 `json:"events"`
	Nodes   []jsonLogNode    `json:"nodes"`
}

// jsonLogNode is a node in the log. Node is empty for records that arrived as LOG messages.
type jsonLogNode struct {
	Node    string `json:"node"`
	Name    string `json:"name"`
	Records int64  `json:"records"`
}

func jsonStatsOf(st *store.Stats, nodes []store.Node) jsonStats {
	j := jsonStats{
		Type: "STATS", Records: st.Records, Lost: st.Lost, Bytes: st.Bytes,
		Levels: named(st.Levels), Events: named(st.Events), Nodes: []jsonLogNode{},
	}
	if st.Records > 0 {
		j.Oldest = st.Oldest.UTC().Format(time.RFC3339Nano)
		j.Newest = st.Newest.UTC().Format(time.RFC3339Nano)
	}
	if n := st.Nodes[zyre.ID{}]; n > 0 {
		j.Nodes = append(j.Nodes, jsonLogNode{Records: n})
	}
	for _, n := range nodes {
		j.Nodes = append(j.Nodes, jsonLogNode{n.ID.String(), n.Name, st.Nodes[n.ID]})
	}
	return j
}

func named[K interface {
	comparable
	fmt.Stringer
}](counts map[K]int64) map[string]int64 {
	m := map[string]int64{}
	for k, n := range counts {
		m[k.String()] = n
	}
	return m
}

// writeStats prints the totals and a table of nodes, sorted by descending record count.
func writeStats(w io.Writer, st *store.Stats, nodes []store.Node) error {
	_, _ = fmt.Fprintf(w, "%d records in %s", st.Records, usertext.Size(st.Bytes))
	if st.Lost > 0 {
		_, _ = fmt.Fprintf(w, "; %d more are known to be missing", st.Lost)
	}
	_, _ = fmt.Fprintln(w)
	if st.Records > 0 {
		const form = "2006-01-02 15:04:05"
		_, _ = fmt.Fprintf(w, "from %s to %s\n", st.Oldest.Local().Format(form), st.Newest.Local().Format(form))
		_, _ = fmt.Fprintf(w, "levels: %s\n", countsText(st.Levels))
		_, _ = fmt.Fprintf(w, "events: %s\n", countsText(st.Events))
	}
	slices.SortStableFunc(nodes, func(a, b store.Node) int { return cmp.Compare(st.Nodes[b.ID], st.Nodes[a.ID]) })
	if len(nodes) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	_, _ = fmt.Fprintln(t, "ID\tNAME\tRECORDS")
	if n := st.Nodes[zyre.ID{}]; n > 0 {
		_, _ = fmt.Fprintf(t, "-\tno known node\t%d\n", n)
	}
	for _, n := range nodes {
		_, _ = fmt.Fprintf(t, "%s\t%s\t%d\n", console.ShortID(n.ID), console.Cell(console.Escape(n.Name)), st.Nodes[n.ID])
	}
	return t.Flush()
}

// countsText formats the counts in the numeric order of their keys.
func countsText[K interface {
	zrelog.Level | zrelog.Event
	fmt.Stringer
}](counts map[K]int64) string {
	var all []string
	for _, k := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, fmt.Sprintf("%s %d", k, counts[k]))
	}
	return strings.Join(all, ", ")
}

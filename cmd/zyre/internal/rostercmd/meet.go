package rostercmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// answerTime is how long members may take to answer about a small roster.
	answerTime = 3 * time.Second
	// slowRate gives the time that is added for the bytes of the roster, in bytes a second.
	slowRate = 4 << 10
	// memberSize is about the size of a member's line in bytes.
	memberSize = 64
	// maxListed bounds the names in one sentence.
	maxListed = 20
)

// meeting has the flags of a command that meets the members before it reads or changes the roster.
type meeting struct {
	flags cli.MeshFlags
	wait  time.Duration
}

// session is the node of such a command, whose folder has the newest roster of those who are there.
type session struct {
	cmd     *cobra.Command
	node    *zyre.Node
	out     *console.Printer
	dir     string
	wait    time.Duration
	warning string // the last one that was printed
}

func (m *meeting) add(cmd *cobra.Command) {
	cli.DurationVar(cmd.Flags(), &m.wait, "wait", time.Second, "`time` to look for other members")
	m.flags.Brief = true
	m.flags.Discard = true
	m.flags.AddForRoster(cmd, cli.RosterOnly)
}

// run meets the members, and then calls work.
func (m *meeting) run(cmd *cobra.Command, work func(ctx context.Context, s *session) error) error {
	dir, err := m.flags.RosterDir()
	if err != nil {
		return err
	}
	return m.flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
		s := &session{cmd: cmd, node: node, out: out, dir: dir, wait: m.wait}
		// A newer roster can have members that this node has refused so far.
		for serial := uint64(0); ; {
			list, err := roster.Read(dir)
			if err != nil {
				return err
			}
			if list.Serial == serial {
				break
			}
			serial = list.Serial
			if err := m.gather(ctx, node, list); err != nil {
				return err
			}
			if _, err := s.sync(ctx, list, 1); err != nil {
				return err
			}
		}
		if ctx.Err() != nil {
			return errors.New("the command was interrupted, and has changed nothing")
		}
		return work(ctx, s)
	})
}

// gather waits until all members are there, or no more seem to come.
func (m *meeting) gather(ctx context.Context, node *zyre.Node, list *roster.List) error {
	others := func() int { return len(present(node)) - 1 }
	if len(list.Members) == 1 {
		return nil
	}
	if err := lookup.AwaitFirst(ctx, node, m.wait, func() bool { return others() > 0 }); err != nil {
		return err
	}
	for met := 0; met < others(); {
		met = others()
		if met == len(list.Members)-1 {
			return nil
		}
		quiet, cancel := context.WithTimeout(ctx, lookup.QuietTime)
		_ = node.WaitFor(quiet, func() bool { return others() > met }) // ends with the quiet time
		cancel()
	}
	lookup.AwaitOthers(ctx, node, m.wait)
	return nil
}

// present returns the names of the members that have a node in the mesh, including the node's own.
func present(node *zyre.Node) map[string]bool {
	names := map[string]bool{}
	for _, p := range append(node.Peers(), zyre.Peer{ID: node.ID()}) {
		if who, ok := node.Identity(p.ID); ok {
			names[who.Name] = true
		}
	}
	return names
}

// sync exchanges the roster with the members that are there, and returns those that have it. It
// has the patience for that many copies on a slow link. It only warns of members that don't answer,
// so that none can hold up its own removal. The error says that the folder cannot be written.
func (s *session) sync(ctx context.Context, list *roster.List, copies int) ([]string, error) {
	size := time.Duration(copies * (len(list.Members)*memberSize + len(list.Rules)))
	ctx, cancel := context.WithTimeout(ctx, max(s.wait, answerTime+size*time.Second/slowRate))
	defer cancel()
	notice := time.AfterFunc(answerTime, func() { s.cmd.PrintErrln("zyre: waiting for members that have another roster; Ctrl-C gives up") })
	have, err := roster.Sync(ctx, s.node)
	notice.Stop()
	if err == nil || !errors.Is(err, ctx.Err()) {
		return have, err
	}
	if warning := strings.TrimSuffix(err.Error(), ": "+ctx.Err().Error()); warning != s.warning {
		s.warning = warning
		s.cmd.PrintErrf("zyre: %s\n", console.Escape(warning))
	}
	return have, nil
}

// spread passes a change on, and prints who has it. The members in also have it without that.
func (s *session) spread(ctx context.Context, also ...string) error {
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	have, err := s.sync(ctx, list, len(s.node.Peers()))
	if err != nil {
		return err
	}
	return printHolders(s.out, s.dir, append(have, also...))
}

// jsonRoster says which members have a roster, as --json prints it.
type jsonRoster struct {
	Type    string   `json:"type"`
	Serial  uint64   `json:"serial"`
	Have    []string `json:"have"`
	Missing []string `json:"missing"`
}

// printHolders prints which members have the roster in dir, and which don't.
func printHolders(out *console.Printer, dir string, have []string) error {
	list, err := roster.Read(dir)
	if err != nil {
		return err
	}
	slices.Sort(have)
	have = slices.Compact(have)
	missing := []string{}
	for _, m := range list.Members {
		if _, has := slices.BinarySearch(have, m.Name); !has {
			missing = append(missing, m.Name)
		}
	}
	out.Object(jsonRoster{"ROSTER", list.Serial, have, missing})
	out.Paragraph("", fmt.Sprintf("Roster %d is at: %s.", list.Serial, listNames(have)))
	switch {
	case len(missing) == 0:
	case len(have) == 1:
		out.Paragraph("", "Not yet at: "+listNames(missing)+". They get it when they meet a command of this computer, such as zyre roster list.")
	default:
		out.Paragraph("", "Not yet at: "+listNames(missing)+". They get it when they meet a member that has it.")
	}
	return out.Flush()
}

func listNames(names []string) string {
	text := console.Escape(strings.Join(names[:min(len(names), maxListed)], ", "))
	if more := len(names) - maxListed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// Package publishcmd has the commands that move files: publish, receive, track and
// filemq.
package publishcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/app/rollout"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/internal/diagnosis/pathmtu"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// publishJob is one run of "publish".
type publishJob struct {
	files       []publishedFile
	size        int64 // of all published files
	left        leftOut
	added       newNames
	as          string // the flag --as
	groups      []string
	keepRunning bool
	wait        time.Duration
	to          string           // the flag --to
	patience    time.Duration    // how long to wait for that peer
	expect      []string         // names and roles
	tracker     *rollout.Tracker // nil with --to
	awaited     awaited
	stderr      io.Writer
	stall       *pathmtu.Stall
}

// NewPublish returns the command "publish".
func NewPublish() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var p publishJob
	cmd := &cobra.Command{
		Use:   "publish FILE... | FILE NAME",
		Short: "Send files to everybody who receives",
		Long: `Send files, and the files in folders, to all peers that receive (zyre receive,
and programs with package content), or with --group to the members of groups.
In folders, it leaves out hidden files, backups, links to folders, devices, and
what it cannot read or name, and lists them on standard error.

Each file keeps its name. For another name, which may have slashes, use --as, or
give it as the second argument: if there is no such file, it is a name.

The command ends when every receiver has the files. With --stay it continues:
receivers that come later get them too, and all get the changes and deletions
of these files. New names in a folder are left out, so a renamed file is only
deleted. To follow a whole folder, use zyre filemq server.

The exit code is 1 if no receiver comes within --wait, if nobody got a file, or
if a file was left out because it is unreadable, its name cannot travel, or no
rule of the roster lets this member publish it.

With --expect, it also waits for the named devices, or for all members that have
a role, and exits with 1 unless each has confirmed the files. It waits --wait
for a device that is away, and as long as a transfer or command goes on. With
--stay, the exit code tells how things stood at the interruption.

If a receiver has a command (zyre receive DIR -- COMMAND), publish waits for its
end, and exits with 1 if it fails. Give all versions of firmware one name with
--as: updates then send little, and to roll back, you publish the old version.
Under a name of its own, a version that was installed once is not run again.

With --to, only that peer gets the files. The command waits until the peer is
there and receives, and ends when it has them. If the command was interrupted,
start it again. A name that the roster or --allow has means only its key.

With a passphrase and no --cert, the command keeps a key in your configuration
folder, by which receivers know that a new version is yours.

An interrupted transfer resumes when you start it again. Receivers may also
complete it from each other: to withdraw it, publish another version.`,
		Example: `  zyre publish holiday.mp4
  zyre publish *.jpg
  zyre publish build/app.tar.gz --as releases/app-1.2.tar.gz --group DEPLOY
  zyre publish config.json --stay       # and its changes
  zyre publish holiday.mp4 --to ann     # when she is back
  zyre publish fw-1.2.bin --as fw.bin --expect sensor --wait 5m`,
		Args:        cli.Wants(1, -1, "FILE..., or FILE NAME"),
		Annotations: map[string]string{cli.PublishesFiles: ""},
		RunE:        func(cmd *cobra.Command, args []string) error { return p.execute(cmd, &flags, args) },
	}
	cmd.Flags().StringVar(&p.as, "as", "", "`name` for the file or folder at the receivers")
	cmd.Flags().StringVar(&p.to, "to", "", "send to this `peer` only, a name or an ID, and wait until it\nis there")
	cmd.Flags().StringArrayVar(&p.expect, "expect", nil, "fail unless this `device`, or all with this role, confirm;\nmay be repeated, or a list with commas")
	cmd.Flags().BoolVar(&p.keepRunning, "stay", false, "continue until interrupted")
	cli.DurationVar(cmd.Flags(), &p.wait, "wait", 3*time.Second, "`time` to wait for the first receiver; unless given, 30s\nwith --expect, and as long as it takes with --to")
	flags.Add(cmd)
	return cmd
}

// execute runs the command.
func (p *publishJob) execute(cmd *cobra.Command, flags *cli.MeshFlags, args []string) error {
	log, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
	if err != nil {
		return err
	}
	part, err := p.checkExpect(cmd)
	if err != nil {
		return err
	}
	flags.ExtraHeaders = map[string]string{rollout.Header: part}
	p.stderr = cmd.ErrOrStderr()
	p.added.to = cmd.ErrOrStderr()
	if err := p.take(args); err != nil {
		p.left.report(cmd.ErrOrStderr(), log)
		return err
	}
	p.groups = flags.Groups
	if len(p.groups) == 0 {
		p.groups = []string{""}
	}
	if p.to != "" {
		if err := p.checkTo(cmd, flags.Groups); err != nil {
			return err
		}
		err := p.runTo(cmd, flags)
		return cmp.Or(err, p.left.failure())
	}
	err = flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) (err error) {
		node := m.Node()
		p.tracker, err = rollout.NewTracker(ctx, m, rollout.Plan{Expect: p.expect, Wait: p.wait, Stay: p.keepRunning})
		if err != nil {
			return err
		}
		opt := content.Options{Quiet: -1, Logger: log}
		p.tracker.Watch(&opt)
		show := newTransferPrinter(out, cmd.OutOrStdout())
		return withContent(ctx, node, opt, func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
			if err := p.publish(c, cmd.ErrOrStderr(), log); err != nil {
				return err
			}
			p.tracker.Start(ctx, c)
			defer p.tracker.Stop()
			err := p.guard(ctx, flags.MTU(), node, func(ctx context.Context) error { return p.run(ctx, node, c, events, show) })
			if !p.keepRunning {
				err = p.reportUnreached(node, err)
			}
			return p.explain(node, err)
		})
	})
	return cmp.Or(err, p.left.failure())
}

// The time between two looks at the progress, and the same while the command rests.
const (
	publishCheckInterval = 50 * time.Millisecond
	restCheckInterval    = time.Second
)

// checkIntervalOf returns the time to the next look at the progress.
func checkIntervalOf(resting bool) time.Duration {
	if resting {
		return restCheckInterval
	}
	return publishCheckInterval
}

// run waits until all receivers have the files.
func (p *publishJob) run(ctx context.Context, node *zyre.Node, c *content.Content, events <-chan content.Event, out *transferPrinter) error {
	meetings, met := context.WithCancel(ctx)
	defer met()
	go func() {
		defer met()
		_ = lookup.AwaitFirst(meetings, node, p.wait, func() bool { return len(node.Peers()) > 0 }) // checkDone reports that nobody came
		lookup.AwaitIntroduced(meetings, node, p.wait)
	}()
	tick := time.NewTicker(publishCheckInterval)
	defer tick.Stop()
	state := publicationState{since: time.Now(), has: map[string]map[netip.AddrPort]bool{}}
	for {
		select {
		case ev := <-events:
			if ev.Kind == content.Sent || ev.Kind == content.Failed {
				p.tracker.Note(&ev)
				if !p.keepRunning {
					state.note(&ev)
				}
			}
			if err := out.event(&ev); err != nil {
				return err
			}
		case <-tick.C:
			if err := p.checkRules(node, &state); err != nil {
				out.clear()
				return err
			}
			st := c.Stats()
			tick.Reset(checkIntervalOf(p.keepRunning && st == state.last && st.Behind == 0))
			state.notePeers(node)
			state.meeting = meetings.Err() == nil
			if err := p.progress(out, &st); err != nil {
				return err
			}
			p.warnWhileStaying(node, &state, out)
			p.added.look(time.Now(), out)
			if len(events) > 0 {
				continue // the result depends on them
			}
			if err := p.checkStall(&st, out); err != nil {
				return err
			}
			if err := p.checkAll(&state, &st, out); errors.Is(err, console.ErrEnough) {
				return p.ended(out, events, &st)
			} else if err != nil {
				out.clear()
				return err
			}
		case <-ctx.Done():
			return p.interrupted(&state, c.Stats(), out)
		}
	}
}

// publicationState is what checkDone remembers.
type publicationState struct {
	since       time.Time     // the last change, or the start while there are no receivers
	last        content.Stats // then
	connectTime time.Duration // how long the most distant peer may take to subscribe
	meeting     bool          // the first peers are still being met
	warned      bool          // see warnWhileStaying
	settled     bool          // the node has compared its roster with those of its peers
	mostPeers   int           // the largest number of peers so far
	checked     int           // how many looks checkPresent has taken
	mostClients int           // the largest number of receivers so far
	caughtUp    bool          // some receiver has been offered all files
	sentEvents  uint64        // how many files note has seen sent
	// has says for each file which receivers have it, and is false for those that have failed.
	has map[string]map[netip.AddrPort]bool
}

// notePeers gives new and distant peers the time to subscribe.
func (s *publicationState) notePeers(node *zyre.Node) {
	s.connectTime = peerwait.ConnectTime(node)
	if peers := node.Stats().Peers; peers > s.mostPeers {
		s.mostPeers, s.since = peers, time.Now()
	}
}

// note records the end of a transfer. A small file can fail after it was sent.
func (s *publicationState) note(ev *content.Event) {
	if s.has[ev.File.Path] == nil {
		s.has[ev.File.Path] = map[netip.AddrPort]bool{}
	}
	s.has[ev.File.Path][ev.Remote] = ev.Kind == content.Sent
	if ev.Kind == content.Sent && !ev.File.Deleted {
		s.sentEvents++
	}
}

// failed returns the files that no receiver they were sent to has stored.
func (s *publicationState) failed() (names []string) {
	for name, has := range s.has {
		if !slices.Contains(slices.Collect(maps.Values(has)), true) {
			names = append(names, console.Escape(name))
		}
	}
	slices.Sort(names)
	return names
}

// sent reports whether any receiver has a file.
func (s *publicationState) sent(st *content.Stats) bool { return st.Sent+st.Had > 0 }

// checkDone returns ErrEnough if all receivers have the files, and an error if nobody
// will get them.
func (p *publishJob) checkDone(s *publicationState, st content.Stats, now time.Time) error {
	if !p.keepRunning {
		if err := p.checkPresent(s); err != nil {
			return err
		}
	}
	s.mostClients = max(s.mostClients, st.Clients)
	s.caughtUp = s.caughtUp || st.Files >= p.count() && st.Clients > st.Behind
	if st != s.last || st.Behind > 0 || st.Files < p.count() { // files are still being read or sent
		s.last, s.since = st, now
		return nil
	}
	if p.keepRunning || s.meeting {
		return nil
	}
	quiet := now.Sub(s.since) - s.connectTime
	missing := p.missing(s, &st)
	switch failed := s.failed(); {
	case missing != nil && quiet >= p.wait:
		return missing
	case failed != nil && quiet >= p.wait:
		return fmt.Errorf("no peer could receive %s: its zyre receive prints the reason", shortList(failed))
	case missing != nil, failed != nil: // the receiver may ask again
	case s.sent(&st) && quiet >= lookup.QuietTime:
		return console.ErrEnough
	case !s.sent(&st) && quiet >= p.wait:
		return fmt.Errorf("waited %v: %w %s; is there a zyre receive?", p.wait, errNobody, p.audience())
	}
	return nil
}

func (p *publishJob) audience() string {
	if p.groups[0] == "" {
		return "files here"
	}
	return "files for " + console.GroupList(p.groups)
}

// jsonPublication reports the progress, with PROGRESS, or the end, with DONE.
type jsonPublication struct {
	Type      string `json:"type"`
	File      string `json:"file"`    // or "3 files"
	Clients   int    `json:"clients"` // connected
	Behind    int    `json:"behind"`  // receivers without some file
	Sent      uint64 `json:"sent"`
	Had       uint64 `json:"had"`
	SentBytes uint64 `json:"sent_bytes"`
	// SharedBytes is how many bytes receivers got from each other.
	SharedBytes uint64 `json:"shared_bytes,omitempty"`
	// LeftOut is how many files and folders were left out of the published folders.
	LeftOut int `json:"left_out,omitempty"`
}

func (p *publishJob) json(kind string, st *content.Stats) jsonPublication {
	return jsonPublication{kind, p.title(), st.Clients, st.Behind, st.Sent, st.Had, st.SentBytes, st.SharedBytes, p.left.count()}
}

// progress prints the progress for all receivers while some of them lack files. Before
// that, the files are read for their digests.
func (p *publishJob) progress(out *transferPrinter, st *content.Stats) error {
	size, n := p.size, uint64(len(p.files))
	if st.Files < p.count() {
		return out.status(console.Escape(p.title()) + ": reading " + console.SizeText(size))
	}
	if st.Behind == 0 {
		return nil
	}
	all := size * int64(max(uint64(st.Clients), (st.Sent+st.Had)/n))
	have := min(all, int64(st.SentBytes+st.SharedBytes+st.HadBytes)+int64(st.Had)*size/int64(n))
	return out.progress(p.title(), have, all, p.json("PROGRESS", st))
}

// notableShare says from which part of the files the last line tells what receivers have shared.
const notableShare = 100

// ended prints the last lines.
func (p *publishJob) ended(out *transferPrinter, events <-chan content.Event, st *content.Stats) error {
	for len(events) > 0 {
		ev := <-events
		if err := out.event(&ev); err != nil {
			return err
		}
	}
	out.clear()
	out.Object(p.json("DONE", st))
	shared := ""
	if st.SharedBytes > uint64(p.size/notableShare) {
		shared = "; receivers got " + console.SizeText(int64(st.SharedBytes)) + " from each other"
	}
	out.Linef("%s: sent %s, %s it already%s", console.Escape(p.title()), times(st.Sent), had(st.Had), shared)
	return out.Flush()
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func had(n uint64) string {
	if n == 0 {
		return "nobody had"
	}
	return fmt.Sprintf("%d had", n)
}

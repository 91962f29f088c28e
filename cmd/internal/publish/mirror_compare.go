package publish

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// notMirrored is the failure of a receiver that has not consented to deletions.
const notMirrored = "it deletes nothing: --mirror needs zyre receive --archive, of release 0.10.0 or later"

// retryBackoff is the delay before a receiver that has not answered is asked again. It may be starting or busy.
var retryBackoff = backoff.Policy{First: 50 * time.Millisecond, Max: 30 * time.Second}

// A mirrorTree is a directory among the arguments.
type mirrorTree struct {
	transfer.MirrorSource
	name string // at the receivers
	tags string // see sourceTags
}

// identityFor returns the rollout.MirrorRequest.Identity of the tree.
func (t *mirrorTree) identityFor(node *zyre.Node) string {
	return disk.Identity(t.Dir, hooks.Guard(node).Key(node.ID()).String())
}

// A comparison is the result of comparing one receiver's copies with the source.
type comparison struct {
	peer       engine.Identity
	name       string
	label      string
	isAnswered bool // otherwise, the receiver has left
	isDeclined bool // it does not want the files at all
	isRefused  bool // it gets no files: see checkSources
	failure    string
	deleted    int
	current    []*reservedFile // those that it has
	adopted    []engine.File
	confirmed  []engine.File // both kinds, unless it runs a command
	unlisted   []unlistedFiles
	warnings   []string // escaped, like label
	before     []string // the warnings of its previous comparison
}

// compare has a receiver delete what the source lacks, and releases the files that it needs.
func (m *mirrorRun) compare(id engine.Identity) comparison {
	c := comparison{peer: id, label: "a FILEMQ client", isAnswered: true, failure: notMirrored}
	for delay := retryBackoff.First; !id.ID.IsZero(); delay = retryBackoff.Next(delay) {
		peer, isConnected := m.node.Peer(id.ID)
		err := zyre.ErrUnknownPeer
		if isConnected && rollout.Identify(m.node, &peer) == id {
			c.name = peer.Name
			c.label = console.NameWithID(peer.Name, peer.ID)
			err = m.compareTrees(&peer, &c)
		}
		if err == nil {
			break
		}
		failure, isFinal := errors.AsType[*service.Failure](err)
		if isFinal {
			c.isDeclined = rollout.IsForbidden(failure)
			c.failure = cmp.Or(usertext.Truncate(failure.Text, engine.MaxReason), "it has refused the deletions")
			break
		}
		c.failure = "it has not confirmed the deletions: " + console.WithoutPackages(err.Error())
		hasLeft := !isConnected && !m.statusOf(id).IsSubscribed // A subscription can overtake the peer's HELLO.
		if clock.Sleep(m.ctx, delay) != nil || hasLeft {
			c.isAnswered = false
			return c
		}
		if delay == retryBackoff.Max {
			break
		}
	}
	if c.current == nil && !c.isDeclined && !c.isRefused {
		m.releaseAll(m.ctx)
	}
	return c
}

// compareTrees is one attempt of compare.
func (m *mirrorRun) compareTrees(peer *zyre.Peer, c *comparison) error {
	groups := m.job.groupsOf(peer)
	c.failure = notMirrored
	c.isDeclined = len(groups) == 0
	if c.isDeclined || !rollout.ConfirmsDirs(peer) {
		return nil
	}
	if !rollout.TakesMirrors(peer) {
		_, err := m.client.ConfirmDirs(m.ctx, peer) // It has failed anyway.
		return err
	}
	refusal, err := m.checkSources(c.peer, groups)
	c.failure = refusal
	c.isRefused = refusal != ""
	if err != nil || c.isRefused {
		return err
	}
	c.warnings = nil
	c.adopted = nil
	c.unlisted = nil
	copies := make(map[*reservedFile]int, len(m.job.reserve.files)) // how many are up to date
	for _, group := range groups {
		for _, tree := range m.job.trees {
			if err := m.compareTree(c, tree, engine.File{Group: group, Name: tree.name}, copies); err != nil {
				return err
			}
		}
	}
	refusal, err = m.client.ConfirmDirs(m.ctx, peer)
	c.failure = cmp.Or(c.failure, refusal)
	if err != nil || rollout.PartOf(peer) == rollout.Runs { // A command has a result for each file.
		return err
	}
	maps.DeleteFunc(copies, func(_ *reservedFile, n int) bool { return n != len(groups) })
	c.current = slices.Collect(maps.Keys(copies))
	c.confirmed = append(inGroups(c.current, m.job.Groups), c.adopted...)
	m.releaseExcept(m.ctx, func(f *reservedFile) bool { return copies[f] > 0 })
	return nil
}

func (m *mirrorRun) compareTree(c *comparison, tree *mirrorTree, top engine.File, current map[*reservedFile]int) error {
	list, invitation, err := m.client.ListCopies(m.ctx, c.peer, top, tree.tags, tree.identityFor(m.node), m.disks())
	if err == nil && m.noteOwnSource(c, top, invitation == mirror.IsSource, current) {
		return nil
	}
	isListed := make(map[string]bool, len(m.job.reserve.files))
	if invitation == mirror.Compares {
		c.unlisted = append(c.unlisted, unlistedFiles{tree, top, isListed})
	}
	isFirstCopy := len(list) == 0 && invitation != mirror.Adopts
	if err != nil || (isFirstCopy && !m.hasRetracted.Load()) { // It need not wait until the files have been read.
		return err
	}
	m.published(m.ctx, false)
	m.hold(c.peer) // Otherwise, a file that reappears could overtake its deletion.
	published := m.published(m.ctx, true)
	prefix := tree.name + "/"
	digests := m.digestsIn(tree, published)
	digestOf := func(name string) string {
		isListed[name] = true
		return digests(name)
	}
	plan, err := tree.Plan(digestOf, list.All())
	if err != nil {
		c.failure = cmp.Or(c.failure, err.Error())
		invitation = ""
	}

	result, err := m.client.ChangeCopies(m.ctx, c.peer, top, plan.Change)
	c.deleted += result.Deleted
	c.failure = cmp.Or(c.failure, console.WithoutPackages(result.Failure))
	c.warnings = append(c.warnings, transfer.DescribeKept(&plan, result, prefix, m.job.Logger)...)
	for _, f := range m.job.reserve.currentIn(tree.name, list) {
		current[f]++
	}
	if err == nil && invitation == mirror.Adopts {
		return m.offerForAdoption(c, top, append(m.excluded(tree), m.withMetadata(tree, m.originals(tree, published, nil))...))
	}
	return err
}

// disks returns the disks of all trees, by published name.
func (m *mirrorRun) disks() mirror.Disks {
	all := mirror.Disks{}
	for _, tree := range m.job.trees {
		disks := tree.Disks()
		all["."] = cmp.Or(all["."], disks["."])
		for name, tag := range disks {
			isUsual := name == "." && tag == all["."]
			if !isUsual && !tree.Exclude.Match(name, true) {
				all[path.Join(tree.name, name)] = tag
			}
		}
	}
	return all
}

// published returns the digests of the files that the servers offer, by name. Unless isPartial is set, it first
// waits until they have been read.
func (m *mirrorRun) published(ctx context.Context, isPartial bool) map[string]string {
	digests := map[string]string{}
	for files := range hooks.Of(m.job.content).Published(ctx, isPartial) {
		for _, f := range files {
			digests[f.Name] = f.SHA256
		}
		break
	}
	return digests
}

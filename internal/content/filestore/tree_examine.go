package filestore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// Readers returns how many files each end of a mirror reads concurrently. More would make a hard disk seek too much.
func Readers() int { return min(runtime.GOMAXPROCS(0), 4) }

// Trust says when the recorded digest of a file is used.
type Trust byte

// The levels of trust.
const (
	TrustNothing    Trust = iota
	TrustChangeTime       // while its size, inode and both times are the same, if it has a change time
	TrustTimes            // even if it has none
)

// An examination is one call of Tree.Examine.
type examination struct {
	*Tree
	ctx    context.Context
	source tree.Listing
	policy *tree.Policy
	trust  Trust

	local    []tree.Local
	unread   map[int]fs.FileInfo // by index in local
	received int                 // the files that have receipts
	state    hash.Hash           // see Tree.dirsState
	mounts   map[string]bool     // by name in the store
	forms    map[string]string   // the names of the source that are not ASCII, by normalization form C
}

// Examine lists the entries of the copy with the given names, their parents, and everything below them. It does not
// enter the directories that the policy ignores.
func (t *Tree) Examine(ctx context.Context, source tree.Listing, tops []string, policy *tree.Policy, trust Trust) ([]tree.Local, error) {
	t.limit = t.Store.Limit(t.Top)
	x := &examination{Tree: t, ctx: ctx, source: source, policy: policy, trust: trust, unread: map[int]fs.FileInfo{}, state: sha256.New()}
	x.local = make([]tree.Local, 0, len(source.Select(tops)))
	x.mounts = mountsIn(t.Store.cfg.Dir)
	isAdded := map[string]bool{}
	for _, top := range tops {
		for name := top; !isAdded[name]; name = tree.Parent(name) {
			isAdded[name] = true
			if info, err := t.Store.files.lstat(t.Name(name)); err == nil && !t.Store.IsMisspelled(t.Name(name)) {
				x.add(name, info, name == top, false)
			}
		}
	}
	x.readDigests()
	x.noteSpellings()
	slices.SortFunc(x.local, func(a, b tree.Local) int { return strings.Compare(a.Name, b.Name) })
	x.addGone(tops)
	if x.state != nil {
		t.dirsState = x.state.Sum(nil)
	}
	return x.local, cmp.Or(ctx.Err(), t.Store.Moved())
}

// noteSpellings spares the commits from listing the directories again to check their spelling.
func (x *examination) noteSpellings() {
	x.Store.names.Lock()
	defer x.Store.names.Unlock()
	clear(x.Store.caseExact)
	for _, dir := range x.dirs {
		x.Store.caseExact[strings.TrimSuffix(dir, "/")] = true
	}
}

// mountsIn returns the mount points below a directory.
func mountsIn(dir string) map[string]bool {
	dir = disk.ResolveExisting(dir) + "/"
	names := map[string]bool{}
	for point := range mounts.Present() {
		if name, isBelow := strings.CutPrefix(point, dir); isBelow {
			names[name] = true
		}
	}
	return names
}

// add adds an entry and, if isDeep is set, those below it. isOnMount means that it cannot reach asideDir.
func (x *examination) add(name string, info fs.FileInfo, isDeep, isOnMount bool) {
	full, access := x.Name(name), disk.AccessOf(info)
	l := tree.Local{Name: name, Kind: tree.Unknown, Mode: access.Mode & (fs.ModePerm | fs.ModeSticky), Group: access.Group}
	switch {
	case info.IsDir():
		x.describeDir(&l, info)
	case info.Mode().IsRegular() || info.Mode().Type() == fs.ModeSymlink:
		x.describeFile(&l, info)
	}
	l.IsPinned = x.mounts[full] || (isOnMount && x.policy.Exact && l.Owner != tree.Own) || (l.Owner == tree.User && x.isHostsLink(full, info))
	at := len(x.local)
	x.local = append(x.local, l)
	if !info.IsDir() || !isDeep || x.ctx.Err() != nil || x.policy.Ignores(name, true) {
		return
	}
	err := x.Store.files.list(full, func(entry fs.FileInfo) {
		if entry.Name() != ownDir {
			x.add(x.spelling(tree.Join(name, entry.Name())), entry, true, isOnMount || x.mounts[full])
		}
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		x.local[at].Kind = tree.Unknown
		x.local[at].IsPinned = true
	}
}

// isHostsLink reports whether an entry is a link from an adopted tree to the rest of this host, such as the interpreter
// of a virtualenv. The source's target may not exist here, so only --exact moves such a link of the user aside.
func (x *examination) isHostsLink(name string, info fs.FileInfo) bool {
	isAdopted := x.limit.IsAdopted || x.Adopt != nil
	if info.Mode().Type() != fs.ModeSymlink || !isAdopted || x.Policy.Exact || x.Policy.InTheWay != tree.SetAside {
		return false
	}
	target, _ := x.Store.files.root.Readlink(filepath.FromSlash(name)) // An empty one is not inside.
	_, isInside := treeentry.Resolve(treeentry.TopOf(name), name, filepath.ToSlash(target))
	return !isInside
}

// spelling returns the name of a listed entry in the normalization form of its sender.
func (x *examination) spelling(listed string) string {
	if fileguard.IsASCII(listed) {
		return listed
	}
	if x.forms == nil {
		x.forms = map[string]string{}
		for _, e := range x.source {
			if !fileguard.IsASCII(e.Name) {
				x.forms[norm.NFC.String(e.Name)] = e.Name
			}
		}
	}
	full := x.Name(listed)
	if other := x.forms[norm.NFC.String(listed)]; other != "" && other != listed && x.Store.files.finder.IsSameEntry(x.Name(other), full) {
		x.Store.claimFile(x.Name(other))           // It has no effect if another spelling is claimed.
		if !x.Store.index.formOf(full).isClaimed { // Only files make claims, so an empty directory may have none.
			return other
		}
	}
	name, _ := tree.Below(x.Top, x.Store.claimedName(full))
	return name
}

func (x *examination) describeDir(l *tree.Local, info fs.FileInfo) {
	full := x.Name(l.Name)
	l.Kind = tree.Dir
	switch owner := x.Store.ownerOf(full); {
	case owner == "" || (l.Name == "" && !x.IsSenders && x.Store.recordOf(full).Tree != ""): // The user may have replaced it.
	case owner == x.DirOwner:
		l.Owner = tree.Own
		x.setMark(l, x.Store.recordOf(full).Mirror)
	default:
		l.Owner = tree.Other
	}
	x.dirs = append(x.dirs, full+"/")
	if version := disk.VersionOf(info); !version.HasChangeTime() {
		x.state = nil
	} else if x.state != nil {
		fmt.Fprintln(x.state, full, version.ChangeTime, version.Inode)
	}
}

func (x *examination) describeFile(l *tree.Local, info fs.FileInfo) {
	full := x.Name(l.Name)
	l.Kind = tree.File
	l.Size = info.Size()
	l.ModTime = framing.FileTime(info.ModTime())
	l.Owner = x.Keeper.Owner(full)
	if l.Owner != tree.User {
		x.received++
	}
	if l.Owner != tree.Own {
		e := x.source.Get(l.Name)
		mayBeEqual := e != nil && e.Kind.HasContent() && e.Size == l.Size
		if (l.Owner == tree.User && !mayBeEqual) || !x.Keeper.MayCompare(full) {
			l.IsModified = l.Owner != tree.User
			return
		}
	}
	r := x.Store.index.get(full)
	isKnown := r != nil && r.exact && r.at == fileState{stamp: stampOf(info)} && x.Store.index.trackingOf(r) != disk.Postponed
	if !isKnown || x.trust == TrustNothing || (x.trust == TrustChangeTime && !r.at.stamp.hasChangeTime()) {
		x.unread[len(x.local)] = info
		return
	}
	if x.Store.index.isUnflushed(r) {
		x.unflushed = append(x.unflushed, full)
	}
	x.setDigest(l, r.entry.SHA256)
}

// setDigest completes a file. One that is unreadable has no digest, and counts as modified.
func (x *examination) setDigest(l *tree.Local, digest filemq.SHA256) {
	l.Digest = digest
	if l.Owner == tree.User {
		return
	}
	r := x.Receipts.Get(x.Name(l.Name))
	l.IsModified = digest.IsZero() || !r.Covers(digest)
	l.IsInherited = r.IsInherited
	l.WasLink = l.IsModified && treeentry.IsLink(r.Digest())
	x.setMark(l, r.Mirror)
	switch isSurplus := x.WasSeen != nil && x.source.Get(l.Name) == nil; {
	case isSurplus && x.WasSeen(l.Name):
		l.Mark = tree.Marked
	case isSurplus && x.Tag == "":
		l.Mark = tree.Unmarked
	}
}

// setMark interprets the Tree.Mark of an entry, which may be empty.
func (x *examination) setMark(l *tree.Local, mark string) {
	if len(mark) < tree.TagSize {
		return
	}
	if on := mark[len(mark)-tree.TagSize:]; on != x.Disks.Of(l.Name) {
		l.LostDisk = on
	}
	if strings.HasPrefix(mark, x.Tag) {
		l.Mark = tree.Marked
	} else if len(mark) == 2*tree.TagSize { // A longer one is from "zyre track" without --mirror.
		l.Mark = tree.Foreign
	}
}

func (x *examination) readDigests() {
	Each(x.ctx, slices.Sorted(maps.Keys(x.unread)), Readers(), func(i int) {
		x.setDigest(&x.local[i], x.readDigest(x.Name(x.local[i].Name), x.unread[i]))
	})
	for i := range x.unread {
		if full := x.Name(x.local[i].Name); !x.Store.IsFlushed(full) {
			x.unflushed = append(x.unflushed, full)
		}
	}
}

// readDigest reads a file, and corrects its record. It returns zero after an error.
func (x *examination) readDigest(name string, info fs.FileInfo) filemq.SHA256 {
	s, st := x.Store, stampOf(info)
	if !s.files.isFile(info.Mode()) {
		digest, _ := x.Receipts.ReadDigest(x.ctx, name) // It is a link, which this store does not record.
		return digest
	}
	old := s.index.get(name)
	r := &record{entry: filemq.Entry{Path: name, ModTime: st.modTime()}, at: fileState{stamp: st}, exact: st.isFinal(time.Now())}
	if s.rules.check(name) != nil || s.scanner.digest(x.ctx, r, nil) != nil {
		return filemq.SHA256{}
	}
	isRecorded := old != nil && old.at == r.at && old.exact && old.entry.SHA256 == r.entry.SHA256 && s.index.trackingOf(old) == r.tracking
	s.names.Lock()
	defer s.names.Unlock()
	if !isRecorded && s.index.get(name) == old && s.checkOpen() == nil {
		s.index.put(r)
	}
	return r.entry.SHA256
}

// addGone adds the sender's receipts whose files are missing.
func (x *examination) addGone(tops []string) {
	names := tops
	if slices.Contains(tops, "") {
		names = x.Receipts.Names(strings.TrimPrefix(x.Top+"/", "/"))
		if len(names) == x.received {
			return
		}
		for i, full := range names {
			names[i], _ = tree.Below(x.Top, full)
		}
	}
	found := x.local
	for _, name := range names {
		_, exists := slices.BinarySearchFunc(found, name, func(l tree.Local, name string) int { return strings.Compare(l.Name, name) })
		if full := x.Name(name); !exists && x.Keeper.Owner(full) == tree.Own && x.Receipts.Missing(full) {
			l := tree.Local{Name: name, Kind: tree.Gone, Owner: tree.Own}
			if r := x.Receipts.Get(full); x.Keeper.IsInstalled(x.ctx, r) {
				l.Digest = r.Digest()
			}
			x.local = append(x.local, l)
		}
	}
	if len(x.local) > len(found) {
		slices.SortFunc(x.local, func(a, b tree.Local) int { return strings.Compare(a.Name, b.Name) })
	}
}

package transfer

import (
	"cmp"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// A MirrorSource reads the facts that package mirror needs from a directory. It is safe for concurrent use.
type MirrorSource struct {
	Dir     string
	Exclude Exclusions
	Skips   func(dir string) bool // reports whether the command leaves out a subdirectory; may be nil
	Mounts  *mounts.Watch         // must have been opened before the files were listed
}

// CheckMirrorSource returns an error that matches fs.ErrNotExist if dir is missing, or looks like an unused mount point.
func CheckMirrorSource(dir string) error {
	entries, err := os.ReadDir(dir)
	isContent := func(e fs.DirEntry) bool { return e.Name() != "lost+found" && !treeentry.IsState(e.Name()) }
	if err != nil || slices.ContainsFunc(entries, isContent) {
		return err
	}
	return errtext.New(console.Escape(dir)+" is empty, so --mirror deletes nothing: mount its disk, or remove the copy yourself", fs.ErrNotExist)
}

// Disks returns mirror.Source.Disks.
func (s *MirrorSource) Disks() mirror.Disks {
	s.Mounts.Update()
	return s.disks(true)
}

func (s *MirrorSource) disks(withLost bool) mirror.Disks {
	top := disk.ResolveExisting(s.Dir) + "/"
	disks := mirror.Disks{}
	own := "/"
	for point, isMounted := range s.Mounts.Points() {
		switch {
		case !isMounted && !withLost:
		case strings.HasPrefix(point, top):
			disks[point[len(top):]] = mirror.Tag(point)
		case strings.HasPrefix(top, point+"/") && len(point) > len(own):
			own = point
		}
	}
	disks["."] = mirror.Tag(own)
	return disks
}

// Plan compares copies with the directory as it is now. digest is mirror.Source.Digest. After an error, the
// plan is empty.
func (s *MirrorSource) Plan(digest func(name string) string, copies iter.Seq[mirror.Copy]) (mirror.Plan, error) {
	dirs := survey{s, map[string]map[string]bool{}}
	src := &mirror.Source{Digest: digest, Other: dirs.kindOf, Excludes: s.Exclude.Match, Disks: s.Disks()}
	src.Mounted = s.disks(false)
	if err := CheckMirrorSource(s.Dir); err != nil {
		return mirror.Plan{}, err
	}
	plan := mirror.NewPlan(src, copies)
	if s.Mounts.Update(); !maps.Equal(src.Mounted, s.disks(false)) {
		return mirror.Plan{}, fmt.Errorf("nothing was deleted, because a disk in %s has just been mounted or unmounted", console.Escape(s.Dir))
	}
	if err := cmp.Or(CheckMirrorSource(s.Dir), s.checkOwnDisk(plan.Unmounted)); err != nil {
		return mirror.Plan{}, err
	}
	return plan, nil
}

// checkOwnDisk returns an error if one of these copies came from a disk that has contained the whole source.
func (s *MirrorSource) checkOwnDisk(unmounted []mirror.Copy) error {
	isMounted := s.Mounts.Points()
	for dir := disk.ResolveExisting(s.Dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		tag := mirror.Tag(dir)
		if i := slices.IndexFunc(unmounted, func(c mirror.Copy) bool { return c.Disk == tag }); i >= 0 && !isMounted[dir] {
			return fmt.Errorf("nothing was deleted, because %s is no longer mounted: mount it, or remove the copies of its files, such as %s",
				console.Escape(dir), console.Escape(unmounted[i].Name))
		}
	}
	return nil
}

// A survey reads each directory of a source at most once.
type survey struct {
	*MirrorSource
	listed map[string]map[string]bool // whether each entry is a directory; nil for a directory that is unreadable or skipped
}

// kindOf implements mirror.Source.Other. It reads directories, because a lookup may ignore the case of a name.
func (s survey) kindOf(name string) mirror.Kind {
	siblings := s.list(path.Dir(name))
	switch isDir, exists := siblings[path.Base(name)]; {
	case siblings != nil && !exists:
		return mirror.Absent
	case isDir && s.list(name) != nil:
		return mirror.Dir
	}
	return mirror.Unknown
}

func (s survey) list(name string) map[string]bool {
	if isDir, isKnown := s.listed[name]; isKnown {
		return isDir
	}
	s.listed[name] = nil
	dir := filepath.Join(s.Dir, filepath.FromSlash(name))
	if s.Exclude.Match(name, true) || (s.Skips != nil && s.Skips(dir)) {
		return nil
	}
	entries, err := os.ReadDir(dir + string(filepath.Separator) + ".") // That also needs the permission to enter it.
	if err == nil {
		s.listed[name] = make(map[string]bool, len(entries))
		for _, e := range entries {
			s.listed[name][e.Name()] = e.IsDir()
		}
	}
	return s.listed[name]
}

// DescribeKept returns a warning for each kind of copy that stays although the source lacks it. prefix is put
// before their names. log, which may be nil, gets all of them.
func DescribeKept(plan *mirror.Plan, result mirror.Result, prefix string, log *slog.Logger) (warnings []string) {
	add := func(names []string, more int, why string) {
		if len(names)+more == 0 {
			return
		}
		text := "keeping " + console.Count(len(names)+more, "leftover file") + " that the source lacks"
		if len(names) > 0 {
			text += " (" + verdict.AndMore(console.Escape(prefix+slices.Min(names)), len(names)+more-1) + ")"
		}
		if len(names) > 1 {
			why += "; --log-level info lists them"
		}
		warnings = append(warnings, text+": "+why)
		for i := 0; log != nil && i < len(names); i++ {
			log.Info("leftover", "file", prefix+names[i])
		}
	}
	add(plan.Leftovers, result.Kept, "--mirror deletes only the unmodified copies that it has seen in the source")
	var unmounted []string
	for _, c := range plan.Unmounted {
		unmounted = append(unmounted, c.Name)
	}
	add(unmounted, 0, "the original disk is no longer mounted there")
	return warnings
}

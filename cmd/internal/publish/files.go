package publish

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxPublished limits the number of files in a job.
const maxPublished = 100_000

// publishedFile is a file, and the name under which receivers store it.
type publishedFile struct {
	path   string
	name   string
	size   int64       // when the command started
	target string      // set for a symbolic link that is to be sent as a link
	info   fs.FileInfo // set if inDir is
	from   *argument
	// inDir means that the file was found in a directory, not passed as an argument. Such a file is
	// skipped if it cannot be published.
	inDir bool
}

// collectFiles checks the arguments and lists the files, before anything is announced to peers.
func (p *Job) collectFiles(args []string) error {
	name := p.As
	if name != "" && len(args) > 1 {
		return console.Usagef("--as %q names one file or directory, but %d were given", name, len(args))
	}
	if strings.HasPrefix(name, "/") {
		return console.Usagef("publish as %q: the name is relative to each receiver's inbox, and must not begin with a slash", name)
	}
	if err := p.Exclude.CheckSyntax(args...); err != nil {
		return err
	}
	if err := p.chooseLabel(args[0], name); err != nil {
		return err
	}
	within := &boundary{Options: new(p.Options), arguments: map[string]*argument{}}
	var named []*argument
	for _, arg := range args { // All come first, because a link may lead from one to another.
		if p.excludesArgument(console.ExpandHome(arg), len(args)) {
			p.left.add(excluded, arg, nil)
			continue
		}
		source := console.ExpandHome(arg)
		info, err := os.Stat(source)
		if err := fileguard.CheckPath(source); errors.Is(err, fileguard.ErrReceivedLink) { // A shell wildcard may have matched it.
			p.left.addError(arg, err)
			continue
		}
		if errors.Is(err, fs.ErrNotExist) && arg != "" {
			return errtext.New(console.Escape(arg)+": there is no such file or directory; to publish a file under another name, use --as NAME", err)
		}
		named = append(named, within.add(source, info))
	}
	for _, arg := range named {
		if err := p.add(arg, name); err != nil {
			return err
		}
	}
	if len(p.trees) > 0 {
		return nil
	}
	if len(p.files) == 0 && len(p.left.paths[secretArgument]) == 0 {
		return errors.Join(errors.New("there are no files to publish"), p.left.failure())
	}
	if len(p.files) == 0 {
		return secrets.ErrWithheld
	}
	if p.Archive {
		p.warnOfDifferences()
	}
	if p.ignoreFile != "" {
		fmt.Fprintf(p.Stderr, "zyre: the rules in %s are not applied: publish also sends files that git ignores\n", console.Escape(p.ignoreFile))
	}
	paths := make(map[string]string, len(p.files))
	for _, f := range p.files {
		if other, taken := paths[f.name]; taken {
			return console.Usagef("%s and %s would both be named %q on the receivers: publish one of them with --as", other, f.path, f.name)
		}
		paths[f.name] = f.path
	}
	return nil
}

// excludesArgument reports whether --exclude matches one of count arguments, as in "publish * --exclude build". For a
// single directory, the patterns are about its contents.
func (p *Job) excludesArgument(source string, count int) bool {
	info, err := os.Stat(source)
	if err != nil {
		info, err = os.Lstat(source)
	}
	return err == nil && (count > 1 || !info.IsDir()) && p.Exclude.MatchPath(source, info.IsDir(), ".")
}

// add adds a file, or the files in a directory, under name or its own name.
func (p *Job) add(arg *argument, name string) error {
	source := arg.path
	if p.Secrets.IsSecret(source) { // A shell wildcard may have matched it unintentionally.
		p.left.add(secretArgument, source, nil)
		return nil
	}
	if name == "" {
		whole, err := filepath.Abs(source) // "." has a name too
		if err != nil {
			return err
		}
		name = filepath.Base(whole)
	}
	info, err := os.Stat(source)
	if err == nil {
		p.sources.add(source, info)
	}
	if p.Mirror && err == nil && !info.IsDir() {
		return console.Usagef("--mirror needs directories, but %s is a file: publish it separately", console.Escape(source))
	}
	if source == "" || err != nil || !info.IsDir() {
		size, err := transfer.Publishable(source)
		p.files = append(p.files, publishedFile{path: source, name: name, size: size, from: arg})
		return err
	}
	name = path.Clean(name)
	if engine.CheckName(name) != nil || strings.Contains("/"+name, "/.") {
		return console.Usagef("publish as %q: receivers do not accept this directory name: choose another with --as", name)
	}
	if err := p.Exclude.Check(source); err != nil {
		return err
	}
	if p.Archive {
		p.links.trees = append(p.links.trees, name)
	}
	if p.Mirror {
		return p.addTree(arg, name)
	}
	entries, err := os.ReadDir(source)
	if err != nil {
		return err
	}
	before := len(p.files)
	err = p.addDir(treeEntry{at: source, name: name, from: arg}, info, entries)
	if err == nil && len(p.files) == before && !p.Archive {
		err = errors.Join(fmt.Errorf("%s has no files to publish", source), p.left.failure())
	}
	return err
}

var errAllSkipped = errors.New("nothing to publish: every file was skipped")

// publish adds the files to c, and reports the omitted ones to w. log may be nil.
func (p *Job) publish(c *content.Content, w io.Writer, log *slog.Logger) error {
	defer p.left.report(w, log)
	hooks.Of(c).PublishDirs(p.Groups, p.dirs.published)
	kept := make([]publishedFile, 0, len(p.files))
	for _, f := range p.files {
		err := p.publishFile(c, f)
		isFileError := errors.Is(err, engine.ErrName) || errors.As(err, new(*fs.PathError)) || errors.Is(err, access.ErrDenied)
		switch {
		case err == nil:
			kept = append(kept, f)
			p.size += f.size
		case isFileError && f.target != "" && !p.links.allows(f.name, f.target):
			p.left.add(denied, f.path, errLinkDenied)
		case f.inDir && isFileError:
			if dir := p.sources.missing(p.absolute(f.path)); dir != "" {
				return removed(dir)
			}
			p.left.addError(f.path, err)
		case errors.Is(err, engine.ErrName):
			return console.Usagef("publish as %q: %w", f.name, err)
		default:
			return err
		}
	}
	p.files = kept
	if len(kept) == 0 {
		return errors.Join(errAllSkipped, p.left.refusal())
	}
	return nil
}

// publishFile publishes a file to all groups.
func (p *Job) publishFile(c *content.Content, f publishedFile) error {
	p.admitted.files.Store(f.name, f)
	for _, group := range p.Groups {
		if err := c.PublishTo(group, p.absolute(f.path), f.name); err != nil {
			return err
		}
	}
	return nil
}

// absolute is like filepath.Abs, but looks up the working directory only once. It leaves the other forms of
// a path on Windows, and any error, to the caller's next use of the path.
func (p *Job) absolute(path string) string {
	if p.workDir == "" {
		p.workDir, _ = os.Getwd()
	}
	if filepath.IsAbs(path) || runtime.GOOS == "windows" {
		return path
	}
	return filepath.Join(p.workDir, path)
}

// explain adds a note to a run's error if the roster no longer allows one of the files.
func (p *Job) explain(node *zyre.Node, err error) error {
	if err == nil || errors.Is(err, access.ErrDenied) {
		return err
	}
	for _, f := range p.files {
		if refusal := hooks.Guard(node).OwnRefusal(access.Publish, f.name); refusal != nil {
			return errors.Join(err, refusal)
		}
	}
	return err
}

// refusalOfAll returns the denial if the roster no longer allows any of the files.
func (p *Job) refusalOfAll(node *zyre.Node) (refusal error) {
	for _, f := range p.files {
		refusal = hooks.Guard(node).OwnRefusal(access.Publish, f.name)
		if refusal == nil {
			break
		}
	}
	return refusal
}

// checkRules is like refusalOfAll. With --stay, it only checks once the roster is up to date,
// because later rules may change again.
func (p *Job) checkRules(node *zyre.Node, s *publicationState) error {
	guard := hooks.Guard(node)
	isStaying := p.Stay && s.settled
	if guard == nil || isStaying {
		return nil
	}
	select {
	case <-guard.Settled():
		s.settled = true
		return p.refusalOfAll(node)
	default:
		return nil
	}
}

// count returns how many files are published: each file counts once for each group.
func (p *Job) count() int { return len(p.files) * len(p.Groups) }

// title returns the file's name, or the number of files if there are several.
func (p *Job) title() string {
	if p.Mirror {
		return console.Count(int(p.mirrored.Load()), "file")
	}
	if len(p.files) == 1 {
		return p.files[0].name
	}
	return fmt.Sprintf("%d files", len(p.files))
}

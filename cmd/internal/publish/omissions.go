package publish

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// A reason explains why a directory entry is not published.
type reason int

// The reasons before specialFile do not apply with --archive. Those from badName on make the command fail,
// after it has sent the rest.
const (
	hiddenName reason = iota
	backupName
	dirLink
	brokenLink
	specialFile
	emptyDir
	excluded
	leftOutTarget
	ownState
	vanished
	secretInDir
	badName
	secretArgument
	outsideLink
	receivedLink
	unreadable
	denied
	reasonCount
)

var reasonTexts = [reasonCount]string{
	hiddenName:     "hidden",
	backupName:     "backup or temporary file",
	dirLink:        "link to a directory",
	brokenLink:     "broken link",
	specialFile:    "device, pipe or socket",
	emptyDir:       "empty directory: only receive --preserve creates it",
	excluded:       "matches --exclude",
	ownState:       "state of an inbox or a mirror",
	leftOutTarget:  "link to a file that is left out: to send that, pass the link as an argument",
	outsideLink:    "link that leads outside the directory",
	receivedLink:   "it leads through a received link, and out of that link's directory",
	vanished:       "removed while it was being published",
	secretInDir:    secrets.Kinds + " are secret",
	secretArgument: secrets.Kinds + " are secret, even as arguments",
	badName:        "unsupported file name",
	unreadable:     "unreadable",
	denied:         "not allowed by the roster",
}

// maxNamed is how many paths of each reason are printed. The log has all of them.
const maxNamed = 10

// An omission is a file or directory that is not published.
type omission struct {
	path string // ends in a separator for a directory
	err  error  // nil if the reason needs no further detail
}

// omissions lists, by reason, the entries of the published directories that are not published.
type omissions struct {
	paths [reasonCount][]omission
}

//go:noinline // saves space
func (l *omissions) add(why reason, path string, err error) {
	l.paths[why] = append(l.paths[why], omission{path, err})
}

// addError adds a path that has failed with err.
func (l *omissions) addError(path string, err error) {
	switch {
	case errors.Is(err, errOutside):
		l.add(outsideLink, path, nil)
	case errors.Is(err, fileguard.ErrReceivedLink):
		l.add(receivedLink, path, nil)
	case errors.Is(err, errLeftOut):
		l.add(leftOutTarget, path, nil)
	case errors.Is(err, errSecret):
		l.add(secretInDir, path, nil)
	case errors.Is(err, engine.ErrName):
		l.add(badName, path, err)
	case errors.Is(err, access.ErrDenied):
		l.add(denied, path, err)
	case errors.Is(err, fs.ErrNotExist):
		l.add(vanished, path, nil)
	default:
		if cause, ok := errors.AsType[*fs.PathError](err); ok {
			err = cause.Err // the path is printed anyway
		}
		l.add(unreadable, path, err)
	}
}

func (l *omissions) count() (sum int) {
	for _, all := range l.paths {
		sum += len(all)
	}
	return sum
}

// report prints the number and the first paths for each reason. log may be nil.
func (l *omissions) report(w io.Writer, log *slog.Logger) {
	for why, all := range l.paths {
		if len(all) == 0 {
			continue
		}
		var text strings.Builder
		fmt.Fprintf(&text, "%d left out (%s):\n", len(all), reasonTexts[why])
		for _, o := range all[:min(len(all), maxNamed)] {
			fmt.Fprintf(&text, "  %s\n", console.Escape(o.String()))
		}
		if len(all) > maxNamed {
			fmt.Fprintf(&text, "  and %d more; --log-level info lists them\n", len(all)-maxNamed)
		}
		_, _ = io.WriteString(w, text.String()) // there is no other place to report to
		for i := maxNamed; log != nil && i < len(all); i++ {
			log.Info("left out", "file", all[i].String(), "reason", reasonTexts[why])
		}
	}
	if slices.ContainsFunc(l.paths[:specialFile], func(all []omission) bool { return len(all) > 0 }) {
		_, _ = fmt.Fprintln(w, "To send hidden files, backups and links, pass --archive to both publish and receive.")
	}
}

func (o omission) String() string {
	if o.err == nil {
		return o.path
	}
	return o.path + ": " + console.WithoutPackages(o.err.Error())
}

// failure returns an error if something was omitted that the user expects to be sent.
func (l *omissions) failure() error {
	var err error
	if n := len(l.paths[badName]) + len(l.paths[unreadable]); n > 0 {
		err = fmt.Errorf("not everything was sent (%d skipped): rename the files with unsupported names, and fix the permissions of unreadable files", n)
	}
	if n := len(l.paths[outsideLink]); n > 0 {
		err = errors.Join(err, fmt.Errorf("could not send %s: leave such links out with --exclude, pass --archive to send them as links, "+
			"or pass --follow-links to send the files to which they lead", console.Count(n, "link")))
	}
	if len(l.paths[receivedLink]) > 0 {
		err = errors.Join(err, fileguard.ErrReceivedLink)
	}
	if len(l.paths[secretArgument]) > 0 {
		err = errors.Join(err, secrets.ErrWithheld)
	}
	return errors.Join(err, l.refusal())
}

// refusal returns an error if the roster's rules denied any files.
func (l *omissions) refusal() error {
	if len(l.paths[denied]) == 0 {
		return nil
	}
	return fmt.Errorf("%d of the files could not be published: %w", len(l.paths[denied]), l.paths[denied][0].err)
}

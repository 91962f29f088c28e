package lifecycle

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	codeFailure = 1
	// codeBrokenPipe is the exit code with which a shell reports a program killed by SIGPIPE.
	codeBrokenPipe = 141
)

// Finish ends a command that has returned. It prints message, which is the command's error or empty,
// reports lost output, and waits for queued diagnostics. It returns code, unless that is 0 although results
// were lost. If the reader of the results has exited, as head does, it omits message and returns 141.
func (s *Streams) Finish(code int, message string) int {
	defer s.stop(nil)
	if code != 0 && s.stdout.isExpendable() {
		s.stop(nil) // A service manager must be able to restart a daemon that has failed.
	}
	lost, err := s.stdout.finish()
	switch {
	case err == nil:
	case IsReaderGone(err):
		code = codeBrokenPipe
		message = ""
	default:
		code = cmp.Or(code, codeFailure)
		// The failure has also canceled the command's context.
		message = withoutLines(message, err.Error(), console.Message(context.Canceled)) + "zyre: " + err.Error()
		if lost > 0 {
			message += "; " + console.Count(lost, "line") + " not written"
		}
		message += "\n"
	}
	_, _ = io.WriteString(s.stderr, message) // The next call returns the error.
	if _, err := s.stderr.finish(); err != nil {
		return cmp.Or(code, codeFailure)
	}
	return code
}

// withoutLines removes the lines of a message that only say one of texts. What remains starts with the
// program's name, even if the first line is removed.
func withoutLines(message string, texts ...string) string {
	var rest strings.Builder
	for line := range strings.Lines(message) {
		if text := strings.TrimSuffix(line, "\n"); !slices.Contains(texts, strings.TrimPrefix(text, "zyre: ")) {
			rest.WriteString(line)
		}
	}
	if first, _, _ := strings.Cut(rest.String(), "\n"); !strings.HasPrefix(message, first) {
		return "zyre: " + rest.String()
	}
	return rest.String()
}

// finish waits for the queue. It returns how many lines of results were lost, and why.
func (o *output) finish() (lost int, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.streams
	o.await(s.stopping.Done())
	if errors.Is(o.err, errStalled) && o == s.stdout && s.areSameFile() {
		s.stderr.mu.Lock()
		s.stderr.fail(errStalled) // Waiting for the same reader again would double the timeout.
		s.stderr.mu.Unlock()
	}
	hasAbandonedEvents := o.awaitsReader && o.err != nil
	if !o.isDiagnostics || hasAbandonedEvents {
		return o.lost, o.err
	}
	if o == s.stdout {
		o.reportDropped()
		s.stop(nil) // A blocked log must not keep a service manager from restarting the daemon.
	}
	return 0, nil
}

// areSameFile reports whether both streams have one destination, as after 2>&1.
func (s *Streams) areSameFile() bool {
	return s.stdout.info != nil && s.stderr.info != nil && os.SameFile(s.stdout.info, s.stderr.info)
}

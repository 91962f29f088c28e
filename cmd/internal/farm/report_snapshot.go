package farm

import (
	"fmt"
	"log/slog"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

const (
	// maxWarnings limits the warnings about skipped or changing files.
	maxWarnings = 20
	// maxPaths limits the paths in a notice about files that are not sent.
	maxPaths = 10
)

// Snapshot reports how the workers' copies differ from the user's directory, which can explain why a
// job passes only locally. log receives what is too much to print, and may be nil.
func (r *runReport) Snapshot(s *tree.Snapshot, log *slog.Logger) {
	if len(s.Ignored) > 0 {
		r.Notice(fmt.Sprintf(".git and ignored files are left out unless you --include them: %s", strings.Join(abridge(s.Ignored, maxPaths, log), ", ")))
	}
	if len(s.Withheld) > 0 {
		r.Notice(secrets.Kinds + " are left out: " + strings.Join(abridge(s.Withheld, maxPaths, log), ", "))
	}
	for _, warning := range abridge(s.Warnings, maxWarnings, log) {
		r.Notice(warning)
	}
}

// abridge returns the first items and a count of the rest, which it logs.
func abridge(items []string, limit int, log *slog.Logger) []string {
	if len(items) <= limit {
		return items
	}
	for i := limit; log != nil && i < len(items); i++ {
		log.Info("left out", "file", items[i])
	}
	return append(items[:limit:limit], fmt.Sprintf("and %d more, which --log-level info lists", len(items)-limit))
}

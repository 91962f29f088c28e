package transfer

import (
	"context"
	"log/slog"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// DeclareMirrorOutput declares the standard output of a daemon that copies files. Scripts act on its JSON
// events, while its text is only a log.
func DeclareMirrorOutput(ctx context.Context, asJSON bool) {
	if asJSON {
		lifecycle.PrintsEvents(ctx)
	} else {
		lifecycle.PrintsDiagnostics(ctx)
	}
}

// ReportSkipped returns a filestore.Config.OnSkipped that logs how many entries of dir are left out. It logs
// again when that number has more than doubled. advice applies to hidden names and links.
func ReportSkipped(log *slog.Logger, dir, advice string) func(filestore.Skipped) {
	reported := 0
	return func(n filestore.Skipped) {
		sum := n.Hidden + n.Links + n.Special
		if sum <= 2*reported || log == nil {
			return
		}
		reported = sum
		var kinds []string
		add := func(count int, noun string) {
			if count > 0 {
				kinds = append(kinds, console.Count(count, noun))
			}
		}
		add(n.Hidden, "hidden name")
		add(n.Links, "symbolic link")
		add(n.Special, "special file")
		text := "skipped " + strings.Join(kinds, ", ")
		if sum > n.Special {
			text += ": " + advice
		}
		log.Warn(text, "folder", dir)
	}
}

package files

import (
	"log/slog"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// reportSkipped returns a hooks.StoreConfig.OnSkipped that logs how many entries of dir are left out. It logs
// again when that number has more than doubled. advice applies to hidden names and links.
func reportSkipped(log *slog.Logger, dir, advice string) func(hooks.Skipped) {
	reported := 0
	return func(n hooks.Skipped) {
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

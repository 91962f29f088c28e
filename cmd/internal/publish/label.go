package publish

import (
	"path/filepath"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

// chooseLabel checks --label, or sets its default. source is the first argument, and name is what
// receivers call it, or "" if it keeps its name.
func (p *Job) chooseLabel(source, name string) error {
	if p.Label != engine.CleanLabel(p.Label) {
		return console.Usagef("--label %.120q: must be one line of printable text, of at most %d bytes", p.Label, engine.MaxLabel)
	}
	if p.HasLabel || name == "" {
		return nil
	}
	whole, err := filepath.Abs(source) // "." has a name too
	p.Label = engine.CleanLabel(filepath.Base(whole))
	return err
}

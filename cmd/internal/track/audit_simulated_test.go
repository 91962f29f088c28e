package track

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An auditScene is a running Mirror of the files a to e that can be made to lose changes.
type auditScene struct {
	Mirror
	output hosttest.Buffer
	toLose atomic.Int32 // how many of the next changes
}

func playAudit(t *testing.T, play func(*testing.T, *auditScene)) {
	s := &auditScene{Source: t.TempDir(), Dest: t.TempDir()}
	for name := range strings.FieldsSeq("a b c d e") {
		s.write(t, name, name)
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("host", func(ctx context.Context, _ string) error {
			ctx = transfer.WithLoss(ctx, func() bool { return s.toLose.Add(-1) >= 0 })
			out := transfer.NewPrinter(console.NewPrinter(&s.output, false), &s.output)
			return s.Run(ctx, out, slog.New(slog.NewTextHandler(&s.output, nil)))
		})
		time.Sleep(time.Minute)
		play(t, s)
	})
}

func (s *auditScene) write(t *testing.T, name, text string) {
	hosttest.WriteFile(t, filepath.Join(s.Source, name), text)
	hosttest.Chmod(t, filepath.Join(s.Source, name), 0o644)
}

func (s *auditScene) copies(names string) (all string) {
	for name := range strings.FieldsSeq(names) {
		text, _ := os.ReadFile(filepath.Join(s.Dest, name))
		all += string(text) + ","
	}
	return all
}

func (s *auditScene) modes(names string) (all string) {
	for name := range strings.FieldsSeq(names) {
		all += hosttest.Mode(filepath.Join(s.Dest, name))
	}
	return all
}

func TestTrackRepairsWhatItHasMissed(t *testing.T) {
	playAudit(t, func(t *testing.T, s *auditScene) {
		s.toLose.Store(3)
		s.write(t, "a", "edited")
		s.write(t, "new", "created")
		check.NoError(t, os.Remove(filepath.Join(s.Source, "b")))
		time.Sleep(4 * time.Second)
		check.Equal(t, "the copies at first", s.copies("a b new"), "a,b,,")
		time.Sleep(time.Minute)
		check.Equal(t, "the copies", s.copies("a b new"), "edited,,created,")
		check.Equal(t, "the warning in "+s.output.String(), strings.Contains(s.output.String(), "has repaired a, b, new,"), true)
	})
}

func TestTrackRepairsOnlyAModeThatItHasMissed(t *testing.T) {
	if !disk.HasModes {
		t.Skip("this system has no modes")
	}
	playAudit(t, func(t *testing.T, s *auditScene) {
		s.toLose.Store(2) // A change of the mode alone cannot be lost, so it comes with an edit that is undone.
		s.write(t, "a", "edited")
		time.Sleep(4 * time.Second)
		s.write(t, "a", "a")
		hosttest.Chmod(t, filepath.Join(s.Source, "a"), 0o600)
		time.Sleep(time.Minute)
		check.Equal(t, "the warning in "+s.output.String(), strings.Contains(s.output.String(), "has repaired a,"), true)

		hosttest.Chmod(t, filepath.Join(s.Source, "b"), 0o604)
		s.write(t, "c", "edited")
		for s.modes("b") != "-rw----r--" || s.copies("c") != "edited," {
			time.Sleep(100 * time.Millisecond)
		}
		for name := range strings.FieldsSeq("b c d") { // before the next audit
			hosttest.Chmod(t, filepath.Join(s.Dest, name), 0o640)
		}
		time.Sleep(5 * time.Minute)
		check.Equal(t, "the modes", s.modes("a b c d"), "-rw-------"+strings.Repeat("-rw-r-----", 3))
	})
}

func TestTrackDoesNotRepairWhatTheUserHasChanged(t *testing.T) {
	playAudit(t, func(t *testing.T, s *auditScene) {
		hosttest.WriteFile(t, filepath.Join(s.Dest, "a"), "the user's")
		hosttest.WriteFile(t, filepath.Join(s.Dest, "same"), "identical")
		check.NoError(t, os.Remove(filepath.Join(s.Dest, "b")))
		s.write(t, "same", "identical")
		time.Sleep(4 * time.Second)
		check.NoError(t, os.Remove(filepath.Join(s.Dest, "same")))
		time.Sleep(5 * time.Minute)
		check.Equal(t, "the copies", s.copies("a b same"), "the user's,,,")

		hosttest.WriteFile(t, filepath.Join(s.Dest, "blocked"), "the user's")
		s.write(t, "blocked/f", "cannot be copied")
		time.Sleep(5 * time.Minute)
		check.Equal(t, "a repair in "+s.output.String(), strings.Contains(s.output.String(), transfer.Repairing), false)
	})
}

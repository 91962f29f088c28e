package track

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A standingScene is a running Mirror of the files a to e.
type standingScene struct {
	Mirror
	output hosttest.Buffer
}

func playStanding(t *testing.T, m Mirror, play func(*testing.T, *standingScene)) {
	s := &standingScene{Mirror: m}
	s.Source = t.TempDir()
	s.Dest = t.TempDir()
	for name := range strings.FieldsSeq("a b c d e") {
		s.write(t, name, name)
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("host", func(ctx context.Context, _ string) error {
			out := transfer.NewPrinter(console.NewPrinter(&s.output, false), &s.output)
			return s.Run(ctx, out, slog.New(slog.NewTextHandler(&s.output, nil)))
		})
		time.Sleep(time.Minute)
		play(t, s)
	})
}

func (s *standingScene) write(t *testing.T, name, text string) {
	hosttest.WriteFile(t, filepath.Join(s.Source, name), text)
	hosttest.Chmod(t, filepath.Join(s.Source, name), 0o644)
}

func (s *standingScene) copies(names string) (all string) {
	for name := range strings.FieldsSeq(names) {
		text, _ := os.ReadFile(filepath.Join(s.Dest, name))
		all += string(text) + ","
	}
	return all
}

func (s *standingScene) modes(names string) (all string) {
	for name := range strings.FieldsSeq(names) {
		all += hosttest.Mode(filepath.Join(s.Dest, name))
	}
	return all
}

// A simulated source has no notifications, so only its periodic scans find these changes.
func TestTrackFindsChangesWithoutNotifications(t *testing.T) {
	for _, m := range []Mirror{{}, {ReadOnly: true}, {Archive: true, Prune: true}} {
		playStanding(t, m, func(t *testing.T, s *standingScene) {
			s.write(t, "a", "edited")
			s.write(t, "new", "created")
			check.NoError(t, os.Remove(filepath.Join(s.Source, "b")))
			time.Sleep(5 * time.Second)
			check.Equal(t, "the copies", s.copies("a b c new"), "edited,,c,created,")
		})
	}
}

func TestTrackLeavesTheModesOfTheUserAlone(t *testing.T) {
	if !disk.HasModes {
		t.Skip("this system has no modes")
	}
	playStanding(t, Mirror{}, func(t *testing.T, s *standingScene) {
		hosttest.Chmod(t, filepath.Join(s.Source, "a"), 0o600)
		hosttest.Chmod(t, filepath.Join(s.Source, "b"), 0o604)
		s.write(t, "c", "edited")
		time.Sleep(5 * time.Second)
		check.Equal(t, "the modes at first", s.modes("b c"), "-rw----r---rw-r--r--")
		for name := range strings.FieldsSeq("b c d") {
			hosttest.Chmod(t, filepath.Join(s.Dest, name), 0o640)
		}
		time.Sleep(5 * time.Minute)
		check.Equal(t, "the modes", s.modes("a b c d"), "-rw-------"+strings.Repeat("-rw-r-----", 3))
	})
}

func TestTrackOnlyReportsWhatTheUserHasChanged(t *testing.T) {
	playStanding(t, Mirror{}, func(t *testing.T, s *standingScene) {
		hosttest.WriteFile(t, filepath.Join(s.Dest, "a"), "the user's")
		hosttest.WriteFile(t, filepath.Join(s.Dest, "same"), "identical")
		check.NoError(t, os.Remove(filepath.Join(s.Dest, "b")))
		s.write(t, "same", "identical")
		time.Sleep(4 * time.Second)
		check.NoError(t, os.Remove(filepath.Join(s.Dest, "same")))
		time.Sleep(9 * time.Minute)
		check.Equal(t, "the copies", s.copies("a b same"), "the user's,,,")
		check.Equal(t, "the reports in "+s.output.String(), strings.Count(s.output.String(), "was changed in the copy"), 1)

		s.write(t, "b", "edited")
		time.Sleep(5 * time.Second)
		check.Equal(t, "the copy after a change of its source", s.copies("b"), "edited,")
	})
}

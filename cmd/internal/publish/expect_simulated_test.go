//go:build unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The receiver has the content already, so its answer is faster than its subscription. It then loses power.
func TestAConfirmationCoversModesAndTimes(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o022)) // so that the first copy is not private
	modified := time.Unix(900_000_000, 0)
	for name, c := range map[string]struct{ receive, publish string }{
		"a private file":  {},
		"--preserve":      {receive: "--preserve"},
		"a group":         {"--preserve --group lab", "--group lab"},
		"--archive":       {"--archive", "--archive"},
		"a batch":         {"--preserve", "--batch 1"},
		"with hard links": {receive: "--preserve"},
	} {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				publish := "publish SRC --expect nas --wait 20s --name p " + c.publish
				source := filepath.Join(s.source, "f")
				s.write("f", randomText(1, 50_000))
				hosttest.Chmod(t, source, 0o644)
				nas := s.start("nas", "receive DIR "+c.receive)
				s.start("p", publish).wantExit(t, 0)
				copied := func() string {
					if name == "a group" {
						return filepath.Join(*nas.dir.Load(), "@lab", "run", "f")
					}
					return nas.path("f")
				}
				backup := filepath.Join(t.TempDir(), "backup")
				if name == "with hard links" {
					check.NoError(t, os.Link(copied(), backup))
				}
				hosttest.Chmod(t, source, 0o600)
				check.NoError(t, os.Chtimes(source, modified, modified))
				p := s.start("p2", publish)
				s.lan.SetLink(p.Host, nas.Host, zyretest.Link{Rate: 10_000})
				for deadline := time.Now().Add(time.Minute); !strings.Contains(p.output.String(), "CONFIRMED") && time.Now().Before(deadline); {
					time.Sleep(10 * time.Millisecond)
				}
				check.Equal(t, "the mode", hosttest.Mode(copied()), "-rw-------")
				check.Equal(t, "the time is the source's", check.Must(os.Stat(copied())).ModTime().Equal(modified), name == "--archive")
				if name == "with hard links" {
					check.Equal(t, "the mode of the other link", hosttest.Mode(backup), "-rw-r--r--")
				}
				nas.Kill()
				p.wantExit(t, 0, "confirmed by 1 device")
			})
		})
	}
}

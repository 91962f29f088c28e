package publish

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// An auditScene is a standing mirror that can be made to lose changes.
type auditScene struct {
	*publishScene
	nas, p   *sceneHost
	isLosing atomic.Int32 // how many of the next changes
}

func playAudit(t *testing.T, flags string, play func(*testing.T, *auditScene)) {
	playPublish(t, 1, func(t *testing.T, scene *publishScene) {
		s := &auditScene{publishScene: scene}
		s.isLost = func() bool { return s.isLosing.Add(-1) >= 0 }
		s.writeMany(4)
		s.write("d/f", "in a directory")
		hosttest.Chmod(t, filepath.Join(s.source, "d"), 0o755)
		s.nas = s.start("nas", "receive DIR --archive "+flags)
		s.p = s.start("p", "publish SRC --mirror --stay --log-level info")
		time.Sleep(time.Minute)
		play(t, s)
	})
}

func (s *auditScene) copyOf(name string) string {
	return filepath.Join(*s.nas.dir.Load(), "run", name)
}

func TestAStandingMirrorRepairsWhatItHasMissed(t *testing.T) {
	playAudit(t, "", func(t *testing.T, s *auditScene) {
		s.isLosing.Store(3) // the first repair too
		s.write("f0", "edited")
		s.write("new", "created")
		time.Sleep(4 * time.Second)
		check.Equal(t, "the copies at first", s.nas.read("f0")+s.nas.read("new"), "0")
		time.Sleep(5 * time.Minute)
		check.Equal(t, "the copies", s.nas.read("f0")+s.nas.read("new"), "editedcreated")
		check.Equal(t, "the warnings", strings.Count(s.p.output.String(), "which had missed a change"), 2)
	})
}

func TestAStandingMirrorLeavesTheUsersChangesAlone(t *testing.T) {
	playAudit(t, "--overwrite", func(t *testing.T, s *auditScene) {
		hosttest.WriteFile(t, s.copyOf("f0"), "the user's")
		check.NoError(t, os.Remove(s.copyOf("f1")))
		hosttest.Chmod(t, s.copyOf("f2"), 0o600)
		hosttest.Chmod(t, s.copyOf("d"), 0o700)
		s.write("../f3", "hotfix")
		s.start("fix", "publish "+filepath.Join(s.source, "../f3")+" --as run/f3 --expect nas --name p").wantExit(t, 0)
		s.isLosing.Store(1)
		s.write("f0", "missed")
		time.Sleep(10 * time.Minute)
		check.Equal(t, "the copies", s.nas.read("f0")+","+s.nas.read("f1")+","+s.nas.read("f3"), "the user's,,hotfix")
		if disk.HasModes {
			check.Equal(t, "the modes", hosttest.Mode(s.copyOf("f2"))+hosttest.Mode(s.copyOf("d")), "-rw-------drwx------")
		}
		s.p.wantText(t, transfer.Repairing, false)
	})
}

func TestAStandingMirrorRepairsAMissedChangeOfMode(t *testing.T) {
	if !disk.HasModes {
		t.Skip("this system has no modes")
	}
	playAudit(t, "", func(t *testing.T, s *auditScene) {
		s.p.Stop()
		hosttest.Chmod(t, filepath.Join(s.source, "f0"), 0o700)
		hosttest.Chmod(t, filepath.Join(s.source, "d"), 0o700)
		s.isLosing.Store(5)
		s.p.Start()
		time.Sleep(time.Minute)
		check.Equal(t, "the modes", hosttest.Mode(s.copyOf("f0"))+hosttest.Mode(s.copyOf("d")), "-rwx------drwx------")
		s.p.wantText(t, "run/d, run/d/f, run/f0", true)

		s.write("f1", "new")
		hosttest.Chmod(t, filepath.Join(s.source, "f1"), 0o644)
		time.Sleep(3 * time.Second)
		hosttest.Chmod(t, s.copyOf("f1"), 0o600)
		time.Sleep(5 * time.Minute)
		check.Equal(t, "the user's mode", hosttest.Mode(s.copyOf("f1")), "-rw-------")
	})
}

func TestAStandingMirrorDoesNotRepairWhatAReceiverHasRefused(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("small", "x")
		s.write("large", "more than ten bytes")
		s.start("nas", "receive DIR --archive --max-file 10")
		p := s.start("p", "publish SRC --mirror --stay --log-level info")
		time.Sleep(5 * time.Minute)
		p.wantText(t, transfer.Repairing, false)
	})
}

func TestAStandingMirrorWarnsOnceOfAuditsThatKeepFailing(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		var isBroken atomic.Bool
		s.write("f", "x")
		s.startPlain("unaudited", dirstore.Room{})
		nas := s.startPlain("nas", dirstore.Room{}, func(node *zyre.Node) {
			check.NoError(t, node.Join(rollout.CompareGroup))
			mesh := check.Must(service.Attach(node, service.Options{}))
			check.Must(mesh.Serve(access.ResultsService, func(context.Context, *service.Request) ([]byte, error) {
				if isBroken.Load() {
					return nil, errors.New("broken")
				}
				return nil, nil // The sums are equal.
			}))
		})
		p := s.start("p", "publish SRC --mirror --stay --log-level info")
		warningsAfter := func(failing time.Duration) int {
			isBroken.Store(true)
			time.Sleep(failing)
			isBroken.Store(false)
			time.Sleep(4 * time.Minute)
			return strings.Count(p.output.String(), "keep failing")
		}
		time.Sleep(time.Minute)
		check.Equal(t, "the warnings after three failures", warningsAfter(12*time.Minute), 1)
		check.Equal(t, "the warnings after a single one", warningsAfter(4*time.Minute), 1)
		check.Equal(t, "the warnings after a relapse", warningsAfter(8*time.Minute), 2)
		nas.PowerOff()
		check.Equal(t, "the warnings after the receiver has left", warningsAfter(8*time.Minute), 2)
	})
}

package rollout

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFailedRequestForEmptyDirectoriesConfirmsNothing(t *testing.T) {
	dirs := []hooks.Dir{{Name: "cache", Info: check.Must(os.Stat(t.TempDir())), IsEmpty: true}}
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{cfg: zyre.Config{Groups: []string{DirsGroup}}}
		lamp.prepare = func(dir string) error { return os.WriteFile(filepath.Join(dir, "cache"), []byte("mine"), 0o600) }
		hooks.Of(&lamp.options).Preserve = true
		lamp.start(lan)
		var hasFailed atomic.Bool
		check.NoError(t, lamp.receiver.service.Close(t.Context()))
		check.Must(lamp.mesh.Serve(access.ResultsService, func(ctx context.Context, call *service.Request) ([]byte, error) {
			var req Request
			if json.Unmarshal(call.Body, &req) == nil && req.Dirs != nil && !hasFailed.Swap(true) {
				return nil, os.ErrDeadlineExceeded
			}
			return lamp.receiver.serveQuery(ctx, call)
		}))
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}})
		hooks.Of(gw.content).PublishDirs([]string{""}, dirs)
		gw.publish(t, "fw", "v1")
		gw.finish(t)
		verdict := gw.tracker.Verdicts()[0]
		if verdict.Type != "FAILED" || !strings.Contains(verdict.Why(), `the empty directory "cache" was not created`) {
			t.Errorf("the verdict is %s: %s", verdict.Type, verdict.Why())
		}
		check.Equal(t, "a request has failed", hasFailed.Load(), true)
	})
}

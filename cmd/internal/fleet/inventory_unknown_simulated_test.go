//go:build long

package fleet

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// warningCounter counts the log records that contain a text.
type warningCounter struct {
	text string
	n    atomic.Int64
}

func (c *warningCounter) Write(line []byte) (int, error) {
	c.n.Add(int64(strings.Count(string(line), c.text)))
	return len(line), nil
}

func TestAnIncompleteRecordIsUnknown(t *testing.T) {
	const healthy = `{"run":"A","files":[{"name":"fw","state":"ok","publication":"A:1"}]`
	always := func(answer string) func(int64) string { return func(int64) string { return answer } }
	for _, c := range []struct {
		name      string
		answer    func(call int64) string
		receivers int
		want      Unknown
	}{
		{"complete", always(healthy + `}`), 1, ""},
		{"hidden from the recorder", always(healthy + `,"hidden":1}`), 1, UnknownHidden},
		{"too many files", always(healthy + `,"omitted":1}`), 1, UnknownLimit},
		{"too many receivers", always(healthy + `}`), 5, UnknownOutdated},
		{"too many changes", func(n int64) string { return fmt.Sprintf(`%s,"number":%d}`, healthy, n) }, 1, UnknownOutdated},
		{"a malformed change", func(n int64) string { return healthy + map[bool]string{true: "}"}[n == 1] }, 1, UnknownOutdated},
		{"no valid answer", always("["), 1, UnknownOutdated},
		{"no position", always(`{"files":[]}`), 1, UnknownRelease},
		{"no stamp", always(`{"run":"A","files":[{"name":"fw","state":"ok"}]}`), 1, UnknownRelease},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
				warnings := &warningCounter{text: "state of a device is unknown"}
				cfg := f.Config("gw1")
				cfg.Logger = slog.New(slog.NewTextHandler(warnings, nil))
				gw := f.start(cfg, record)
				var hosts []*fleetHost
				for range c.receivers {
					hosts = append(hosts, f.start(f.deviceConfig("lamp"), waitingReceiver(c.answer)))
				}
				time.Sleep(32 * time.Second)
				check.Equal(t, "warnings", int(warnings.n.Load()), oneIf(c.want != ""))
				for i := range hosts {
					hosts[len(hosts)-1-i].Stop()
				}
				gw.Stop()
				gw.Start()
				check.Equal(t, "the doubt after a restart", f.show(f.Config("owner"), "lamp").Unknown, c.want)
			})
		})
	}
}

// waitingReceiver answers a recorder, unless it already knows the answer.
func waitingReceiver(answer func(call int64) string) program {
	return func(ctx context.Context, m *service.Mesh, _ string) error {
		var calls atomic.Int64
		_, err := m.Serve(access.ResultsService, func(ctx context.Context, call *service.Request) ([]byte, error) {
			text := answer(calls.Add(1))
			if strings.Contains(string(call.Body), engine.Tag(text)) {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return []byte(text), nil
		})
		<-ctx.Done()
		return err
	}
}

// slowRecorder sends a short entry after each pause, forever.
func slowRecorder(pause time.Duration) program {
	return func(ctx context.Context, m *service.Mesh, _ string) error {
		for _, name := range []string{rollout.RecorderService, access.ResultsService} {
			check.Must(m.Serve(name, func(ctx context.Context, call *service.Request) ([]byte, error) {
				for clock.Sleep(ctx, pause) == nil && call.Send(ctx, []byte("{}\n")) == nil {
					continue
				}
				return nil, ctx.Err()
			}))
		}
		<-ctx.Done()
		return nil
	}
}

func TestASlowRecorderDoesNotHoldUpTheList(t *testing.T) {
	for name, pause := range map[string]time.Duration{"silent": time.Hour, "trickling": time.Second} {
		t.Run(name, func(t *testing.T) {
			simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
				gw := f.recorder("gw1")
				lamp := f.device("lamp")
				f.publish("fw", "1.0")
				lamp.Stop()
				f.device("door")
				for range 5 {
					f.start(f.Config("gw2"), slowRecorder(pause))
				}
				began := time.Now()
				check.Equal(t, "the doubt", f.wantFiles("owner", "lamp", "fw=1.0:ok").Unknown, UnknownRecorder)
				if took := time.Since(began); took > 6*time.Second {
					t.Errorf("with a healthy recorder, the list takes %v of virtual time", took)
				}

				gw.Stop()
				began = time.Now()
				text, err := f.list(f.Config("owner"), false)
				if took := time.Since(began); took > 10*time.Second || err == nil || !strings.Contains(text, "no files") {
					t.Errorf("without one, it takes %v, and returns %v and:\n%s", took, err, text)
				}
			})
		})
	}
}

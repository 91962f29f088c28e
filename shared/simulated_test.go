package shared

import (
	"bytes"
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/servicetest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAMemberAdoptsTheTimeOfMost(t *testing.T) {
	for _, skew := range []time.Duration{3 * time.Hour, -30 * 365 * 24 * time.Hour} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			members := map[string]*Map{}
			for _, name := range []string{"ann", "bob", "wrong"} {
				h := servicetest.AddHost(lan, name)
				if name == "wrong" {
					h.SetClock(time.Now().Add(skew))
				}
				members[name] = servicetest.Must(Open(t.Context(), h.Mesh, "m", Options{}))
				defer members[name].Close(t.Context())
			}
			time.Sleep(time.Minute)
			for name, writer := range members {
				writer.Set(t.Context(), "key", []byte(name))
				time.Sleep(time.Second)
				for reader, m := range members {
					if e, _ := m.Get("key"); string(e.Value) != name || time.Since(e.Time).Abs() > 2*time.Second {
						t.Errorf("skew %v: after a write of %s, %s reads %q from %v", skew, name, reader, e.Value, e.Time)
					}
				}
			}
		})
	}
}

// A flush shows only when it fails, so the test closes the file between write and flush.
func TestTheFileIsFlushed(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		h := servicetest.AddHost(lan, "ann")
		var log bytes.Buffer
		opts := Options{File: filepath.Join(h.Dir, "map"), Logger: slog.New(slog.NewTextHandler(&log, nil))}
		m := servicetest.Must(Open(t.Context(), h.Mesh, "m", opts))
		defer m.Close(context.Background())
		time.Sleep(500 * time.Millisecond)
		m.Set(t.Context(), "key", []byte("value"))
		m.mu.Lock()
		m.file.f.Close()
		m.mu.Unlock()
		time.Sleep(time.Second)
		synctest.Wait()
		if !strings.Contains(log.String(), `error="sync `) {
			t.Errorf("no flush within a second of a write; the log has %q", log.String())
		}
	})
}

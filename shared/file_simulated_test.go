package shared

import (
	"context"
	"errors"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

var errDiskFull = errors.New("no space left")

// faulty is an open file on a disk that is full or slow.
type faulty struct {
	handle
	full                 atomic.Bool
	writeTime, flushTime time.Duration
	flushes              atomic.Int32
}

func (f *faulty) WriteAt(data []byte, at int64) (int, error) {
	time.Sleep(f.writeTime)
	if f.full.Load() {
		n, _ := f.handle.WriteAt(data[:len(data)/2], at)
		return n, errDiskFull
	}
	return f.handle.WriteAt(data, at)
}

func (f *faulty) Sync() error {
	time.Sleep(f.flushTime)
	f.flushes.Add(1)
	return f.handle.Sync()
}

// injectDiskFault puts a map's file on a faulty disk, until the file is rewritten.
func injectDiskFault(m *Map, f *faulty) *faulty {
	synctest.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	f.handle = m.file.f
	m.file.f = f
	return f
}

func writeFor(h, at *meshtest.Host, key string) error {
	_, err := h.Mesh.Call(context.Background(), "map/m.write", []byte("ZKV1 SET "+key+"\n\nv"), service.To(at.ID()))
	return err
}

func TestTheFileIsFlushed(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.keep(s.host("ann", 0))
		disk := injectDiskFault(m, &faulty{})
		s.set(m, "key", "value")
		synctest.Sleep(time.Second)
		if n := disk.flushes.Load(); n != 1 {
			s.Errorf("%d flushes within a second of a write", n)
		}
	})
}

func TestAFullDiskIsReported(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "before", "v")
		injectDiskFault(m, &faulty{}).full.Store(true)
		if err := m.Set(s.Context(), "during", []byte("v")); !errors.Is(err, ErrNotSaved) || !errors.Is(err, errDiskFull) {
			s.Errorf("Set returns %v", err)
		}
		s.want("during", "v", m)
		s.wantLog("cannot be saved to disk")
		time.Sleep(11 * time.Second) // The map tries again, with a new file.
		s.wantLog("up to date again")
		m = s.restart(h, 0)
		s.want("before", "v", m)
		s.want("during", "v", m)
	})
}

func TestAFailedWriteLeavesNoDamage(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "before", "v")
		injectDiskFault(m, &faulty{}).full.Store(true)
		m.Set(s.Context(), "during", picture)
		s.want("before", "v", s.restart(h, 0))
		if _, err := os.Stat(fileOf(h) + disk.AsideSuffix); err == nil {
			s.Error("the file counts as damaged")
		}
	})
}

func TestProxiedWriteReportsSaveFailure(t *testing.T) {
	for _, through := range []string{"keeper", "member"} {
		simulate(t, func(s *scene) {
			hosts := map[string]*meshtest.Host{"keeper": s.host("keeper", 0), "member": s.host("member", 0)}
			m := s.keep(hosts["keeper"])
			s.open(hosts["member"])
			script := s.host("script", 0)
			disk := injectDiskFault(m, &faulty{})
			s.must(writeFor(script, hosts[through], "first"))
			if disk.flushes.Load() == 0 {
				s.Errorf("through the %s: a write is confirmed before it is flushed", through)
			}
			injectDiskFault(m, &faulty{writeTime: time.Second}).full.Store(true)
			failure, ok := errors.AsType[*service.Failure](writeFor(script, hosts[through], "second"))
			if !ok || failure.Code != codeNotSaved || !strings.Contains(failure.Text, errDiskFull.Error()) {
				s.Errorf("through the %s: got %v", through, failure)
			}
		})
	}
}

func TestAWriteForAPeerNeedsOneKeeper(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		bob := s.host("bob", 0)
		script := s.host("script", 0)
		full := s.keep(ann)
		sound := s.keep(bob)
		injectDiskFault(full, &faulty{writeTime: time.Second}).full.Store(true)
		disk := injectDiskFault(sound, &faulty{})
		s.must(writeFor(script, ann, "first"))
		if disk.flushes.Load() == 0 {
			s.Error("a write is confirmed before it is flushed")
		}
		s.must(writeFor(script, bob, "second"))
		s.wantLog("cannot be saved to disk")
		disk.full.Store(true)
		if err := writeFor(script, bob, "third"); err == nil {
			s.Error("a write is confirmed that no keeper has saved")
		}
	})
}

func TestSlowDiskDoesNotBlockTheNode(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		bob := s.host("bob", 0)
		keeper := s.keep(ann)
		m := s.open(bob)
		injectDiskFault(keeper, &faulty{writeTime: 20 * time.Second, flushTime: 20 * time.Second})
		for range 60 {
			value := time.Now().String()
			s.set(m, "key", value)
			time.Sleep(time.Second)
			s.want("key", value, keeper)
			if p, _ := bob.Mesh.Node().Peer(ann.ID()); p.State != zyre.Ready {
				s.Fatalf("the keeper is %v", p.State)
			}
		}
		s.wantLog("has not responded")
		ctx, cancel := context.WithTimeout(s.Context(), time.Second)
		defer cancel()
		began := time.Now()
		set := keeper.Set(ctx, "own", nil)
		closed := keeper.Close(ctx)
		if !errors.Is(set, ErrNotSaved) || !errors.Is(closed, context.DeadlineExceeded) || time.Since(began) > 2*time.Second {
			s.Errorf("after %v, Set returns %v and Close %v", time.Since(began), set, closed)
		}
		s.must(keeper.Close(s.Context()))
		s.want("key", string(check.Must(bob.Mesh.Call(s.Context(), "map/m.get", []byte("key")))), s.keep(ann))
	})
}

// A file that is moved away is written again. One that a user has put in its place stays.
func TestAFileThatIsMoved(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("this system moves no open file")
	}
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		script := s.host("script", 0)
		path := fileOf(h)
		m := s.keep(h)
		s.set(m, "key", "value")
		s.must(os.Rename(path, path+".1"))
		s.must(writeFor(script, h, "second"))
		if text, _ := os.ReadFile(path); !strings.Contains(string(text), "value") || !strings.Contains(string(text), "second") {
			s.Errorf("the new file has %q", text)
		}
		s.must(errors.Join(os.Rename(path, path+".2"), os.WriteFile(path, []byte("a backup"), 0o600)))
		for _, err := range []error{writeFor(script, h, "third"), m.Set(s.Context(), "fourth", nil), m.Close(s.Context())} {
			if err == nil || !strings.Contains(err.Error(), "replaced by another file") {
				s.Errorf("got %v", err)
			}
		}
		if text, _ := os.ReadFile(path); string(text) != "a backup" {
			s.Errorf("the user's file has %q", text)
		}
	})
}

func TestAFileThatIsEmptiedOrTouched(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "first", "v")
		s.must(os.Truncate(fileOf(h), 0))
		s.set(m, "second", "v")
		s.must(os.Chtimes(fileOf(h), time.Now(), time.Now()))
		s.set(m, "third", "v")
		s.restart(h, 0)
		s.must(os.Truncate(fileOf(h), 0))
		time.Sleep(2 * time.Second)
		if n := count(s.restart(h, 0), ""); n != 3 {
			s.Errorf("the file has %d keys of 3", n)
		}
	})
}

func TestAFileThatIsOverwrittenStays(t *testing.T) {
	for _, missing := range []int64{0, 10} {
		simulate(t, func(s *scene) {
			h := s.host("ann", 0)
			path := fileOf(h)
			m := s.keep(h)
			s.set(m, "first", "v")
			backup := strings.Repeat("x", int(check.Must(os.Stat(path)).Size()-missing))
			s.must(errors.Join(os.WriteFile(path, []byte(backup), 0o600), os.Chtimes(path, time.Now(), time.Now())))
			if err := m.Set(s.Context(), "second", nil); !errors.Is(err, ErrNotSaved) {
				s.Errorf("Set returns %v", err)
			}
			if text, _ := os.ReadFile(path); string(text) != backup {
				s.Errorf("the user's file has %q", text)
			}
			s.must(os.Truncate(path, 0))
			time.Sleep(11 * time.Second)
			if n := count(s.restart(h, 0), ""); n != 2 {
				s.Errorf("the file has %d keys of 2", n)
			}
		})
	}
}

func TestAFileThatIsBeingOverwrittenStays(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "first", "v")
		copying := check.Must(os.Create(fileOf(h)))
		copied := make(chan error, 1)
		time.AfterFunc(refillTime/2, func() {
			_, err := copying.WriteString("backup")
			copied <- errors.Join(err, copying.Close())
		})
		if err := m.Set(s.Context(), "second", nil); !errors.Is(err, ErrNotSaved) {
			s.Errorf("Set returns %v", err)
		}
		s.must(<-copied)
		if text, _ := os.ReadFile(fileOf(h)); string(text) != "backup" {
			s.Errorf("the user's file has %q", text)
		}
		s.must(os.Remove(fileOf(h)))
	})
}

func TestAFileThatIsEmptiedDuringAWrite(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "first", "v")
		injectDiskFault(m, &faulty{writeTime: 2 * time.Second})
		emptied := make(chan error, 1)
		time.AfterFunc(time.Second, func() { emptied <- os.Truncate(fileOf(h), 0) })
		if err := m.Set(s.Context(), "second", nil); !errors.Is(err, ErrNotSaved) {
			s.Errorf("Set returns %v", err)
		}
		s.must(<-emptied)
	})
}

// A directory in the place of the copy's temporary file makes writing it fail, as a full disk does.
func TestAKeeperStartsIfItCannotCopyADamagedFile(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		m := s.keep(h)
		s.set(m, "whole", "v")
		s.set(m, "cut", "v")
		s.must(m.Close(s.Context()))
		size := check.Must(os.Stat(fileOf(h))).Size()
		obstacle := fileOf(h) + disk.AsideSuffix + ".new"
		s.must(errors.Join(os.Truncate(fileOf(h), size-3), os.MkdirAll(obstacle+"/child", 0o700)))
		m = s.keep(h)
		s.wantLog("cannot back up")
		s.set(m, "later", "v")
		s.must(m.Close(s.Context()))
		s.must(os.RemoveAll(obstacle))
		m = s.keep(h)
		s.want("whole", "v", m)
		s.want("later", "v", m)
		if !check.Must(os.Stat(fileOf(h) + disk.AsideSuffix)).Mode().IsRegular() {
			s.Error("there is no copy")
		}
	})
}

package logfile

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// The batching in holdingStore must be invisible to other processes. On Linux, two mechanisms
// achieve that without touching the disk. A reader connects to an abstract socket, which the
// collector closes once it has flushed. And the modification time of a file in shared memory tells
// the next collector when this one was killed.
const (
	sharedMemoryDir = "/dev/shm"
	// flushTimeout is how long a reader waits for the collector, which may be frozen.
	flushTimeout = 2 * time.Second
	// acceptRetry is the delay after Accept fails.
	acceptRetry = time.Second
)

// holderName returns the name of the socket and the file for a log, or "" if there is none.
func holderName(db string) string {
	path, err := disk.PrepareStore(db)
	if err != nil || runtime.GOOS != "linux" {
		return ""
	}
	sum := sha256.Sum256([]byte(path))
	return fmt.Sprintf("zyre-log-%x", sum[:16])
}

// sharedHolder is a holdingStore that other processes can reach.
type sharedHolder struct {
	*holdingStore
	readers net.Listener
	serving sync.WaitGroup
	stamp   string    // path of the file in shared memory
	killed  time.Time // its modification time at startup; zero after a clean shutdown
}

// holdStatus wraps s to batch STATUS records. It returns s itself if readers would have no way to
// request a flush.
func holdStatus(s store.Store, db string, log *slog.Logger) store.Store {
	name := holderName(db)
	if name == "" {
		return s
	}
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	readers, err := net.Listen("unix", "@"+name)
	if err != nil {
		log.Info("status records will not be batched", "err", err)
		return s
	}
	h := &sharedHolder{readers: readers, stamp: filepath.Join(sharedMemoryDir, name)}
	if info, err := os.Lstat(h.stamp); err == nil {
		h.killed = info.ModTime()
	}
	h.holdingStore = newHoldingStore(s, db, h.renewStamp, log)
	h.serving.Go(h.serve)
	return h
}

// renewStamp recreates the file rather than touching it, so that it never follows a symlink planted
// by another user. If that fails, the downtime after a kill is counted from the last stored record.
func (h *sharedHolder) renewStamp() {
	_ = disk.OS.Remove(h.stamp)
	if f, err := disk.OS.OpenFile(h.stamp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err == nil {
		_ = f.Close() // nothing was written
	}
}

// serve answers readers until the socket is closed.
func (h *sharedHolder) serve() {
	for {
		reader, err := h.readers.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			time.Sleep(acceptRetry)
		default:
			h.release()
			_ = reader.Close() // nothing was written
		}
	}
}

func (h *sharedHolder) Close() error {
	_ = h.readers.Close() // nothing was written
	h.serving.Wait()
	err := h.holdingStore.Close()
	_ = disk.OS.Remove(h.stamp) // It does not exist if nothing was batched.
	return err
}

// CollectedUntil returns when the previous collector stopped, given the time of its last stored
// record. Both times are in Unix nanoseconds.
func CollectedUntil(s store.Store, stored int64) int64 {
	h, ok := s.(*sharedHolder)
	if !ok || h.killed.IsZero() {
		return stored
	}
	return min(max(stored, h.killed.UnixNano()), stored+int64(2*holdTime))
}

// requestFlush waits until the collector of a log, if one is running, has stored its batched
// records.
func requestFlush(ctx context.Context, db string) {
	name := holderName(db)
	if name == "" {
		return
	}
	dialer := net.Dialer{Timeout: flushTimeout}
	collector, err := dialer.DialContext(ctx, "unix", "@"+name)
	if err != nil {
		return
	}
	defer func() { _ = collector.Close() }()
	if collector.SetDeadline(time.Now().Add(flushTimeout)) == nil {
		_, _ = collector.Read(make([]byte, 1)) // EOF is the reply.
	}
}

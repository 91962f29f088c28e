package collect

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

	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// Other processes must not notice a holdingStore. Linux has two means for that which never touch a
// disk. A reader connects to an abstract socket, which the collector closes when it has stored
// everything. And the time of a file in memory tells the next collector when this one was killed.
const (
	sharedMemoryDir = "/dev/shm"
	// flushTimeout is how long a reader waits for the collector, which may be frozen.
	flushTimeout = 2 * time.Second
	// acceptRetry is the pause after a connection could not be accepted.
	acceptRetry = time.Second
)

// holderName returns the name of the socket and the file for a log, or "" if there is none.
func holderName(db string) string {
	path, err := savefile.Store(db)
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
	stamp   string    // the file in memory
	killed  time.Time // its time at the start; zero if the last collector has removed it
}

// holdStatus returns a store that holds STATUS records. It returns s if readers could not ask for them.
func holdStatus(s store.Store, db string, log *slog.Logger) store.Store {
	name := holderName(db)
	if name == "" {
		return s
	}
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	readers, err := net.Listen("unix", "@"+name)
	if err != nil {
		log.Info("status records are stored one by one", "err", err)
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

// renewStamp creates the file again, so it follows no link that another user has put there. If that
// fails, a pause after a kill begins with the last stored record.
func (h *sharedHolder) renewStamp() {
	_ = os.Remove(h.stamp)
	if f, err := os.OpenFile(h.stamp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err == nil {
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
	_ = os.Remove(h.stamp) // there is none if nothing was held
	return err
}

// collectedUntil returns until when the collector before that of s ran, given its last stored
// record. Both times are in ns since 1970.
func collectedUntil(s store.Store, stored int64) int64 {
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
		_, _ = collector.Read(make([]byte, 1)) // the end of the connection is the answer
	}
}

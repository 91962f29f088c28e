package mqtt

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestIdleTimeoutCountsFromTheLastProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const chunks, pause = 4, idleTimeout - time.Second
		ours, theirs := net.Pipe()
		defer ours.Close()
		conn := timedConn{ours}
		go func() {
			for range chunks {
				<-time.After(pause)
				io.CopyN(io.Discard, theirs, chunkSize)
			}
			<-time.After(pause)
			io.Copy(io.Discard, theirs)
		}()
		go func() {
			conn.Write(make([]byte, chunks*chunkSize))
			conn.Write([]byte("a ping is not progress"))
		}()
		began := time.Now()
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("got %v", err)
		}
		equal(t, []time.Duration{time.Since(began)}, chunks*pause+idleTimeout)
	})
}

package link

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestCloseWhenFlushedWaitsOnlyWhileItMakesProgress(t *testing.T) {
	const size = 100_000
	for rate, arrives := range map[int64]bool{2000: true, 10: false} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			d, a := shake(t, client, server, dealer, router)
			defer d.Close()
			a.Start(newTape())
			a.Queue(make([]byte, size), nil)
			a.CloseWhenFlushed(5 * time.Second)
			var read int64
			for n := rate; n == rate; <-time.After(time.Second) {
				n, _ = io.CopyN(io.Discard, client, rate)
				read += n
			}
			if _, sent := a.Moved(); sent != read || (read >= size) != arrives {
				t.Errorf("at %d bytes a second, %d were sent and %d read", rate, sent, read)
			}
		})
	}
}

package workload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	sizeService   = "size"  // answers with the size of the request
	streamService = "zeros" // streams as many bytes as the request says
	tcpPort       = "5000"  // always free, because each station has its own host
	pieceSize     = 64 << 10
	callInterval  = 100 * time.Millisecond // the least time between two small calls
)

func (s *Station) serveCalls() error {
	_, err := s.mesh.Serve(sizeService, func(_ context.Context, r *service.Request) ([]byte, error) {
		return fmt.Append(nil, len(r.Body)), nil
	})
	if err != nil {
		return err
	}
	piece := make([]byte, pieceSize)
	_, err = s.mesh.Serve(streamService, func(ctx context.Context, r *service.Request) ([]byte, error) {
		left, err := strconv.Atoi(string(r.Body))
		for ; left > 0 && err == nil; left -= pieceSize {
			err = r.Send(ctx, piece[:min(left, pieceSize)])
		}
		return nil, err
	})
	return err
}

// call makes one large call, and returns the median latency of concurrent small calls.
func (s *Station) call(ctx context.Context, size int) (time.Duration, error) {
	during, stop := context.WithCancel(ctx)
	var large sync.WaitGroup
	var largeErr, smallErr error
	large.Go(func() {
		defer stop()
		largeErr = s.callOnce(ctx, size)
	})
	var times []time.Duration
	_ = poll.Until(during, callInterval, func() bool { // it ends with the large call
		began := time.Now()
		smallErr = s.callOnce(ctx, 64)
		times = append(times, time.Since(began))
		return smallErr != nil || during.Err() != nil
	})
	large.Wait()
	if err := errors.Join(largeErr, smallErr); err != nil {
		return 0, err
	}
	return median(times)
}

func (s *Station) callOnce(ctx context.Context, size int) error {
	answer, err := s.mesh.Call(ctx, sizeService, make([]byte, size))
	if err == nil && string(answer) != strconv.Itoa(size) {
		return fmt.Errorf("a call of %d bytes got the answer %q", size, answer)
	}
	return err
}

func (s *Station) stream(ctx context.Context, size int) error {
	var got int64
	for piece, err := range s.mesh.Stream(ctx, streamService, fmt.Append(nil, size)) {
		if err != nil {
			return err
		}
		got += int64(len(piece))
	}
	return checkSize(got, size)
}

// serveTCP sends each connection as many bytes as it asks for.
func (s *Station) serveTCP() error {
	listener, err := net.Listen("tcp", ":"+tcpPort)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, func(context.Context) error { return listener.Close() })
	s.work.Go(func() {
		piece := make([]byte, pieceSize)
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			var left int
			_, err = fmt.Fscanln(conn, &left)
			for ; left > 0 && err == nil; left -= pieceSize {
				_, err = conn.Write(piece[:min(left, pieceSize)])
			}
			_ = conn.Close()
		}
	})
	return nil
}

func (s *Station) download(ctx context.Context, size int) error {
	endpoint, err := zre.ParseEndpoint(s.server.Endpoint)
	if err != nil {
		return err
	}
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort(endpoint.Host, tcpPort))
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if _, err := fmt.Fprintln(conn, size); err != nil {
		return err
	}
	_, err = io.CopyN(io.Discard, conn, int64(size))
	return err
}

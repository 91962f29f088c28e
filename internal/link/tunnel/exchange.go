package tunnel

import (
	"context"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
)

// greetingSize is the length of the ZMTP greeting. An inbox sends it to every client, because
// other implementations wait for it, so it precedes the answer to a preamble.
const greetingSize = 64

// Request sends p to the inbox at the other end of nc, and waits up to timeout for the answer. A
// refusal is returned as a preamble.Status. After any error, nc is closed.
func Request(ctx context.Context, nc net.Conn, p *preamble.Preamble, timeout time.Duration) error {
	stop := context.AfterFunc(ctx, func() { nc.Close() })
	err := exchange(nc, p, timeout)
	if !stop() {
		err = context.Cause(ctx)
	}
	if err != nil {
		nc.Close()
	}
	return err
}

func exchange(nc net.Conn, p *preamble.Preamble, timeout time.Duration) error {
	if err := nc.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if _, err := nc.Write(p.Append(nil)); err != nil {
		return err
	}
	var answer [greetingSize + 1]byte
	if _, err := io.ReadFull(nc, answer[:]); err != nil {
		return fmt.Errorf("no answer to the preamble: %w", err)
	}
	if status := preamble.Status(answer[greetingSize]); status != preamble.OK {
		return status
	}
	return nc.SetDeadline(time.Time{})
}

// Answer sends the answer to a preamble. It reports whether nc may be used; otherwise it closes nc.
func Answer(nc net.Conn, status preamble.Status, timeout time.Duration) bool {
	err := nc.SetDeadline(time.Now().Add(timeout))
	if err == nil {
		_, err = nc.Write([]byte{byte(status)})
	}
	if err == nil {
		err = nc.SetDeadline(time.Time{})
	}
	if err != nil || status != preamble.OK {
		nc.Close()
		return false
	}
	return true
}

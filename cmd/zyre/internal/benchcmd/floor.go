package benchcmd

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zre"
)

// The bare-bones ZMTP of "bench floor": messages of two frames, the header of a
// WHISPER and a body. It does what the bytes require and nothing else: the
// sender encodes each message, the receiver takes each apart and looks whether
// its first frame is a header. It has no queues, counters, timeouts or ownership.
const (
	floorHead   = 6         // bytes of the first frame
	floorWrite  = 64 << 10  // bytes of a batched write
	floorApart  = 16 << 10  // bytes of a body that is not copied to be written
	floorRead   = 256 << 10 // bytes of a read
	flagMore    = 0x01      // ZMTP 3.1, "Framing": another frame follows
	flagLong    = 0x02      // the length has 8 bytes, not 1
	maxShort    = 255       // the longest body with a 1-byte length
	maxFrameHdr = 9
)

var errFloorFrame = errors.New("the received data differs from the sent data")

// appendFrameHeader appends the header of a ZMTP frame with a body of n bytes.
func appendFrameHeader(dst []byte, flags byte, n int) []byte {
	if n <= maxShort {
		return append(dst, flags, byte(n))
	}
	dst = append(dst, flags|flagLong)
	return binary.BigEndian.AppendUint64(dst, uint64(n))
}

// floorWriter batches messages into writes of about floorWrite bytes.
type floorWriter struct {
	w    io.Writer
	buf  []byte
	seq  uint16
	head [floorHead]byte
	body []byte
}

func newFloorWriter(w io.Writer, size int) *floorWriter {
	return &floorWriter{w: w, buf: make([]byte, 0, floorWrite+2*(floorHead+maxFrameHdr)+floorApart), body: make([]byte, size)}
}

// message queues one message and writes when the batch is full. A large body is
// written from where it is.
func (f *floorWriter) message() error {
	f.seq++
	f.buf = appendFrameHeader(f.buf, flagMore, floorHead)
	f.buf = append(f.buf, zre.AppendWhisper(f.head[:0], f.seq)...)
	f.buf = appendFrameHeader(f.buf, 0, len(f.body))
	if len(f.body) >= floorApart {
		v := net.Buffers{f.buf, f.body}
		_, err := v.WriteTo(f.w)
		f.buf = f.buf[:0]
		return err
	}
	f.buf = append(f.buf, f.body...)
	if len(f.buf) < floorWrite {
		return nil
	}
	return f.flush()
}

func (f *floorWriter) flush() error {
	if len(f.buf) == 0 {
		return nil
	}
	_, err := f.w.Write(f.buf)
	f.buf = f.buf[:0]
	return err
}

// floorReader reads in large pieces and takes apart the messages in them.
type floorReader struct {
	r     io.Reader
	buf   []byte
	kept  int    // bytes at the start of buf that begin a message
	bytes uint64 // of all bodies
}

func newFloorReader(r io.Reader, size int) *floorReader {
	return &floorReader{r: r, buf: make([]byte, max(floorRead, 2*size))}
}

// read reads once and returns how many messages were completed.
func (f *floorReader) read() (messages int, err error) {
	n, err := f.r.Read(f.buf[f.kept:])
	if n == 0 {
		return 0, err
	}
	rest := f.buf[:f.kept+n]
	for {
		flags, head, after, ok := floorFrame(rest)
		if !ok {
			break
		}
		if flags&flagMore == 0 || len(head) != floorHead || head[0] != 0xaa || head[1] != 0xa1 || head[3] != 2 {
			return messages, errFloorFrame
		}
		flags, body, after, ok := floorFrame(after)
		if !ok {
			break
		}
		if flags&flagMore != 0 {
			return messages, errFloorFrame
		}
		f.bytes += uint64(len(body))
		messages++
		rest = after
	}
	f.kept = copy(f.buf, rest)
	return messages, nil
}

// floorFrame takes the first frame off b, if all of it is there.
func floorFrame(b []byte) (flags byte, body, rest []byte, ok bool) {
	if len(b) < 2 {
		return 0, nil, nil, false
	}
	flags = b[0]
	start, size := 2, uint64(b[1])
	if flags&flagLong != 0 {
		if len(b) < maxFrameHdr {
			return 0, nil, nil, false
		}
		start, size = maxFrameHdr, binary.BigEndian.Uint64(b[1:])
	}
	if size > uint64(len(b)-start) {
		return 0, nil, nil, false
	}
	end := start + int(size)
	return flags, b[start:end], b[end:], true
}

func newBenchFloor() *cobra.Command {
	var asJSON, overTLS bool
	cmd := &cobra.Command{
		Use:   "floor rate|rtt COUNT SIZE",
		Short: "Measure bare loopback TCP with the same frames",
		Long: `Move messages of the same two frames, the 6-byte header of a WHISPER and a body
of SIZE, between two processes over loopback TCP. One encodes each message into
batched writes, the other decodes it and checks its header. There is no mesh, no
queue, no event and no other goroutine. The figures have the same names as those
of sink and rtt. With --tls, the connection is encrypted by crypto/tls.`,
		Example: `  zyre bench floor rate 1000000 64
  zyre bench floor rtt 10000 64`,
		Args: cli.Wants(3, 3, "rate|rtt COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[0] != "rate" && args[0] != "rtt" {
				return console.Usagef("%q: want rate or rtt", args[0])
			}
			count, size, err := countAndSize(args[1:])
			if err != nil {
				return err
			}
			if args[0] == "rate" && count < 2 {
				return console.Usagef("COUNT %d: a rate takes 2 messages or more", count)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(floor(cmd.Context(), out, args[0], count, size, overTLS), out.Flush())
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return cmd
}

// floor runs this program a second time, as the other end of one connection.
func floor(ctx context.Context, out *console.Printer, what string, count, size int, overTLS bool) error {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer func() { _ = l.Close() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	other, err := cli.StartChild(ctx, "bench", "floor-peer", what, l.Addr().String(), strconv.Itoa(count), strconv.Itoa(size),
		"--tls="+strconv.FormatBool(overTLS))
	if err != nil {
		return err
	}
	defer func() { _ = other.Wait() }()
	defer cancel() // so that reap cannot wait forever

	_ = l.(*net.TCPListener).SetDeadline(time.Now().Add(partnerTimeout))
	conn, err := l.Accept()
	if err != nil {
		return fmt.Errorf("the second process did not connect: %w", err)
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	stream := conn
	if overTLS {
		stream, err = floorTLS(ctx, conn, true)
	}
	switch {
	case err != nil:
	case what == "rate":
		err = floorRate(stream, out, count, size)
	default:
		err = floorRTT(stream, out, count, size)
	}
	if ctx.Err() != nil {
		return fmt.Errorf("stopped: %w", ctx.Err())
	}
	return err
}

func floorRate(conn net.Conn, out *console.Printer, count, size int) error {
	r := newFloorReader(conn, size)
	var began time.Time
	for got := 0; got < count; {
		n, err := r.read()
		if err != nil {
			return fmt.Errorf("after %d of %d messages: %w", got, count, err)
		}
		if got == 0 && n > 0 {
			began = time.Now()
		}
		got += n
	}
	printRate(out, "whisper_rate", float64(count-1), time.Since(began), "msg/s")
	return nil
}

func floorRTT(conn net.Conn, out *console.Printer, count, size int) error {
	r, w := newFloorReader(conn, size), newFloorWriter(conn, size)
	latencies := newLatencies()
	for i := range warmUp + count {
		began := time.Now()
		if err := errors.Join(w.message(), w.flush()); err != nil {
			return err
		}
		for n := 0; n == 0; {
			var err error
			if n, err = r.read(); err != nil {
				return err
			}
		}
		if i >= warmUp {
			_ = latencies.RecordValue(time.Since(began).Nanoseconds()) // a minute is out of its range
		}
	}
	printLatencies(out, latencies)
	return nil
}

// newFloorPeer is the other process of floor.
func newFloorPeer() *cobra.Command {
	var overTLS bool
	cmd := &cobra.Command{
		Use:    "floor-peer rate|rtt ADDRESS COUNT SIZE",
		Short:  "The second process of floor",
		Hidden: true,
		Args:   cli.Wants(4, 4, "rate|rtt ADDRESS COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			count, size, err := countAndSize(args[2:])
			if err != nil {
				return err
			}
			dialer := net.Dialer{Timeout: partnerTimeout}
			conn, err := dialer.DialContext(cmd.Context(), "tcp4", args[1])
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			stream := conn
			if overTLS {
				if stream, err = floorTLS(cmd.Context(), conn, false); err != nil {
					return err
				}
			}
			if args[0] == "rate" {
				return floorFlood(stream, count, size)
			}
			return floorEcho(stream, size)
		},
	}
	cmd.Flags().BoolVar(&overTLS, "tls", false, "encrypt the connection with TLS 1.3")
	return cmd
}

func floorFlood(conn net.Conn, count, size int) error {
	w := newFloorWriter(conn, size)
	for range count {
		if err := w.message(); err != nil {
			return err
		}
	}
	return w.flush()
}

func floorEcho(conn net.Conn, size int) error {
	r, w := newFloorReader(conn, size), newFloorWriter(conn, size)
	for {
		n, err := r.read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		for range n {
			if err := w.message(); err != nil {
				return err
			}
		}
		if err := w.flush(); err != nil {
			return err
		}
	}
}

package actor

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/zyremesh/go-zyre/tester/history"
)

// Serve runs a House on behalf of another process, which uses a [Process] to control it. It reads
// requests from in, and writes answers and records to out. At EOF, all actors stop gracefully.
func Serve(in io.Reader, out io.Writer) error {
	w := &frameWriter{w: out}
	rec := NewRecorder(w)
	h := NewHouse(rec)
	s := &server{house: h, out: w, inFlight: map[int]context.CancelFunc{}}
	ticking, stop := context.WithCancel(context.Background())
	var ticker sync.WaitGroup
	ticker.Go(func() { rec.KeepTicking(ticking) })
	err := s.serve(in)
	s.working.Wait()
	stop()
	ticker.Wait()
	return errors.Join(err, h.Close(), w.failed())
}

// server carries out the requests of one process, each in its own goroutine.
type server struct {
	house   *House
	out     *frameWriter
	working sync.WaitGroup

	mu       sync.Mutex
	inFlight map[int]context.CancelFunc // guarded by mu
}

func (s *server) serve(in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxFrame)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	for lines.Scan() {
		var r request
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return fmt.Errorf("actor: request %q: %w", lines.Bytes(), err)
		}
		if r.Stop {
			s.stop(r.N)
			continue
		}
		asking, stop := context.WithCancel(ctx)
		s.mu.Lock()
		s.inFlight[r.N] = stop
		s.mu.Unlock()
		s.working.Go(func() {
			v, err := s.house.do(asking, r.Ask)
			s.stop(r.N)
			s.out.answer(r.N, v, err)
		})
	}
	return lines.Err()
}

// stop cancels a request, or forgets it when it is done.
func (s *server) stop(n int) {
	s.mu.Lock()
	stop := s.inFlight[n]
	delete(s.inFlight, n)
	s.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// frameWriter writes each frame immediately, so that no record is lost when the process is killed.
type frameWriter struct {
	mu  sync.Mutex
	w   io.Writer
	buf []byte // guarded by mu
	err error  // guarded by mu; the first

	enc     history.Encoder // used by the recorder
	scratch []byte          // used by the recorder
}

func (w *frameWriter) write(kind byte, body []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.buf = appendFrame(w.buf[:0], kind, body)
	if _, err := w.w.Write(w.buf); err != nil && w.err == nil {
		w.err = err
	}
}

// Record implements Sink.
func (w *frameWriter) Record(r *history.Record) {
	w.scratch = w.enc.Append(w.scratch[:0], r)
	w.write(frameRecord, w.scratch)
}

// Time implements Sink.
func (w *frameWriter) Time(at int64) {
	w.scratch = binary.BigEndian.AppendUint64(w.scratch[:0], uint64(at))
	w.write(frameTime, w.scratch)
}

// End implements Sink.
func (w *frameWriter) End() {}

func (w *frameWriter) answer(n int, v any, err error) {
	a := answer{N: n}
	if err == nil && v != nil {
		a.Data, err = json.Marshal(v)
	}
	if err != nil {
		a.Error = err.Error()
	}
	body, err := json.Marshal(a)
	if err != nil {
		body = fmt.Appendf(nil, `{"n":%d,"error":%q}`, n, err)
	}
	w.write(frameAnswer, body)
}

func (w *frameWriter) failed() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

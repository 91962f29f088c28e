package meshcmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// inputBufferSize is the capacity of a pipe on Linux.
	inputBufferSize = 64 << 10
	// maxLine is how much of a line is stored. With its topic, that is already too much for a message.
	maxLine = node.DefaultMessage
)

// publishLines publishes the input through all, and prints how many lines that were.
func (p *publisher) publishLines(ctx context.Context, n *zyre.Node, all *fanout.Fanout, out *console.Printer) error {
	defer lifecycle.DropEvents(n)()
	sending := context.WithoutCancel(ctx) // A signal ends the input, but the lines that were read are still sent.
	withoutWaiting := clock.Canceled(ctx)
	unheard := 0
	hadSubscriber := true
	count, err := p.eachLine(ctx, func(line []byte) error {
		hasSubscriber := n.WaitSubscribers(withoutWaiting, p.topic, 1) == nil
		if err := all.Publish(sending, p.topic, line); err != nil {
			return err
		}
		if !hasSubscriber {
			unheard++
		}
		if hadSubscriber && !hasSubscriber {
			lookup.Warn(p.stderr, "the last subscriber has left, so lines are lost until another one starts")
		}
		hadSubscriber = hasSubscriber
		return nil
	})
	p.isEmpty = count == 0
	out.Object(jsonPublished{Type: "SENT", Topic: p.topic, Lines: &count})
	_ = out.Flush() // WithNode reports a failure.
	return errors.Join(err, lifecycle.Undelivered(unheard, fmt.Sprintf("%q had no subscribers at the time", p.topic)))
}

// retainLines makes each line the topic's retained value, and keeps the last one until ctx is done.
func (p *publisher) retainLines(ctx context.Context, n *zyre.Node, out *console.Printer) error {
	out.ReadyLine(n)
	_ = out.Flush() // Diagnostics never fail.
	count, err := p.eachLine(ctx, func(line []byte) error { return n.PublishRetained(p.topic, line) })
	if err != nil {
		return err
	}
	out.Object(jsonPublished{Type: "SENT", Topic: p.topic, Retained: true, Lines: &count})
	_ = out.Flush()
	<-ctx.Done()
	return nil
}

// eachLine passes each line of the input to publish, which may keep it, until the input ends or ctx is done. It
// returns the number of published lines. A line that is too large is skipped, and causes an error at the end.
func (p *publisher) eachLine(ctx context.Context, publish func(line []byte) error) (count int, err error) {
	raw := bufio.NewReaderSize(lifecycle.InterruptibleInput(ctx, p.stdin), inputBufferSize)
	input := bufio.NewReaderSize(console.Decoded(raw), inputBufferSize)
	skipped := 0
	for isLast := false; !isLast && err == nil; {
		line, readErr := readLine(input, maxLine)
		isLast = readErr != nil
		switch {
		case isLast && !errors.Is(readErr, io.EOF):
			err = fmt.Errorf("reading standard input after %s: %w", console.Count(count+skipped, "line"), readErr)
		case isLast && len(line) == 0:
		case isLast && ctx.Err() != nil: // A part of a value would be a wrong value.
			err = fmt.Errorf("interrupted in the middle of line %d, which was not published", count+skipped+1)
		default:
			err = publish(line)
			if errors.Is(err, zyre.ErrTooLarge) {
				skipped++
				lookup.Warn(p.stderr, fmt.Sprintf("skipping line %d, which is too large", count+skipped))
				err = nil
			} else if err == nil {
				count++
			}
		}
	}
	return count, errors.Join(err, lifecycle.Undelivered(skipped, fmt.Sprintf("a line and its topic must be smaller than %d MiB", maxLine>>20)))
}

// readLine returns at most limit bytes of the next line, without its LF or CRLF. With an error, it returns
// what has followed the last LF.
func readLine(input *bufio.Reader, limit int) (line []byte, err error) {
	for {
		piece, err := input.ReadSlice('\n')
		line = append(line, piece[:min(len(piece), limit-len(line))]...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if text, hasEnding := bytes.CutSuffix(line, []byte("\n")); hasEnding {
			line = bytes.TrimSuffix(text, []byte("\r"))
		}
		return line, err
	}
}

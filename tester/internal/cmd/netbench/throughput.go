package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

const (
	linkRate    = 100_000_000 // bits per second, in each direction of each cable
	whisperSize = 64 << 10
)

// A transfer sends data from a to b.
type transfer struct {
	name      string
	send      func(ctx context.Context, l *lan) (bytesPerSecond float64, err error)
	encrypted bool
}

var transfers = []transfer{
	{name: "whispers of 64 KiB", send: sendWhispers},
	{name: "whispers of 64 KiB, encrypted", send: sendWhispers, encrypted: true},
	{name: "a file", send: sendFile},
	{name: "a file, encrypted", send: sendFile, encrypted: true},
}

func printThroughput(ctx context.Context) error {
	fmt.Printf("| %d MB at 100 Mbit/s, median of %d | direct | relayed | relayed / direct |\n|---|---|---|---|\n", *megabytes, *pairs)
	for _, t := range transfers {
		mbits := map[bool][]float64{} // by whether the path is relayed
		for range *pairs {
			for _, relayed := range []bool{false, true} {
				rate, err := withLAN(ctx, t.encrypted, func(ctx context.Context, l *lan) (float64, error) {
					return t.measure(ctx, l, relayed)
				})
				if err != nil {
					return fmt.Errorf("%s: %w", t.name, err)
				}
				mbits[relayed] = append(mbits[relayed], rate*8/1e6)
			}
		}
		direct := median(mbits[false])
		relayed := median(mbits[true])
		fmt.Printf("| %s | %.1f Mbit/s | %.1f Mbit/s | %.2f |\n", t.name, direct, relayed, relayed/direct)
	}
	return nil
}

// measure leaves only one possible path: without isolation, no relay runs.
func (t transfer) measure(ctx context.Context, l *lan, relayed bool) (float64, error) {
	for _, h := range []*netlab.Host{l.a, l.b, l.relay} {
		if err := h.Throttle(ctx, iface, linkRate); err != nil {
			return 0, err
		}
	}
	if relayed {
		if err := l.isolate(ctx); err != nil {
			return 0, err
		}
	}
	return t.send(ctx, l)
}

func sendWhispers(ctx context.Context, l *lan) (float64, error) {
	count := strconv.Itoa(*megabytes * 1e6 / whisperSize)
	sink, err := l.start(ctx, l.b, "bench", "sink", count)
	if err != nil {
		return 0, err
	}
	if _, err := l.start(ctx, l.a, "bench", "flood", count, strconv.Itoa(whisperSize), "--batch", "1"); err != nil {
		return 0, err
	}
	line, err := sink.await("whisper_rate")
	if err != nil {
		return 0, err
	}
	var perSecond float64
	_, err = fmt.Sscanf(line, "whisper_rate %f", &perSecond)
	return perSecond * whisperSize, err
}

// sendFile measures from the receiver's first progress report, so that it leaves out discovery.
func sendFile(ctx context.Context, l *lan) (float64, error) {
	data := make([]byte, *megabytes*1e6)
	_, _ = rand.Read(data) // it never fails; random bytes cannot be compressed
	if err := os.WriteFile(filepath.Join(l.dir, "file"), data, 0o600); err != nil {
		return 0, err
	}
	receiver, err := l.startReady(ctx, l.b, "receive", "inbox")
	if err != nil {
		return 0, err
	}
	if _, err := l.startReady(ctx, l.a, "publish", "file", "--wait", runTimeout.String()); err != nil {
		return 0, err
	}
	line, err := receiver.await(`"PROGRESS"`)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	var progress struct{ Offset int }
	if err := json.Unmarshal([]byte(line), &progress); err != nil {
		return 0, err
	}
	_, err = receiver.await(`"DELIVERED"`)
	return float64(len(data)-progress.Offset) / time.Since(began).Seconds(), err
}

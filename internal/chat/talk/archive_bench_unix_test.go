//go:build unix

package talk

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/people"
)

// BenchmarkArchive measures a chat that keeps everything. Its room gets 200,000 messages in three years, and the
// smaller histories are the beginning of that one, so that all have the same number of recent messages.
func BenchmarkArchive(b *testing.B) {
	for _, size := range []int{12_500, 50_000, 200_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			d := newDiary(b, Forever)
			d.fill(size)
			b.Run("start", func(b *testing.B) { benchmarkStart(b, d) })
			b.Run("search", func(b *testing.B) {
				measure(b, func() {}, func() {
					if found := search(d.host, "no such words", 50); len(found) > 0 {
						b.Fatalf("found %v", found)
					}
				})
			})
			b.Run("search with many matches", func(b *testing.B) {
				measure(b, func() {}, func() {
					found, _ := d.host.Search("e", Message{}, 50)
					if _, hasOlder := d.host.Search("e", found[0], 50); !hasOlder {
						b.Fatal("there are only two pages")
					}
				})
			})
			b.Run("delete", func(b *testing.B) { benchmarkDelete(b, d) })
			b.Run("say100", func(b *testing.B) {
				measure(b, func() { d.events.Take() }, func() {
					for range 100 {
						d.say("a new message")
					}
					d.must(d.Save())
				})
			})
		})
	}
}

// measure repeats a step, and also reports the CPU time of the process, which other programs affect less.
func measure(b *testing.B, prepare, step func()) {
	cpuTime := func() time.Duration {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	var spent time.Duration
	for b.Loop() {
		b.StopTimer()
		prepare()
		b.StartTimer()
		before := cpuTime()
		step()
		spent += cpuTime() - before
	}
	b.ReportMetric(spent.Seconds()*1000/float64(b.N), "cpu-ms/op")
}

// fill adds signed messages by the host and nine others, as if the chat had been running.
func (d *diary) fill(count int) {
	const interval = 3 * 365 * day / 200_000
	for i := range count {
		d.advance(interval)
		text := fmt.Sprintf("this is message %d, which is as long as most are", i)
		if i%10 == 0 {
			d.say(text)
		} else {
			r := record{Room: FirstRoom, From: Address{Node: bobID}, Name: "bob", Order: d.clock.Load(), Time: d.clock.Load() / 1000, Text: text}
			r.Sign(signingKey(byte(i % 10)))
			d.mu.Lock()
			d.merge(&peer{Peer: &people.Peer{ID: bobID}}, r, 0)
			d.mu.Unlock()
		}
		if i%5000 == 0 {
			d.tidy()
			d.events.Take()
		}
	}
	d.tidy()
	d.restart(Options{})
	if got := len(d.host.Messages(FirstRoom, -1)); got != count {
		d.t.Fatalf("the chat has %d of %d messages", got, count)
	}
}

func benchmarkStart(b *testing.B, d *diary) {
	heap := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc) / (1 << 20)
	}
	measure(b, d.stop, func() { d.start(Options{}) })
	d.events.Take()
	d.must(d.Save())
	b.ReportMetric(heap(), "MiB-heap")
}

func benchmarkDelete(b *testing.B, d *diary) {
	var own []string
	for _, m := range d.Archived(FirstRoom) {
		if m.Own {
			own = append(own, m.ID)
		}
	}
	own = own[len(own)/2:]
	var rewritten int64
	before := d.segmentFiles()
	count := func() {
		_, size := d.rewrittenSince(before)
		rewritten += size
		before = d.segmentFiles()
	}
	measure(b, count, func() {
		d.must(d.host.Delete(b.Context(), own[0]))
		own = own[1:]
	})
	count()
	b.ReportMetric(float64(rewritten>>10)/float64(b.N), "KiB-of-archive/op")
}

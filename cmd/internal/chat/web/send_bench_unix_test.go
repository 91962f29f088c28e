//go:build unix

package web

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// BenchmarkSend measures the requests with which the window sends a message, marks its conversation as read, and
// updates the sidebar. It also reports the CPU time of the process, which other programs affect less.
func BenchmarkSend(b *testing.B) {
	defer func(messages, queries rateLimit) { messageRate, queryRate = messages, queries }(messageRate, queryRate)
	messageRate, queryRate = rateLimit{}, rateLimit{}
	cpuTime := func() time.Duration {
		var usage syscall.Rusage
		check.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	for _, archived := range []int{0, 50_000} {
		b.Run(fmt.Sprint("archived=", archived), func(b *testing.B) {
			chat, person, party := startArchivist(b, b.TempDir(), archived)
			w, _ := startWindow(b, serve(b, chat, Options{}))
			ann := openWindow(b, w)
			sent := 0
			send := func(to conversation) func(*testing.B) {
				return func(b *testing.B) {
					before := cpuTime()
					for b.Loop() {
						sent++
						ann.say(to, fmt.Sprint("message ", sent))
						ann.ask(request{Do: "seen", Conversation: to, Order: 1 << 53})
						ann.ask(request{Do: "summarize"})
					}
					b.ReportMetric((cpuTime()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
				}
			}
			b.Run("room", send(office))
			b.Run("person", send(person))
			b.Run("party", send(party))
		})
	}
}

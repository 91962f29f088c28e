package memnet

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestTraceReportsTheLifeOfAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		var got []string
		p.net.Trace(func(line string) { got = append(got, line) })
		dialed, accepted := p.connect()
		check.Must(dialed.Write([]byte("\x00HELLO\x01")))
		dialed.Close()
		time.Sleep(time.Second)
		accepted.Close()
		p.net.Trace(nil)
		const a, b = "a 10.0.0.1:49153 -> 10.0.0.2:1: ", "b 10.0.0.2:1 <- 10.0.0.1:49153: "
		want := []string{a + "connects", a + "sends 7 bytes HELLO", a + "sends FIN", b + syscall.ECONNRESET.Error(), b + "sends a reset"}
		if !slices.Equal(got, want) {
			t.Errorf("got\n%q\nwant\n%q", got, want)
		}
	})
}

func TestWatchReportsSegmentsOnlyWhenTheyArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		dialed, accepted := p.connect()
		var got []string
		p.net.Watch(func(d Delivery) {
			got = append(got, fmt.Sprint(d.From.name, d.To.name, " ", string(d.Data), " ", d.Conn == dialed))
		})
		p.net.Cut(p.a.host, p.b.host)
		check.Must(dialed.Write([]byte("held")))
		time.Sleep(time.Millisecond)
		check.Must(accepted.Write([]byte("passes")))
		time.Sleep(time.Second)
		p.net.Heal()
		time.Sleep(2 * time.Second)
		p.net.Watch(nil)
		if want := []string{"ba passes true", "ab held true"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

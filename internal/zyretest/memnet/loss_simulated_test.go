package memnet

import (
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// latency is more than a round trip without loss takes.
const latency = time.Millisecond

// lossyPackets has a row for each kind of packet. The function sends one with the loss, and returns when it has arrived.
var lossyPackets = []struct {
	name string
	send func(p *pair, dialed, accepted net.Conn)
}{
	{"segment", func(_ *pair, dialed, accepted net.Conn) {
		check.Must(dialed.Write([]byte("x")))
		check.Must(accepted.Read(make([]byte, 1)))
	}},
	{"FIN", func(_ *pair, dialed, accepted net.Conn) {
		dialed.Close()
		check.Must(io.ReadAll(accepted))
	}},
	{"reset from outside", func(p *pair, _, accepted net.Conn) {
		p.net.Reset(p.a.host, p.b.host)
		if _, err := accepted.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			p.t.Errorf("got %v, want a reset", err)
		}
	}},
}

func TestLossDelaysItsShareOfPacketsByUpToSevenSeconds(t *testing.T) {
	for _, packet := range lossyPackets {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t)
			var delays []time.Duration
			for range 1000 {
				p.net.SetLoss(Loss{})
				dialed, accepted := p.connect()
				p.net.SetLoss(Loss{TCP: 0.3})
				began := time.Now()
				packet.send(p, dialed, accepted)
				delays = append(delays, time.Since(began).Truncate(latency))
				accepted.Close()
			}
			slices.Sort(delays)
			if late := len(delays) - slices.Index(delays, minRetransmit); late < 250 || late > 350 {
				t.Errorf("%s: %d of 1000 are late, want about 300", packet.name, late)
			}
			const ms = time.Millisecond
			want := []time.Duration{0, 200 * ms, 600 * ms, 1400 * ms, 3000 * ms, 6200 * ms, MaxLossDelay}
			if got := slices.Compact(delays); !slices.Equal(got, want) {
				t.Errorf("%s: the delays are %v, want %v", packet.name, got, want)
			}
		})
	}
}

func TestLossDelaysEachPacketOfTheHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		p.net.SetLoss(Loss{TCP: 0.5})
		var dials, accepts []time.Duration
		for range 1000 {
			began := time.Now()
			dialed := check.Must(p.a.Dial(t.Context(), "tcp", "b:1"))
			dials = append(dials, time.Since(began).Truncate(latency))
			began = time.Now()
			check.Must(p.listener.Accept()).Close()
			accepts = append(accepts, time.Since(began))
			dialed.Close()
		}
		for _, want := range []time.Duration{0, time.Second, 3 * time.Second, MaxLossDelay} {
			if !slices.Contains(dials, want) {
				t.Errorf("no dial takes %v", want)
			}
		}
		if got := slices.Max(dials); got != 2*MaxLossDelay {
			t.Errorf("the slowest dial takes %v, want the longest delay of both SYN and SYN-ACK", got)
		}
		if got := slices.Max(accepts); got != MaxLossDelay {
			t.Errorf("the latest Accept returns %v after its dial, want %v", got, MaxLossDelay)
		}
	})
}

func TestLossKeepsTheOrderWithinAConnectionOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		first, firstPeer := p.connect()
		second, secondPeer := p.connect()
		p.net.SetLoss(Loss{TCP: 0.1})
		var sent []byte
		var firstLags, secondLags bool
		for i := range byte(200) {
			sent = append(sent, i)
			check.Must(first.Write([]byte{i}))
			check.Must(second.Write([]byte{i}))
			time.Sleep(100 * time.Millisecond)
			lead := first.(*conn).Unconfirmed() - second.(*conn).Unconfirmed()
			firstLags = firstLags || lead > 0
			secondLags = secondLags || lead < 0
		}
		if !firstLags || !secondLags {
			t.Errorf("the first connection lags: %t, the second: %t; want each at some time", firstLags, secondLags)
		}
		first.Close()
		second.Close()
		for _, peer := range []net.Conn{firstPeer, secondPeer} {
			if got := check.Must(io.ReadAll(peer)); !slices.Equal(got, sent) {
				t.Errorf("got %v, want the bytes in order, and before the end", got)
			}
		}
	})
}

func TestAResetIsLateOrLostUntilThePeerSends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		fates := map[string]int{}
		for range 200 {
			p.net.SetLoss(Loss{})
			dialed, accepted := p.connect()
			p.net.SetLoss(Loss{TCP: 0.5})
			accepted.(*conn).SetLinger(0)
			accepted.Close()
			began := time.Now()
			dialed.SetReadDeadline(began.Add(time.Minute))
			_, err := dialed.Read(make([]byte, 1))
			switch {
			case errors.Is(err, os.ErrDeadlineExceeded):
				fates["lost"]++
				dialed.SetReadDeadline(time.Now().Add(time.Minute))
				check.Must(dialed.Write([]byte("x")))
				_, err = dialed.Read(make([]byte, 1))
			case time.Since(began) > latency:
				fates["late"]++
			default:
				fates["on time"]++
			}
			if !errors.Is(err, syscall.ECONNRESET) {
				t.Fatalf("got %v, want a reset", err)
			}
		}
		if len(fates) != 3 {
			t.Errorf("the resets are %v, want some on time, late and lost", fates)
		}
	})
}

func TestLossDropsItsShareOfDatagrams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		p.net.SetLoss(Loss{Datagrams: 0.3})
		sender := check.Must(p.a.ListenPacket("udp", ":1"))
		receiver := check.Must(p.b.ListenPacket("udp", ":1"))
		lost := 0
		for range 1000 {
			check.Must(sender.WriteTo([]byte("x"), receiver.LocalAddr()))
			if len(sources(receiver)) == 0 {
				lost++
			}
		}
		if lost < 250 || lost > 350 {
			t.Errorf("%d of 1000 datagrams are lost, want about 300", lost)
		}
	})
}

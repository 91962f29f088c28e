package apptest

import (
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"time"

	"golang.org/x/net/bpf"
	"golang.org/x/net/ipv4"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

const (
	// tickleInterval exceeds the 500 ms within which Linux answers only one invalid segment.
	tickleInterval = 600 * time.Millisecond
	// tickleTimeout limits the attempts for a peer that stays unreachable.
	tickleTimeout = 15 * time.Minute
	// tickleAck is the acknowledgment number of a tickle, and so the sequence number of a RST that answers it.
	tickleAck = 0x7a797265

	tcpHeaderSize = 20
	tcpSeqOffset  = 4
)

// tickle makes the peers of connections that the host has lost receive a RST, even if they are idle. It sends
// each a "tickle ACK", which has a wrong sequence number. The peer replies with the right one, and the
// host's kernel answers that with a RST. These are ordinary packets that other faults may drop, so they are
// repeated in the background until the peer confirms, with a RST of its own, that the connection is gone.
func (h *host) tickle(ctx context.Context, lost []connection) error {
	if len(lost) == 0 {
		return nil
	}
	conn, err := h.listenRaw(ctx)
	if err != nil {
		return err
	}
	// The socket would otherwise receive a copy of all the host's TCP traffic.
	onlyConfirmations, err := bpf.Assemble([]bpf.Instruction{
		bpf.LoadAbsolute{Off: ipv4.HeaderLen + tcpSeqOffset, Size: 4},
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: tickleAck, SkipFalse: 1},
		bpf.RetConstant{Val: ipv4.HeaderLen + tcpHeaderSize},
		bpf.RetConstant{Val: 0},
	})
	if err == nil {
		err = ipv4.NewPacketConn(conn).SetBPF(onlyConfirmations)
	}
	if err != nil {
		return errors.Join(err, conn.Close())
	}
	go repeatTickles(ctx, conn, lost)
	return nil
}

// repeatTickles sends tickles until all are confirmed, and then closes conn.
func repeatTickles(ctx context.Context, conn *net.IPConn, lost []connection) {
	defer conn.Close()
	type key struct {
		localPort uint16
		peer      netip.AddrPort
	}
	pending := map[key]connection{}
	for _, c := range lost {
		pending[key{c.local.Port(), c.peer}] = c
	}
	ctx, cancel := context.WithTimeout(ctx, tickleTimeout)
	defer cancel()
	reply := make([]byte, ipv4.HeaderLen+tcpHeaderSize)
	for len(pending) > 0 && ctx.Err() == nil {
		for _, c := range pending {
			_, _ = conn.WriteToIP(c.tickleSegment(), &net.IPAddr{IP: c.peer.Addr().AsSlice()}) // The next round retries.
		}
		_ = conn.SetReadDeadline(time.Now().Add(tickleInterval)) // It fails only if conn is closed.
		for {
			_, from, err := conn.ReadFromIP(reply)
			if err != nil {
				break
			}
			address, _ := netip.AddrFromSlice(from.IP.To4())
			peer := netip.AddrPortFrom(address, binary.BigEndian.Uint16(reply))
			delete(pending, key{binary.BigEndian.Uint16(reply[2:]), peer})
		}
	}
}

// tickleSegment returns a TCP header with the flag ACK and a random sequence number. Its checksum covers
// c.local, so the peer ignores it while the host has another address.
func (c connection) tickleSegment() []byte {
	const flagACK = 0x10
	const checksumOffset = 16
	segment := make([]byte, tcpHeaderSize)
	binary.BigEndian.PutUint16(segment, c.local.Port())
	binary.BigEndian.PutUint16(segment[2:], c.peer.Port())
	binary.BigEndian.PutUint32(segment[tcpSeqOffset:], rand.Uint32())
	binary.BigEndian.PutUint32(segment[8:], tickleAck)
	segment[12] = tcpHeaderSize / 4 << 4
	segment[13] = flagACK
	pseudoHeader := slices.Concat(c.local.Addr().AsSlice(), c.peer.Addr().AsSlice(), []byte{0, unix.IPPROTO_TCP, 0, tcpHeaderSize})
	var sum uint32
	for word := range slices.Chunk(append(pseudoHeader, segment...), 2) {
		sum += uint32(binary.BigEndian.Uint16(word))
		sum = sum&0xffff + sum>>16
	}
	binary.BigEndian.PutUint16(segment[checksumOffset:], ^uint16(sum))
	return segment
}

// listenRaw opens a raw TCP socket in the host's network namespace.
func (h *host) listenRaw(ctx context.Context) (conn *net.IPConn, err error) {
	name, err := h.tool(ctx, "ip", "netns", "identify")
	if err != nil {
		return nil, err
	}
	// After an error, the thread stays locked and exits with its goroutine.
	var group errgroup.Group
	group.Go(func() (err error) {
		runtime.LockOSThread()
		if err := enterNamespace("/run/netns/" + name); err != nil {
			return err
		}
		conn, err = net.ListenIP("ip4:tcp", nil)
		// PID 1 is the sandbox, which is in the lab's own namespace.
		if err := enterNamespace("/proc/1/ns/net"); err != nil {
			return err
		}
		runtime.UnlockOSThread()
		return err
	})
	err = group.Wait()
	return conn, err
}

// enterNamespace moves the calling thread to a network namespace.
func enterNamespace(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return os.NewSyscallError("setns", unix.Setns(int(file.Fd()), unix.CLONE_NEWNET))
}

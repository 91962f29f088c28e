package beacon

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// onLoopback returns a sender without a source address that only sends on the loopback
// interface. It checks that before anything is sent.
func onLoopback(t *testing.T) *sender {
	t.Helper()
	s := &sender{key: senderKey{addr: netip.IPv4Unspecified(), index: loopback(t).Index}}
	t.Cleanup(s.close)
	if err := s.ready(time.Now()); err != nil {
		t.Fatal(err)
	}
	var got int
	var err error
	if e := s.out.raw.Control(func(fd uintptr) {
		got, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_UNICAST_IF)
	}); e != nil || err != nil {
		t.Skipf("the interface of a socket cannot be asked: %v, %v", e, err)
	}
	var b [4]byte
	binary.NativeEndian.PutUint32(b[:], uint32(got))
	if i := int(binary.BigEndian.Uint32(b[:])); i != s.key.index {
		t.Fatalf("the socket leaves by interface %d, want %d", i, s.key.index)
	}
	return s
}

func TestDatagramsLeaveByTheInterfaceOfTheirPath(t *testing.T) {
	port := freePort(t)
	e := newEar()
	open(t, port, e)
	// The socket is bound to loopback, although no route for this address leads there.
	everybody := netip.AddrPortFrom(limitedBroadcast, uint16(port))
	if err := onLoopback(t).send([]byte("hello"), everybody, time.Now()); err != nil {
		t.Fatal(err)
	}
	e.expect(t, "hello")
}

func TestDirectedBroadcastFallsBackToLimitedBroadcast(t *testing.T) {
	for _, tt := range []struct {
		to       string
		first    error // error of the first send
		second   error // error of the second send
		want     error
		attempts string
	}{
		{"10.0.0.255:5670", nil, nil, nil, "10.0.0.255:5670 "},
		{"10.0.0.255:5670", unix.ENETUNREACH, nil, nil, "10.0.0.255:5670 255.255.255.255:5670 "},
		{"10.0.0.255:5670", unix.EACCES, unix.ENETDOWN, unix.EACCES, "10.0.0.255:5670 255.255.255.255:5670 "},
		{"10.0.0.255:5670", unix.ENOBUFS, nil, unix.ENOBUFS, "10.0.0.255:5670 "},
		{"255.255.255.255:5670", unix.EPERM, nil, unix.EPERM, "255.255.255.255:5670 "},
		{"127.255.255.255:5670", unix.EPERM, nil, unix.EPERM, "127.255.255.255:5670 "},
	} {
		attempts, results := "", []error{tt.first, tt.second}
		err := deliver(func(_ []byte, to netip.AddrPort) error {
			attempts += to.String() + " "
			err := results[0]
			results = results[1:]
			return err
		}, nil, netip.MustParseAddrPort(tt.to))
		if err != tt.want || attempts != tt.attempts {
			t.Errorf("to %s, refused with %v: %v after %q, want %v after %q", tt.to, tt.first, err, attempts, tt.want, tt.attempts)
		}
	}
}

func TestTransientErrorsKeepTheSocket(t *testing.T) {
	for err, want := range map[error]bool{
		unix.EAGAIN: true, unix.ENOBUFS: true, unix.ENOMEM: true,
		unix.ENETDOWN: false, unix.ENETUNREACH: false, unix.EPERM: false, unix.EADDRNOTAVAIL: false, unix.EINVAL: false,
	} {
		if isTransient(err) != want {
			t.Errorf("passing(%v) = %v", err, !want)
		}
	}
}

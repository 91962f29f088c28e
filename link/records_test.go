package link

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

var (
	prefersAES    = record.Offer{byte(record.AES256GCM), byte(record.ChaCha20Poly1305)}
	prefersChaCha = record.Offer{byte(record.ChaCha20Poly1305), byte(record.AES256GCM)}
	standardOnly  = record.Offer{}
)

// offering returns the configurations of two encrypted ends with these offers.
func offering(t testing.TB, client, server record.Offer) (d, r Config) {
	t.Helper()
	d, r = curveConfigs(t)
	d.mechanism, r.mechanism = curveMechanism{client}, curveMechanism{server}
	return d, r
}

// overCiphers runs a test with each way to encrypt a connection.
func overCiphers(t *testing.T, test func(t *testing.T, d, r Config)) {
	for name, offer := range map[string]record.Offer{"aes": prefersAES, "chacha": prefersChaCha, "standard": standardOnly} {
		t.Run(name, func(t *testing.T) {
			d, r := offering(t, offer, offer)
			test(t, d, r)
		})
	}
}

func TestCipherNegotiation(t *testing.T) {
	for name, tt := range map[string]struct {
		client, server record.Offer
		want           string
	}{
		"both accelerate AES":      {prefersAES, prefersAES, "aes-256-gcm"},
		"only the client does":     {prefersAES, prefersChaCha, "chacha20-poly1305"},
		"only the server does":     {prefersChaCha, prefersAES, "chacha20-poly1305"},
		"neither does":             {prefersChaCha, prefersChaCha, "chacha20-poly1305"},
		"a standard client":        {standardOnly, prefersAES, "xsalsa20-poly1305"},
		"a standard server":        {prefersAES, standardOnly, "xsalsa20-poly1305"},
		"an unknown cipher first":  {record.Offer{99, byte(record.AES256GCM)}, prefersAES, "aes-256-gcm"},
		"only an unknown cipher":   {record.Offer{99}, prefersAES, "xsalsa20-poly1305"},
		"a client with one cipher": {prefersAES[:1], prefersChaCha, "aes-256-gcm"},
	} {
		t.Run(name, func(t *testing.T) {
			d, r := offering(t, tt.client, tt.server)
			e := connect(t, tcp, d, r)
			if e.d.Cipher() != tt.want || e.a.Cipher() != tt.want {
				t.Errorf("client uses %q and server %q, want %q", e.d.Cipher(), e.a.Cipher(), tt.want)
			}
			e.d.Queue([]byte("there"), nil)
			e.d.Flush()
			sameMessage(t, e.aTape.message(t), "there")
			e.a.Queue([]byte("back"), nil)
			e.a.Flush()
			sameMessage(t, e.dTape.message(t), "back")
		})
	}
	if e := connect(t, tcp, dealer, router); e.d.Cipher() != "" {
		t.Errorf("an unencrypted connection reports %q", e.d.Cipher())
	}
}

func TestClientRejectsACipherThatItDidNotOffer(t *testing.T) {
	for _, choice := range []string{"\x63", "\x02", "\x01\x01"} {
		d, r := offering(t, prefersAES[:1], standardOnly)
		r.Curve.Properties = func(curve.Key, bool) []Property { return []Property{{record.Property, choice}} }
		if atClient, _ := shakeHands(t, tcp, d, r); !errors.Is(atClient, ErrMetadata) {
			t.Errorf("choice %q: %v, want ErrMetadata", choice, atClient)
		}
	}
}

// TestNobodyOnThePathCanDowngrade changes each byte of the offer and of the choice, which are the
// last property in INITIATE and in READY.
func TestNobodyOnThePathCanDowngrade(t *testing.T) {
	d, r := offering(t, prefersAES, prefersAES)
	client, server := pipe(t)
	taps := [2]*wiretap{{Conn: client}, {Conn: server}}
	shake(t, taps[0], taps[1], d, r)
	for way, tap := range taps {
		for back := 1; back <= len(appendProperty(nil, record.Property, string(prefersAES))); back++ {
			at := tap.wrote.Len() - back
			changes := []byte{byte(middleFlip + way*middleWays), byte(at >> 8), byte(at), 3}
			through := func(t testing.TB) (net.Conn, net.Conn) {
				near, first := pipe(t)
				second, far := pipe(t)
				go (&middle{second, first, changes, 0}).pass()
				go (&middle{first, second, changes, 1}).pass()
				return near, far
			}
			atClient, atServer := shakeHands(t, through, d, r)
			if atClient == nil || !errors.Is(errors.Join(atClient, atServer), ErrSecurity) {
				t.Errorf("direction %d, byte %d: client %v, server %v", way, at, atClient, atServer)
			}
		}
	}
}

// randomMessage returns a message whose frames have sizes around the limits of records and buffers.
func randomMessage(rnd *rand.Rand, source []byte) [][]byte {
	sizes := []int{0, 6, 64, 239, 255, smallRecord, minSharedFrame, largeFrame, keepCopied, maxRead, firstBodyAlloc}
	msg := make([][]byte, 1+rnd.IntN(3))
	for i := range msg {
		size := max(0, sizes[rnd.IntN(1+rnd.IntN(len(sizes)))]+rnd.IntN(40)-20)
		msg[i] = source[rnd.IntN(len(source)-size):][:size]
	}
	return msg
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// TestRecordsAcrossRekeying sends in every way that a Conn offers, while records grow from the
// smallest size to the largest, and changes the key after every third record.
func TestRecordsAcrossRekeying(t *testing.T) {
	source := randomBytes(2 * firstBodyAlloc)
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		for _, offer := range []record.Offer{prefersAES, prefersChaCha} {
			client, server := transport(t)
			dialled, accepted := offering(t, offer, offer)
			d, a := shake(t, client, server, dialled, accepted)
			d.records.RecordsPerKey, a.records.RecordsPerKey = 3, 3
			sender, receiver := newTape(), newTape()
			d.Start(sender)
			a.Start(receiver)
			rnd := rand.New(rand.NewPCG(1, 2))
			var sent [][][]byte
			size := 0
			for i := range 400 {
				msg := randomMessage(rnd, source)
				sent = append(sent, msg)
				size += len(bytes.Join(msg, nil))
				if i == 200 {
					sender.written(t, i)
					size = len(bytes.Join(msg, nil))
					d.awaitWriter()
					d.records.sizer.recent.count = 1 << 40
				}
				sendSomehow(d, rnd, msg)
			}
			for i, want := range sent {
				if got := receiver.message(t); !bytes.Equal(encode(got), encode(want)) {
					t.Fatalf("message %d differs", i)
				}
			}
			if got := sender.written(t, 200); got != size {
				t.Errorf("%d bytes reported as written, want %d", got, size)
			}
			d.CloseAfterFlush(time.Now().Add(soon))
			if err := receiver.end(t); err != io.EOF {
				t.Errorf("the connection ended with %v", err)
			}
			sender.end(t)
			if in, out := a.traffic.read.Load(), d.traffic.written.Load(); in != out {
				t.Errorf("%d bytes counted as received, and %d as sent", in, out)
			}
		}
	})
}

func sendSomehow(c *Conn, rnd *rand.Rand, msg [][]byte) {
	switch way := rnd.IntN(4); way {
	case 0, 1:
		c.queueFrames(msg[0], msg[1:], way == 1)
		c.Flush()
	case 2:
		c.QueueLarge(msg[0], msg[1:]).Flush()
	default:
		c.QueueLarge(msg[0], msg[1:]).FlushBlocking()
	}
}

// TestLargeWriteWithRecordsReleasesTheCallersMemory overwrites a message after Flush, while the
// peer has not read it yet.
func TestLargeWriteWithRecordsReleasesTheCallersMemory(t *testing.T) {
	client, server := tcp(t)
	dialled, accepted := curveConfigs(t)
	d, a := shake(t, client, server, dialled, accepted)
	defer d.Close()
	defer a.Close()
	if err := client.(*net.TCPConn).SetWriteBuffer(64 << 10); err != nil {
		t.Fatal(err)
	}
	d.Start(newTape())
	body := randomBytes(2 << 20)
	want := string(body)
	w := d.QueueLarge(whisperHead, [][]byte{body})
	if w.direct != (canVector && d.descriptor != nil) {
		t.Errorf("direct write: %v", w.direct)
	}
	w.Flush()
	clear(body)
	r := newTape()
	a.Start(r)
	sameMessage(t, r.message(t), string(whisperHead), want)
}

// readRecord reads one record and returns the size of its payload.
func readRecord(t *testing.T, r io.Reader) int {
	t.Helper()
	for header := []byte{}; ; {
		header = append(header, 0)
		if _, err := io.ReadFull(r, header[len(header)-1:]); err != nil {
			t.Fatal(err)
		}
		h, err := record.ParseHeader(header)
		if err != nil {
			t.Fatal(err)
		}
		if h.Length > 0 {
			discard(t, r, h.RecordSize()-h.Length)
			return h.Payload
		}
	}
}

func TestOneRecordCarriesWhatIsQueued(t *testing.T) {
	client, server := tcp(t)
	dialled, accepted := curveConfigs(t)
	d, _ := shake(t, client, server, dialled, accepted)
	defer d.Close()
	d.Start(newTape())
	deadline(t, server)
	for _, count := range []int{1, 10, 1} {
		for range count {
			d.Queue(whisperHead, frames("content"))
		}
		d.Flush()
		if got, want := readRecord(t, server), count*len(encode(frames("6bytes", "content"))); got != want {
			t.Errorf("%d messages: a record of %d bytes, want %d", count, got, want)
		}
	}
}

func TestRecordSizeFollowsThroughput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		dialled, accepted := curveConfigs(t)
		d, _ := shake(t, client, server, dialled, accepted)
		defer d.Close()
		d.Start(newTape())
		largest := func(size, bytesPerSecond int) (most int) {
			head := make([]byte, size)
			d.queueFrames(nil, [][]byte{head}, true)
			d.Flush()
			for left := shortHeader + longHeader + size; left > 0; {
				n := readRecord(t, server)
				left -= n
				most = max(most, n)
				<-time.After(time.Duration(n) * time.Second / time.Duration(bytesPerSecond))
			}
			return most
		}
		if got := largest(300_000, 8000); got != smallRecord {
			t.Errorf("records of %d bytes at 64 kbit/s", got)
		}
		if got := largest(1<<20, 125_000); got > 4<<10 {
			t.Errorf("records of %d bytes at 1 Mbit/s", got)
		}
		if got := largest(6<<20, 125_000_000); got != record.MaxPayload {
			t.Errorf("records of %d bytes at 1 Gbit/s", got)
		}
		<-time.After(5 * time.Second)
		if got := largest(50_000, 8000); got != smallRecord {
			t.Errorf("records of %d bytes after a pause", got)
		}
	})
}

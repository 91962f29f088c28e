package link

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// feed passes the chunks to a decoder as a reader would. It returns the messages and commands
// that the decoder found.
func feed(d *decoder, chunks ...[]byte) (msgs [][][]byte, commands []string, err error) {
	d.limits = d.limits.withDefaults()
	d.onCommand = func(body []byte) error {
		commands = append(commands, string(body))
		return nil
	}
	var carry []byte
	for _, chunk := range chunks {
		for len(chunk) > 0 && err == nil {
			b, read := new(Batch), []byte(nil)
			if space := d.large.space(); space != nil {
				n := copy(space, chunk)
				chunk = chunk[n:]
				err = d.filled(b, n)
			} else {
				read = append(bytes.Clone(carry), chunk...)
				chunk = nil
				carry, err = d.decode(b, read)
				carry = bytes.Clone(carry)
				if d.decodeAgain {
					chunk, carry = carry, nil
				}
			}
			for i := range b.Len() {
				var msg [][]byte
				for _, f := range b.Message(i) {
					msg = append(msg, bytes.Clone(f))
				}
				msgs = append(msgs, msg)
			}
			clear(read) // messages must not refer to the read buffer
		}
	}
	return msgs, commands, err
}

// conversation returns messages and a command that together use every form of frame.
func conversation() (wire []byte, msgs [][][]byte) {
	msgs = [][][]byte{
		frames("a"), frames(""), frames("one", "", "three"),
		frames(strings.Repeat("m", 256), strings.Repeat("n", 70_000), "tail"),
		frames(strings.Repeat("o", largeFrame)), frames("last", ""),
	}
	for i, msg := range msgs {
		if i == 3 {
			wire = appendPong(wire, []byte("ctx"))
		}
		wire = append(wire, encode(msg)...)
	}
	return wire, msgs
}

func sameConversation(t *testing.T, got, want [][][]byte) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d messages, want %d", len(got), len(want))
	}
	for i := range want {
		if !slices.EqualFunc(got[i], want[i], bytes.Equal) {
			t.Fatalf("message %d is %.100x, want %.100x", i, got[i], want[i])
		}
	}
}

func TestReadsMayEndAnywhere(t *testing.T) {
	wire, want := conversation()
	for cut := range wire {
		if cut > 2000 && cut%long.Pick(997, 97) != 0 {
			continue // inside large bodies, where all cuts are alike
		}
		msgs, commands, err := feed(new(decoder), wire[:cut], wire[cut:])
		if err != nil || len(commands) != 1 {
			t.Fatalf("cut at %d: %q, %v", cut, commands, err)
		}
		sameConversation(t, msgs, want)
	}
}

func TestReadsMayBeOfAnySize(t *testing.T) {
	wire, want := conversation()
	for _, size := range []int{1, 2, 3, 7, 100, 4096, 16 << 10, 65_000} {
		var chunks [][]byte
		for rest := wire; len(rest) > 0; rest = rest[min(size, len(rest)):] {
			chunks = append(chunks, rest[:min(size, len(rest))])
		}
		d := new(decoder)
		msgs, commands, err := feed(d, chunks...)
		if err != nil || len(commands) != 1 || d.midMessage() {
			t.Fatalf("%d bytes a read: %q, %v", size, commands, err)
		}
		sameConversation(t, msgs, want)
	}
}

func TestFramesAreLimitedInCapacity(t *testing.T) {
	d := &decoder{limits: Limits{}.withDefaults()}
	var b Batch
	if _, err := d.decode(&b, encode(frames("one", "two"))); err != nil {
		t.Fatal(err)
	}
	msg := b.Message(0)
	_ = append(msg[0], 'X', 'X', 'X')
	_ = append(msg, []byte("more"))
	sameMessage(t, b.Message(0), "one", "two")
}

func TestLimitsAreCheckedBeforeTheBody(t *testing.T) {
	limits := Limits{Command: 100, Message: 1000, Frames: 4}
	for name, tt := range map[string]struct {
		wire string
		want error
	}{
		"frame":                     {"02 00000000000003e9", ErrTooLarge},
		"frame of 2^63":             {"02 8000000000000000", ErrTooLarge},
		"frame of 2^64-1":           {"03 ffffffffffffffff", ErrTooLarge},
		"sum of frames":             {"03 00000000000001f4" + strings.Repeat("61", 500) + "02 00000000000001f5", ErrTooLarge},
		"sum that overflows":        {"01 01 61 03 ffffffffffffffff", ErrTooLarge},
		"five frames":               {"0100 0100 0100 0100 0000", ErrTooLarge},
		"command":                   {"06 0000000000000065", ErrTooLarge},
		"command of 2^63":           {"06 8000000000000000", ErrTooLarge},
		"command with MORE":         {"0500", ErrProtocol},
		"reserved flag":             {"0800", ErrProtocol},
		"command without a name":    {"0400", ErrProtocol},
		"command with half a name":  {"0403 055049", ErrProtocol},
		"four frames are not above": {"0100 0100 0100 0000", nil},
		"1000 bytes are not above":  {"03 00000000000001f4" + strings.Repeat("61", 500) + "02 00000000000001f4" + strings.Repeat("61", 500), nil},
	} {
		t.Run(name, func(t *testing.T) {
			wire := unhex(t, tt.wire)
			whole := &decoder{limits: limits}
			if _, _, err := feed(whole, wire); !errors.Is(err, tt.want) {
				t.Errorf("%v, want %v", err, tt.want)
			}
			parts := &decoder{limits: limits}
			if _, _, err := feed(parts, bytes.SplitAfter(wire, nil)...); !errors.Is(err, tt.want) {
				t.Errorf("byte by byte: %v, want %v", err, tt.want)
			}
		})
	}
}

func TestMessagesBeforeAnErrorAreDelivered(t *testing.T) {
	msgs, _, err := feed(new(decoder), append(encode(frames("good")), 0xff))
	if !errors.Is(err, ErrProtocol) || len(msgs) != 1 {
		t.Errorf("%d messages, %v", len(msgs), err)
	}
}

// A long frame takes little memory until its content arrives.
func TestMemoryGrowsOnlyWithReceivedBytes(t *testing.T) {
	const arrived = 100 << 10
	wire := appendHeader(nil, 0, DefaultMessage)
	wire = append(wire, make([]byte, arrived)...)
	var before, after runtime.MemStats
	d := new(decoder)
	runtime.ReadMemStats(&before)
	if _, _, err := feed(d, wire[:9], wire[9:]); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	if grown := after.TotalAlloc - before.TotalAlloc; grown > firstBodyAlloc+4*arrived {
		t.Errorf("%d bytes allocated for a body of which %d have arrived", grown, arrived)
	}
	if c := cap(d.large.body); c > max(firstBodyAlloc, bodyGrowth*arrived) {
		t.Errorf("capacity %d", c)
	}
}

func TestSubscriptionCommandsBecomeMessages(t *testing.T) {
	wire := unhex(t, "040c 09 535542534352494245 aaa2"+"0409 06 43414e43454c aaa2"+"0003 01aaa2")
	msgs, commands, err := feed(&decoder{deliversSubscriptions: true}, wire)
	if err != nil || len(commands) != 0 {
		t.Fatal(commands, err)
	}
	sameConversation(t, msgs, [][][]byte{frames("\x01\xaa\xa2"), frames("\x00\xaa\xa2"), frames("\x01\xaa\xa2")})

	msgs, commands, err = feed(new(decoder), wire[:25])
	if err != nil || len(commands)+len(msgs) != 0 {
		t.Errorf("a socket that does not publish got %q and %q, %v", msgs, commands, err)
	}
	within := append(unhex(t, "010161"), wire...)
	if _, _, err := feed(&decoder{deliversSubscriptions: true}, within); !errors.Is(err, ErrProtocol) {
		t.Errorf("subscription within a message: %v, want ErrProtocol", err)
	}
}

// FuzzFrames splits arbitrary bytes into reads. The split must not change the result, and
// memory must stay in proportion to the input.
func FuzzFrames(f *testing.F) {
	wire, _ := conversation()
	f.Add(wire[:700], uint16(5))
	f.Add(unhex(f, "0106 aaa102020002 0005 68656c6c6f"), uint16(1))
	f.Add(unhex(f, "024000000000000000 61"), uint16(3))
	f.Add(unhex(f, "0100 040a0450494e47012c637478 0000"), uint16(2))
	f.Fuzz(func(t *testing.T, wire []byte, size uint16) {
		if len(wire) > 4<<10 {
			return // longer input is slow and finds nothing new
		}
		sameInReads(t, wire, int(max(size%64, 1)))
	})
}

// sameInReads fails if decoding wire in one piece and in reads of size gives different results.
func sameInReads(t *testing.T, wire []byte, size int) {
	t.Helper()
	one, two := &decoder{deliversSubscriptions: true}, &decoder{deliversSubscriptions: true}
	msgs, commands, err := feed(one, bytes.Clone(wire))
	var chunks [][]byte
	for rest := bytes.Clone(wire); len(rest) > 0; rest = rest[min(size, len(rest)):] {
		chunks = append(chunks, rest[:min(size, len(rest))])
	}
	msgs2, commands2, err2 := feed(two, chunks...)
	if fmt.Sprint(err) != fmt.Sprint(err2) || fmt.Sprint(commands) != fmt.Sprint(commands2) {
		t.Fatalf("whole: %q %v\nin reads of %d: %q %v", commands, err, size, commands2, err2)
	}
	sameConversation(t, msgs2, msgs)
	total := 0
	for _, msg := range msgs {
		for _, frame := range msg {
			total += len(frame)
		}
	}
	if total > len(wire) {
		t.Fatalf("%d bytes of frames out of %d", total, len(wire))
	}
	if held := cap(two.large.body); held > max(firstBodyAlloc, bodyGrowth*len(wire)) {
		t.Fatalf("%d bytes held after %d", held, len(wire))
	}
}

// The largest possible limit causes no overflow.
func TestNoLimitIsTooLargeToCompute(t *testing.T) {
	for _, wire := range []string{"02 7fffffffffffffff 61", "03 7ffffffffffffff0 61", "02 ffffffffffffffff"} {
		d := &decoder{limits: Limits{Message: math.MaxInt64}}
		_, _, err := feed(d, unhex(t, wire))
		if err != nil && !errors.Is(err, ErrTooLarge) || cap(d.large.body) > firstBodyAlloc {
			t.Errorf("%s: %v, %d bytes held", wire, err, cap(d.large.body))
		}
	}
}

func TestMessageEnds(t *testing.T) {
	whole := encode(frames("head", "body"))
	for name, tt := range map[string]struct {
		data []byte
		ends bool
	}{
		"nothing":            {nil, false},
		"part of a header":   {whole[:1], false},
		"the head":           {whole[:6], false},
		"part of the body":   {whole[:len(whole)-1], false},
		"all":                {whole, true},
		"and more":           {append(whole[:len(whole):len(whole)], 1), true},
		"what is no header":  {[]byte{0xff, 0xff}, true},
		"the head of a long": {encode(frames("head", string(make([]byte, largeFrame))))[:readAhead], false},
	} {
		if got := messageEnds(tt.data); got != tt.ends {
			t.Errorf("%s: %v", name, got)
		}
	}
}

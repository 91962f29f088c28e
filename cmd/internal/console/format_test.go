package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestFormattedValues(t *testing.T) {
	colors := Palette{On: true}
	relay := zyre.ID{0xAB, 0xCD, 0xEF}
	for i, c := range [][2]string{
		{usertext.Size(0), "0 bytes"}, {usertext.Size(1023), "1023 bytes"}, {usertext.Size(1024), "1.0 KiB"},
		{usertext.Size(100<<10 - 100), "99.9 KiB"}, {usertext.Size(100 << 10), "100 KiB"}, {usertext.Size(3 << 29), "1.5 GiB"}, {usertext.Size(1 << 50), "1024 TiB"},
		{FormatDuration(time.Millisecond - 1), "999 µs"}, {FormatDuration(time.Millisecond), "1.0 ms"},
		{FormatDuration(9900 * time.Microsecond), "9.9 ms"}, {FormatDuration(10 * time.Millisecond), "10 ms"},
		{FormatDuration(2*time.Second - 1), "1999 ms"}, {FormatDuration(2 * time.Second), "2.0 s"},
		{Count(0, "file"), "0 files"}, {Count(1, "file"), "1 file"}, {Count(2, "file"), "2 files"},
		{Cell(""), "-"}, {Cell("a"), "a"}, {StateWord(zyre.Evasive), "evasive"}, {GroupList([]string{"a", "b\x1b"}), `a, b\x1b`},
		{FitEnd("abcdef", 6), "abcdef"}, {FitEnd("abcdef", 5), "…cdef"},
		{string(usertext.Truncate([]byte("aé"), 3)), "aé"}, {string(usertext.Truncate([]byte("a😀"), 4)), "a"},
		{abbreviated(make([]byte, 400))[1600:], `0"`}, {abbreviated(make([]byte, 401))[1600:], `0"… (401 bytes)`},
		{strings.Join(Wrap("aa bb cc  toolong d", 5), "|"), "aa bb|cc|toolong|d"}, {strings.Join(Wrap("aa bb", 4), "|"), "aa|bb"},
		{PathLabel("direct", zyre.ID{}, "x"), "direct"}, {PathLabel("relay", relay, ""), "relay:ABCDEF"}, {PathLabel("relay", relay, "g\x1b"), `relay:g\x1b`},
		{Identity{Key: "k"}.Remark(), ""}, {Identity{Member: "m"}.Remark(), " (member m)"},
		{Identity{Member: "m\x1b", Roles: []string{"a", "b"}}.Remark(), ` (member m\x1b: a, b)`},
		{OfMember("m", "m"), ""}, {OfMember("n", "m"), " (member m)"},
		{Palette{}.Bad("x"), "x"}, {colors.Bad(""), ""}, {colors.Bad("x"), "\x1b[31mx\x1b[0m"}, {colors.Good("x"), "\x1b[32mx\x1b[0m"},
		{colors.Alarm("x"), "\x1b[33mx\x1b[0m"}, {colors.Name("x"), "\x1b[36mx\x1b[0m"},
		{colors.Strong("x"), "\x1b[1mx\x1b[0m"}, {colors.Faint("x"), "\x1b[2mx\x1b[0m"},
		{string(JSONLine("<\u009b>")), "\"<\\u009b>\"\n"},
		{JSONTime(time.Unix(1<<40, 0)).Format(time.DateOnly), "9999-12-30"}, {JSONTime(time.Unix(0, 0)).UTC().Format(time.DateOnly), "1970-01-01"},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %q, want %q", i, c[0], c[1])
		}
	}
}

func TestOptionalColumns(t *testing.T) {
	rows := [][]string{{"A", "C"}, {"1", "3"}, {"4", "6"}}
	if got := fmt.Sprint(WithColumn(rows, 1, "B", []string{"", ""})); got != "[[A C] [1 3] [4 6]]" {
		t.Errorf("an empty column: %s", got)
	}
	if got := fmt.Sprint(WithColumn(rows, 1, "B", []string{"", "5"}), rows); got != "[[A B C] [1 - 3] [4 5 6]] [[A C] [1 3] [4 6]]" {
		t.Errorf("the new table and the old one: %s", got)
	}
	if got := ColumnsOf([]string{"A", "B", "C"}, "C", "A", "D"); !slices.Equal(got, []int{0, 2}) {
		t.Errorf("columns %v", got)
	}
}

func TestNarrowShrinksTheWidestColumnDownToAMinimum(t *testing.T) {
	for limit, want := range map[int][]int{74: {20, 30, 20}, 73: {20, 29, 20}, 60: {20, 18, 18}, 10: {20, 12, 12}} {
		widths := []int{20, 30, 20}
		if narrow(widths, []int{1, 2}, limit); !slices.Equal(widths, want) {
			t.Errorf("%d columns: %v, want %v", limit, widths, want)
		}
	}
}

func TestParagraphsAreWrappedOnlyOnTerminals(t *testing.T) {
	const text = "123456789 12345678 1"
	for columns, want := range map[int]string{0: "  " + text + "\n", 5: "  123456789 12345678\n  1\n", 21: "  123456789 12345678\n  1\n", 22: "  " + text + "\n"} {
		var out strings.Builder
		p := NewPrinter(&out, false)
		p.W.columns = columns
		p.Paragraph("  ", text)
		if err := p.Flush(); err != nil || out.String() != want {
			t.Errorf("%d columns: %q, %v", columns, &out, err)
		}
	}
}

func TestJSONOfAPeer(t *testing.T) {
	full := zyre.Peer{
		ID: zyre.ID{1}, Name: "n", Headers: map[string]string{"h": "v"}, Endpoint: "e", Groups: []string{"g"},
		State: zyre.Silent, RTT: 3 * time.Millisecond, Path: "relay", Relay: zyre.ID{2}, Cipher: "c",
	}
	want := fmt.Sprintf(`{"type":"PEER","peer":"%s","name":"n","headers":{"h":"v"},"endpoint":"e","groups":["g"],"state":"silent",`+
		`"rtt_us":3000,"path":"relay","relay":"%s","cipher":"c","member":"m"}`+"\n", full.ID, full.Relay)
	if got := string(JSONLine(JSONPeerOf(full, Identity{Member: "m"}))); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got := string(JSONLine(JSONPeerOf(zyre.Peer{}, Identity{})))
	if !strings.Contains(got, `"headers":{},"endpoint":"","groups":[]`) || strings.Contains(got, "relay") {
		t.Errorf("an empty peer is %s", got)
	}
}

func TestMessagesUseTheWordsOfTheCommandLine(t *testing.T) {
	remote := service.Fail(500, "zyre: Config.Name: context canceled")
	for want, err := range map[string]error{
		"dial: interrupted":             fmt.Errorf("zyre: link: dial: %w", context.Canceled),
		"a; b: timed out":               fmt.Errorf("a; content: b: %w", context.DeadlineExceeded),
		"--swim-join and Config.Secret": errors.New("Config.Swim.Seeds and Config.Secret"),
		"--name: " + remote.Error():     fmt.Errorf("zyre: Config.Name: %w", remote),
	} {
		if got := Message(err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUsageErrors(t *testing.T) {
	if err := Usagef("x: %w", io.EOF); !errors.Is(err, io.EOF) || err.Error() != "x: EOF" {
		t.Errorf("got %v", err)
	}
	err := CheckValue("--port", zyre.Config{BeaconPort: 1 << 16})
	if _, isUsage := errors.AsType[*UsageError](err); !isUsage || !strings.HasPrefix(err.Error(), "--port ") {
		t.Errorf("a bad value: %v", err)
	}
	if err := CheckValue("--port", zyre.Config{BeaconPort: 1<<16 - 1}); err != nil || FlagOf("BeaconPort") != "port" {
		t.Errorf("a good value: %v", err)
	}
}

func TestExpandHome(t *testing.T) {
	t.Chdir(t.TempDir())
	hosttest.SetHome(t, "ann")
	for path, want := range map[string]string{"~": "ann", "~/a": "ann/a", "~ann/a": "~ann/a", "a/~": "a/~", "/a": "/a", "": ""} {
		if got := ExpandHome(path); got != want {
			t.Errorf("%q: got %q, want %q", path, got, want)
		}
	}
	if err := os.Mkdir("~", 0o700); err != nil {
		t.Fatal(err)
	}
	if got := ExpandHome("~/a"); got != "~/a" {
		t.Errorf("with a directory of that name: %q", got)
	}
}

func TestFollowStopConditions(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	peer := zyretest.Start(t, zyre.Config{}, node)
	broken, closed := io.Pipe()
	_ = broken.Close()
	for name, c := range map[string]struct {
		out           io.Writer
		returns, want error
	}{
		"enough":        {io.Discard, ErrStop, nil},
		"failure":       {io.Discard, io.EOF, io.EOF},
		"broken output": {closed, nil, io.ErrClosedPipe},
	} {
		if err := peer.Whisper(t.Context(), node.ID(), nil); err != nil {
			t.Fatal(err)
		}
		out := NewPrinter(c.out, false)
		err := Follow(t.Context(), node, out, func(ev *zyre.Event) error {
			if ev.Kind != zyre.Whisper {
				return nil
			}
			out.Event(ev)
			return c.returns
		})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	ignore := func(*zyre.Event) error { return nil }
	out := NewPrinter(io.Discard, false)
	if err := errors.Join(Follow(ctx, node, out, ignore), node.Close(t.Context()), Follow(t.Context(), node, out, ignore)); err != nil {
		t.Errorf("cancellation and closing are not errors: %v", err)
	}
}

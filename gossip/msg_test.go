package gossip

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"
)

const (
	vectorKey    = "000102030405060708090A0B0C0D0E0F"
	vectorValue  = "tcp://192.168.1.10:49152"
	vectorSecure = vectorValue + "|DYC}hbqh=H?^]No>d?uLhxmAWP!-)sO2-.h^mEg:"
)

// vectors were encoded and decoded by CZMQ. This package never writes another ttl than 0.
var vectors = []struct {
	name  string
	frame string
	msg   Msg
	ttl   bool
}{
	{"hello", "aaa00101", Msg{Kind: KindHello}, false},
	{"ping", "aaa00301", Msg{Kind: KindPing}, false},
	{"pong", "aaa00401", Msg{Kind: KindPong}, false},
	{"invalid", "aaa00501", Msg{Kind: KindInvalid}, false},
	{"publish plain", "aaa00201203030303130323033303430353036303730383039304130423043304430453046" +
		"000000187463703a2f2f3139322e3136382e312e31303a343931353200000000", Msg{KindPublish, vectorKey, vectorValue}, false},
	{"publish secure", "aaa00201203030303130323033303430353036303730383039304130423043304430453046" +
		"000000417463703a2f2f3139322e3136382e312e31303a34393135327c4459437d686271683d483f5e5d4e6f3e643f754c68786d415750212d29734f" +
		"322d2e685e6d45673a00000000", Msg{KindPublish, vectorKey, vectorSecure}, false},
	{"publish ttl", "aaa00201016b0000000000001388", Msg{KindPublish, "k", ""}, true},
	{"publish, grown by a later version", "aaa00201016b00000001760000000099", Msg{KindPublish, "k", "v"}, true},
}

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestVectors(t *testing.T) {
	for _, v := range vectors {
		t.Run(v.name, func(t *testing.T) {
			m, err := Parse(unhex(t, v.frame))
			if err != nil || m != v.msg {
				t.Fatalf("read as %v, %v", &m, err)
			}
			again := hex.EncodeToString(m.Append(nil))
			if !v.ttl && again != v.frame {
				t.Errorf("written as %s", again)
			}
			if 2*m.Size() != len(again) {
				t.Errorf("Size is %d, %d bytes were written", m.Size(), len(again)/2)
			}
		})
	}
}

func TestMalformedFrames(t *testing.T) {
	for name, frame := range map[string]string{
		"empty":                      "",
		"short":                      "aaa0",
		"version 2":                  "aaa00202",
		"a ZRE message":              "aaa10101",
		"unknown id":                 "aaa00601",
		"id 0":                       "aaa00001",
		"publish without a body":     "aaa00201",
		"key cut":                    "aaa00201056b",
		"value length cut":           "aaa00201016b000000",
		"value of 4 GiB":             "aaa00201016bffffffff",
		"value cut":                  "aaa00201016b0000000500000000",
		"ttl cut":                    "aaa00201016b00000000000013",
		"empty key":                  "aaa00201000000000000000000",
		"NUL in the key":             "aaa0020102006b0000000000000000",
		"NUL in the value":           "aaa00201016b00000002760000000000",
		"value that eats up the ttl": "aaa00201016b0000000400000000",
	} {
		if m, err := Parse(unhex(t, frame)); !errors.Is(err, ErrMalformed) || m != (Msg{}) {
			t.Errorf("%s: read as %v, %v", name, &m, err)
		}
	}
}

func TestHints(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{vectorKey, vectorValue, vectorValue},
		{strings.ToLower(vectorKey), vectorValue, vectorValue},
		{"{00010203-0405-0607-0809-0a0b0c0d0e0f}", vectorSecure, vectorSecure},
		{vectorKey, "tcp://Host.example:1", "tcp://host.example:1"},
		{vectorKey, "tcp://[2001:db8::1]:1", "tcp://[2001:db8::1]:1"},
		{"node", vectorValue, ""},
		{strings.Repeat("0", 32), vectorValue, ""},
		{vectorKey, "", ""},
		{vectorKey, "|" + vectorSecure[len(vectorSecure)-40:], ""},
		{vectorKey, vectorValue + "|", ""},
		{vectorKey, vectorValue + "|short", ""},
		{vectorKey, vectorValue + "|" + strings.Repeat("~", 40), ""},
		{vectorKey, "inproc://node", ""},
		{vectorKey, "tcp://*:5670", ""},
		{vectorKey, "tcp://0.0.0.0:5670", ""},
		{vectorKey, "tcp://[::]:5670", ""},
		{vectorKey, "tcp://(null):49152", ""},
	} {
		h, err := ParseHint(c.key, c.value)
		switch {
		case c.want == "" && !errors.Is(err, ErrTuple):
			t.Errorf("%s %s: read as %+v, %v", c.key, c.value, h, err)
		case c.want != "" && (err != nil || h.ID.String() != vectorKey || h.Value() != c.want):
			t.Errorf("%s %s: read as %s %s, %v", c.key, c.value, h.ID, h.Value(), err)
		}
	}
}

// A C node with CURVE aborts if a tuple has no key.
func TestFarewellsKeepTheKey(t *testing.T) {
	if f := farewell(vectorSecure); f != vectorSecure[len(vectorValue):] || !isFarewell(f) {
		t.Errorf("the farewell of %s is %q", vectorSecure, f)
	}
	if f := farewell(vectorValue); f != "" || !isFarewell(f) {
		t.Errorf("the farewell of %s is %q", vectorValue, f)
	}
}

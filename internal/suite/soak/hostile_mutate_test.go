//go:build long

package soak

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/zre"
)

// The protocols of connections.
const (
	protocolZRE     = "ZRE"
	protocolReports = "reports" // the reverse direction of a ZRE connection
	protocolFiles   = "files"
	protocolLog     = "log"
)

// layerOf names the layer to which a message belongs.
func layerOf(protocol string, frames [][]byte) string {
	if protocol != protocolZRE {
		return protocol
	}
	m, _ := zre.Parse(frames)
	if m.Group == "X-ZYRE-PATHS" {
		return "paths"
	}
	if len(m.Content) == 0 {
		return "commands"
	}
	line, _, _ := bytes.Cut(m.Content[0], []byte("\n"))
	for _, c := range []struct{ mark, layer string }{
		{"ZTOP1 ", "topics"}, {"ZRST1 ", "roster"}, {"ZKV1 ", "maps"}, {" map/", "maps"},
		{" lease/", "leases"}, {" inbox", "letters"}, {" print", "letters"},
	} {
		if bytes.Contains(line, []byte(c.mark)) {
			return c.layer
		}
	}
	return "services"
}

// verbOf distinguishes the messages of one layer.
func verbOf(protocol string, frames [][]byte) string {
	m, err := zre.Parse(frames)
	switch {
	case protocol == protocolFiles:
		return fmt.Sprintf("%.3x", frames[0]) // FILEMQ's signature and command
	case err != nil:
		return ""
	case len(m.Content) > 0:
		return string(layerVerb.Find(m.Content[0]))
	}
	return fmt.Sprint(m.Kind, " ", pathVerb.FindString(m.Node))
}

var (
	layerVerb = regexp.MustCompile(`^\w+ [A-Z]+`)
	pathVerb  = regexp.MustCompile(`^[a-z]+`)
	number    = regexp.MustCompile(`\d+`)
	word      = regexp.MustCompile(`[\w/.@-]+`)
)

// samplesPerKind is how many messages of each kind a corpus keeps. Recent ones refer to live state.
const samplesPerKind = 4

// A corpus contains real messages. It is safe for concurrent use.
type corpus struct {
	mu    sync.Mutex
	kinds map[string][]*kind // by protocol
}

// A kind is a verb of a layer. Each is chosen equally often, however rare its messages are.
type kind struct {
	layer, verb string
	samples     [][][]byte
}

// newCorpus returns a corpus with the reports that only a node with a slow application sends.
func newCorpus() *corpus {
	c := &corpus{kinds: map[string][]*kind{}}
	for _, text := range []string{"credit,100,65536", "unlimited", "reading"} {
		c.add(protocolReports, encodeZRE(&zre.Msg{Kind: zre.KindLeader, Group: "X-ZYRE-SESSION", Node: text}))
	}
	return c
}

func cloneFrames(frames [][]byte) (clones [][]byte) {
	for _, frame := range frames {
		clones = append(clones, bytes.Clone(frame))
	}
	return clones
}

func (c *corpus) add(protocol string, frames [][]byte) {
	if zre.IsHello(frames[0]) {
		return // a second HELLO would only end the session
	}
	layer, verb := layerOf(protocol, frames), verbOf(protocol, frames)
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.kinds[protocol], func(k *kind) bool { return k.layer == layer && k.verb == verb })
	if i < 0 {
		i = len(c.kinds[protocol])
		c.kinds[protocol] = append(c.kinds[protocol], &kind{layer: layer, verb: verb})
	}
	k := c.kinds[protocol][i]
	k.samples = append(k.samples, cloneFrames(frames))
	if len(k.samples) > samplesPerKind {
		k.samples = slices.Delete(k.samples, 0, 1)
	}
}

// sample returns a copy of a message, or nil if there is none.
func (c *corpus) sample(rng *rand.Rand, protocol string) [][]byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.kinds[protocol]) == 0 {
		return nil
	}
	return cloneFrames(pick(rng, pick(rng, c.kinds[protocol]...).samples...))
}

var (
	extremeNumbers = []string{
		"0", "1", "-1", "255", "65536", "2147483647", "2147483648", "4294967295", "4611686018427387904",
		"9223372036854775807", "-9223372036854775808", "18446744073709551615", "99999999999999999999999", "1e308", "NaN",
	}
	extremeWords = []string{
		"", " ", "\x00", "\n", "\n\n", "\xff\xfe", "#", "+", "*", "/", ".", "..", "../../x", "%s%n", "\x1b[2J", "null", "[]", "{}",
		hostID(0).String(), hostID(1).String(), zre.ID{}.String(), strings.Repeat("a/", 100),
	}
	extremeBytes = []string{
		"\x00", "\x00\x00", "\x00\x00\x00\x00", "\x00\x00\x00\x00\x00\x00\x00\x00", "\x7f\xff\xff\xff", "\x80\x00\x00\x00",
		"\xff", "\xff\xff", "\xff\xff\xff\xff", "\xff\xff\xff\xff\xff\xff\xff\xff", "\x7f\xff\xff\xff\xff\xff\xff\xff",
		"\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", // the largest varint
	}
)

// fieldsSize is the size of the start of a frame, where its fields are. The rest is mostly payload.
const fieldsSize = 300

// mutateBytes changes b in one way, and may reuse its memory.
func mutateBytes(rng *rand.Rand, b []byte) []byte {
	fields := b[:min(len(b), fieldsSize)]
	replace := func(pattern *regexp.Regexp, with string) []byte {
		found := pattern.FindAllIndex(fields, -1)
		if len(found) == 0 {
			return append(b, with...)
		}
		at := pick(rng, found...)
		return slices.Replace(b, at[0], at[1], []byte(with)...)
	}
	from := rng.IntN(len(fields) + 1)
	to := from + rng.IntN(len(fields)-from+1)
	switch n := rng.IntN(100); {
	case n < 25:
		return replace(number, pick(rng, extremeNumbers...))
	case n < 40:
		return replace(word, pick(rng, extremeWords...))
	case n < 60:
		copy(b[from:], pick(rng, extremeBytes...))
	case n < 75 && from < len(b):
		b[from] ^= 1 << rng.IntN(8)
	case n < 85:
		return b[:from]
	case n < 92:
		return slices.Delete(b, from, to)
	default:
		return slices.Insert(b, to, bytes.Repeat(b[from:to], pick(rng, 1, 1, 30, 1000))...)
	}
	return b
}

// mutateFrames changes a message in up to three ways. It sometimes changes nothing, because a replay is an
// attack too.
func mutateFrames(rng *rand.Rand, frames [][]byte) [][]byte {
	for range rng.IntN(4) {
		i := max(rng.IntN(len(frames)), rng.IntN(len(frames))) // the first frame often only selects the layer
		switch n := rng.IntN(30); {
		case n == 0 && len(frames) > 1:
			frames = slices.Delete(frames, i, i+1)
		case n == 1:
			frames = slices.Insert(frames, i, bytes.Clone(frames[i]))
		default:
			frames[i] = mutateBytes(rng, frames[i])
		}
	}
	return frames
}

// maxString is the length of ZRE's longest short string.
const maxString = 255

func mutateString(rng *rand.Rand, s string) string {
	b := mutateBytes(rng, []byte(s))
	return string(b[:min(len(b), maxString)])
}

// mutateZRE changes a ZRE message. It rarely damages the encoding, because that ends the session.
func mutateZRE(rng *rand.Rand, frames [][]byte) [][]byte {
	m, err := zre.Parse(frames)
	switch {
	case err != nil:
		return frames
	case rng.IntN(1000) == 0:
		return mutateFrames(rng, frames)
	case len(m.Content) > 0 && rng.IntN(10) > 0:
		m.Content = mutateFrames(rng, m.Content)
	case m.Kind == zre.KindWhisper:
		m.Kind = zre.KindShout
		m.Group = "@map/map"
	case m.Kind == zre.KindShout:
		m.Kind = zre.KindWhisper
	case m.Node != "":
		m.Node = mutateString(rng, m.Node)
	case m.Group != "":
		m.Kind = pick(rng, zre.KindJoin, zre.KindLeave)
		m.Group = pick(rng, m.Group, "@"+mutateString(rng, m.Group))
		m.Group = m.Group[:min(len(m.Group), maxString)]
	}
	return encodeZRE(&m)
}

func encodeZRE(m *zre.Msg) [][]byte { return append([][]byte{zre.AppendHead(nil, m)}, m.Content...) }

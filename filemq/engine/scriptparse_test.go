package engine

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

func parseLink(l *enginetest.Line) Link { return Link(l.Numbered()) }

func serverConfig(l *enginetest.Line) (c ServerConfig) {
	for l.More() {
		setting := l.Part(l.Word())
		switch key := setting.Until("="); key {
		case "pieces":
			c.Pieces = uint16(setting.Number())
		case "from":
			c.PiecesFrom = int64(setting.Number())
		case "timeout":
			c.Timeout = time.Duration(setting.Number()) * time.Second
		case "clients":
			c.Limits.Clients = setting.Number()
		case "subs":
			c.Limits.Subscriptions = setting.Number()
		case "queue":
			c.Limits.QueueBytes = setting.Number()
		case "cache":
			c.Limits.CacheEntries = setting.Number()
		case "chunk":
			c.Limits.Chunk = setting.Number()
		case "credit":
			c.Limits.Credit = setting.Uint64()
		default:
			l.Fail("no key %s", key)
		}
	}
	return c
}

func clientConfig(l *enginetest.Line) (c ClientConfig) {
	c.Seed = 1
	for l.More() {
		setting := l.Part(l.Word())
		switch key := setting.Until("="); key {
		case "interval":
			c.Interval = time.Duration(setting.Number()) * time.Second
		case "links":
			c.Links = true
		case "zstd":
			c.Zstd = true
		case "name":
			c.Name = setting.Word()
		case "cachebytes":
			c.Limits.CacheBytes = setting.Number()
		case "file":
			c.Limits.File = int64(setting.Number())
		case "window":
			c.Limits.Window = setting.Number()
		default:
			l.Fail("no key %s", key)
		}
	}
	return c
}

func parseInput(whole *enginetest.Line) Input {
	l := whole.Part(whole.Until(" error "))
	failure := whole.Rest()
	switch word := l.Word(); word {
	case "accepted":
		link := parseLink(l)
		return &Accepted{Link: link, Remote: netip.MustParseAddrPort("10.0.0.1:" + strconv.Itoa(int(link)))}
	case "lost":
		return &Lost{Link: parseLink(l), Why: l.Rest()}
	case "wrote":
		return &Wrote{Link: parseLink(l), Bytes: l.Number()}
	case "malformed":
		return &Malformed{Link: parseLink(l), Frames: l.Number(), What: "a frame"}
	case "tick", "busy":
		return &Tick{Busy: word == "busy"}
	case "up":
		return &Up{Link: parseLink(l)}
	case "read":
		in := &Read{Link: parseLink(l)}
		for l.After("|"); l.More(); {
			in.Msgs = append(in.Msgs, parseMessage(l.Part(l.Until(" | "))))
		}
		return in
	case "changed", "all":
		in := &Changed{Mount: l.Numbered(), All: word == "all"}
		for l.More() {
			e, _ := parseFile(l)
			in.Entries = append(in.Entries, e)
		}
		return in
	case "early":
		e, _ := parseFile(l)
		e.SHA1 = SHA1{}
		return &Early{Entry: e, Ended: l.Accept("ended")}
	case "loaded":
		in := &Loaded{Link: parseLink(l), Err: errorOf(failure)}
		if failure == "" {
			in.Data = parseLoaded(l)
		}
		if l.Accept("packed") {
			in.Packed = parseLoaded(l)
		}
		return in
	case "prepared":
		return parsePrepared(l, failure)
	case "kept":
		why, never := strings.CutPrefix(failure, "forever: ")
		why, plain := strings.CutPrefix(why, "no pieces: ")
		return &Kept{Serial: uint64(l.Numbered()), Err: errorOf(why), Never: never, Plain: plain, Ended: why == "ended"}
	case "stored":
		return &Stored{}
	case "fetching":
		return &Fetching{Serial: uint64(l.Numbered()), Bytes: int64(l.Number())}
	}
	l.Fail("no such input")
	return nil
}

// errorOf returns the error that a script describes, or nil.
func errorOf(failure string) error {
	if failure == "" {
		return nil
	}
	return errtext.Received(failure, ErrName)
}

func parsePrepared(l *enginetest.Line, failure string) *Prepared {
	in := &Prepared{Sub: l.Numbered(), Serial: uint64(l.Numbered()), Err: errorOf(failure)}
	for l.More() {
		if early := l.Accept("early"); early || l.Accept("pieces") {
			in.Pieces = true
			in.Early = early
		} else if l.Accept("delta") {
			in.Pieces = true
			in.Delta = true
		} else if l.Accept("modes") {
			in.Modes = true
		} else if e, held := parseFile(l); held >= 0 {
			in.Begun = append(in.Begun, Held{e, held})
		} else {
			in.Files = append(in.Files, e)
		}
	}
	return in
}

// parseLoaded reads a number of bytes, or sha1-DIGEST.
func parseLoaded(l *enginetest.Line) []byte {
	if digest, ok := strings.CutPrefix(l.Rest(), "sha1-"); ok {
		sum := SHA1{byte(l.Part(digest).Number())}
		return sum[:]
	}
	return make([]byte, l.Number())
}

// parseFile reads PATH=SIZE@DIGEST:HELD. Without HELD, held is -1.
func parseFile(l *enginetest.Line) (e Entry, held int64) {
	path := l.Until("=")
	e, held = parseContent(l)
	e.Path = path
	return e, held
}

func parseContent(l *enginetest.Line) (e Entry, held int64) {
	if l.Accept("deleted") {
		return Entry{Deleted: true}, -1
	}
	text, modes, _ := strings.Cut(l.Word(), ",")
	e.Modes = modes
	word := l.Part(text)
	size, digest, _ := strings.Cut(word.Until(":"), "@")
	held = -1
	if word.More() {
		held = int64(word.Number())
	}
	e.Size = int64(l.Part(size).Number())
	e.ModTime = time.Unix(1_700_000_000, 5)
	if digest, ok := strings.CutPrefix(digest, "sha256-"); ok {
		e.SHA256 = SHA256{byte(l.Part(digest).Number())}
	} else if digest != "" {
		e.SHA256 = SHA256{byte(l.Part(digest).Number())}
		e.SHA1 = SHA1{e.SHA256[0]}
	}
	return e, held
}

// icanhazOptions has the names and values of the options that each kind of ICANHAZ in a script adds.
var icanhazOptions = map[string][]string{
	"ICANHAZ":        nil,
	"ICANHAZ-PIECES": {optionPieces, "1"},
	"ICANHAZ-EARLY":  {optionPieces, piecesEarly},
	"ICANHAZ-DELTA":  {optionPieces, "1", optionDelta, "1"},
	"ICANHAZ-MODES":  {optionPieces, "1", optionModes, modesWithGroups},
	"ICANHAZ-LIMITS": {optionModes, modesWithGroups, optionLimits, "1"},
	"ICANHAZ-ZSTD":   {optionZstd, "1"},
}

func parseMessage(l *enginetest.Line) wire.Msg {
	for _, k := range []wire.Kind{wire.OHAIOK, wire.ICANHAZOK, wire.HUGZ, wire.HUGZOK, wire.KTHXBAI} {
		if l.Accept(k.String()) {
			return wire.Msg{Kind: k}
		}
	}
	word := l.Word()
	if options, ok := icanhazOptions[word]; ok {
		m := parseICANHAZ(l)
		for pair := range slices.Chunk(options, 2) {
			m.Options.Add(pair[0], pair[1])
		}
		return m
	}
	var m wire.Msg
	switch word {
	case "OHAI":
		m = wire.Hello()
		if l.More() {
			m = wire.Msg{Kind: wire.OHAI, Protocol: l.Word(), Version: uint16(l.Number())}
		}
	case "ICANHAZ-NEW":
		m = wire.Msg{Kind: wire.ICANHAZ, Path: l.Word()}
	case "WHOLE":
		e, _ := parseFile(l)
		m = wire.Msg{Kind: wire.ICANHAZ, Path: e.Path}
		m.Options.Add(optionWhole, e.SHA256.String())
	case "HAS":
		e, bytes := parseFile(l)
		m = wire.Msg{Kind: wire.ICANHAZ, Path: e.Path}
		h := heldFile{complete: bytes < 0, sha256: e.SHA256, path: e.Path}
		m.Options.Add(optionHeld, string(h.append(nil)))
	case "NOM":
		m = wire.Msg{Kind: wire.NOM, Credit: l.Uint64()}
		if l.More() {
			m.Sequence = l.Uint64()
		}
	case "ICANHAZ-CREDIT":
		m = wire.Msg{Kind: wire.ICANHAZ, Path: l.Word()}
		m.Options.Add(optionCredit, l.Word())
	case "ICANHAZ-NAME":
		m = wire.Msg{Kind: wire.ICANHAZ, Path: l.Word()}
		m.Options.Add(optionName, l.Word())
	case "SRSLY":
		m = wire.Msg{Kind: wire.SRSLY, Reason: l.Rest()}
	case "RTFM":
		m = wire.Msg{Kind: wire.RTFM, Reason: l.Rest()}
	case "DELETE":
		// C servers leave old values in these fields.
		m = wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Delete, Name: l.Word(), Offset: 77, Chunk: []byte("stale")}
	case "CHEEZBURGER":
		m = parseBurger(l)
	default:
		l.Fail("no such message")
	}
	return m
}

func parseBurger(l *enginetest.Line) wire.Msg {
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: strings.ReplaceAll(l.Word(), "%20", " ")}
	m.Offset = l.Uint64()
	m.Chunk = make([]byte, l.Number())
	for l.More() {
		switch {
		case l.Accept("end"):
			m.EOF = true
		case l.Accept("abort"):
			m.Headers.Add(headerAbort, "1")
		case l.Accept("pieces"):
			m.Headers.Add(headerPieces, "7000")
		case l.Accept("chmod"):
			m.Headers.Add(headerChmod, "1")
		case l.Accept("delta"):
			m.Headers.Add(headerDelta, "1")
		case l.Accept("early"):
			m.Headers.Add(headerEarly, SHA256{9}.String())
		default:
			e, _ := parseContent(l)
			m.Headers = (&client{modes: true}).headersOf(&e)
		}
	}
	return m
}

func parseICANHAZ(l *enginetest.Line) wire.Msg {
	m := wire.Msg{Kind: wire.ICANHAZ, Path: l.Word()}
	m.Options.Add(optionResync, "1")
	for l.More() {
		if l.Accept("held") {
			m.Options.Add(optionHeld, parseHeldFiles(l))
		} else {
			m.Cache.Add(l.Until("="), SHA1{byte(l.Number())}.String())
		}
	}
	return m
}

// parseHeldFiles reads the rest of the line, and returns the value of the option that lists it.
func parseHeldFiles(l *enginetest.Line) string {
	var held []byte
	for l.More() {
		e, bytes := parseFile(l)
		h := heldFile{complete: bytes == e.Size, sha256: e.SHA256, bytes: bytes, path: e.Path}
		held = h.append(held)
	}
	return string(held)
}

package outfile

import (
	"bytes"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// A Kind is a type of stored file. Its value describes it to users.
type Kind string

// The kinds that are both stored data and the output of a command, and Other for every file that is not stored data.
const (
	Other  Kind = ""
	JobLog Kind = "a job log"
	Trace  Kind = "a tester trace"
	Plan   Kind = "a fault plan"
)

const (
	database    Kind = "a database, such as a log or a letter box"
	databaseAid Kind = "part of a database"
	key         Kind = "a key, a keyring or a certificate"
	secret      Kind = "a passphrase, a token or another secret"
	rosterState Kind = "part of a roster"
	chatState   Kind = "part of a chat's state"
	fileState   Kind = "the record of a directory's files"
	rolloutData Kind = "the state of a roll-out"
	testerState Kind = "a tester write log"
)

// headSize is how much of a file is read to recognize it, in bytes. A keyring may begin with comments.
const headSize = 64 << 10

// magics are the first bytes of stored files. They omit the version, to match the files of later releases too.
var magics = []struct {
	prefix string
	kind   Kind
}{
	{"SQLite format 3\x00", database},
	{"\x37\x7f\x06\x82", databaseAid},                 // -wal
	{"\x37\x7f\x06\x83", databaseAid},                 // -wal of a big-endian machine
	{"\x18\xe2\x2d\x00", databaseAid},                 // -shm
	{"\x00\x2d\xe2\x18", databaseAid},                 // -shm of a big-endian machine
	{"\xd9\xd5\x05\xf9\x20\xa1\x63\xd7", databaseAid}, // -journal
	{"zyre log spool ", databaseAid},
	{"zyre map ", "a shared map"},
	{"zyre-roster ", rosterState},
	{"zyre-addresses ", rosterState},
	{"filemq dirstore ", fileState},
	{`{"id":"#zyre-inventory-`, "a fleet record"},
	{`{"origin":"`, rolloutData},
	{"\x82\xa6format\xaczyre history", Trace},
	{"\x49\x7f\x03\x01\x01\x08writeLog", testerState},
}

type format struct {
	start *regexp.Regexp
	kind  Kind
}

// formats match the beginning of the stored text files that have no magic, or that users may edit.
var formats = sync.OnceValue(func() []format {
	starts := func(pattern string, kind Kind) format {
		return format{regexp.MustCompile(`^(?:` + pattern + `)`), kind}
	}
	const id = `[0-9A-Fa-f]{32}`
	return []format{
		starts(`"?job"?\t"?service"?\t"?input"?\t`, JobLog),
		starts(`(\s*#.*\n)*\s*zyre-plan \d`, Plan),
		starts(`\d+ \d+ `+id+`\s*$`, "a voter's state"),
		starts(id+`\s*$`, "a node ID or a token"),
		starts(`(\s*#.*\n)*\s*`+id+` \S{40}(\s|$)`, "a file of known peers"),
		starts(`[0-9A-Fa-f]{64}\s*$`, key),
		starts(`(\s*#.*\n)*\s*-----BEGIN `, key), // for TLS and NATS
		starts(`([a-z2-7]{5}-){5}[a-z2-7](\s|$)|[A-Z2-7]{26}\s*$`, secret),
		starts(`\{"version":\d+,"invitations":`, rosterState),
		starts(`\{"version":\d+(\}\n\{"entry":|,"(archive|name|kind|port|keep)":)`, chatState),
		starts(`\{"dir":".*"root":"|\{"mesh":\[|`+id+` path=`, chatState),
		starts(`\{"name":"(\\.|[^"\\])*","(sender|sha256)":"`, fileState),
		starts(`\{"file":"(\\.|[^"\\])*","(state|sha256)":"|\{("stopped":true,)?"(turns|installs)":\{`, rolloutData),
		starts(`(\d+\n)+job \d+ [0-9a-f]{16} `, "an index of returned files"),
	}
})

// kindOfContent returns the kind of the file at path by its content. A missing file is Other, and so are
// devices and pipes, which it does not open.
func kindOfContent(path string) (Kind, error) {
	if !isRegular(path) {
		return Other, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return Other, err
	}
	defer file.Close() // read-only, so the error does not matter
	head, err := io.ReadAll(io.LimitReader(file, headSize))
	if err != nil {
		return Other, err
	}
	defer clear(head)
	for _, m := range magics {
		if bytes.HasPrefix(head, []byte(m.prefix)) {
			return m.kind, nil
		}
	}
	text, err := textfile.DecodeStored(head)
	if err != nil {
		text = string(head) // It may be cut within a character, or end with zeros after a power cut.
	}
	return kindOfText(text), nil
}

func kindOfText(text string) Kind {
	for _, f := range formats() {
		if f.start.MatchString(text) {
			return f.kind
		}
	}
	if _, err := curve.ParseCert([]byte(text)); err == nil || beginsWithKey(text) {
		return key
	}
	return Other
}

// beginsWithKey reports whether the first line that is not blank or a comment is an entry of a keyring.
func beginsWithKey(text string) bool {
	for line := range strings.Lines(text) {
		if keys, err := curve.ParseKeys([]byte(line)); err != nil || len(keys) > 0 {
			return err == nil
		}
	}
	return false
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

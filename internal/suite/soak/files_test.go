//go:build long

package soak

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/content"
)

// files checks that every member ends with the last version of what the first two have
// published, and without what they have retracted.
type files struct {
	published [2]map[string][]byte // by host and name; nil if retracted
}

// largeFileSize is above the 4 MiB from which receivers fetch a file in pieces.
const largeFileSize = 4<<20 + 1000

func newFiles() layer { return &files{published: [2]map[string][]byte{{}, {}}} }

func (l *files) start(m *member) error {
	opts := content.Options{Inbox: filepath.Join(m.dir, "in"), Outbox: filepath.Join(m.dir, "out"), Logger: m.log}
	if err := errors.Join(os.MkdirAll(opts.Inbox, 0o700), os.MkdirAll(opts.Outbox, 0o700)); err != nil {
		return err
	}
	c, err := content.Attach(m.node, opts)
	if err != nil {
		return err
	}
	m.atEnd(c.Close)
	if m.host >= len(l.published) {
		return nil
	}
	m.every(20, func(rng *rand.Rand, n int) {
		name := fmt.Sprintf("h%d-%d", m.host, rng.IntN(2))
		var exists bool
		m.locked(func() { exists = l.published[m.host][name] != nil })
		var data []byte
		var err error
		switch {
		case m.largeFiles && n == 2:
			name = fmt.Sprintf("h%d-large", m.host)
			data = make([]byte, largeFileSize)
			rand.NewChaCha8([32]byte{byte(rng.Uint64())}).Read(data)
			err = c.PublishReader(bytes.NewReader(data), name)
		case exists && rng.IntN(4) == 0:
			err = c.Retract(name)
		default:
			data = bytes.Repeat(fmt.Appendln(nil, m.run, n), 1+rng.IntN(5000))
			err = c.PublishReader(bytes.NewReader(data), name)
		}
		if err != nil {
			m.note(func() { m.broken("%s: %v", m.run, err) })
			return
		}
		m.locked(func() { l.published[m.host][name] = data })
	})
	return nil
}

func (l *files) unsettled(w *world) error {
	for host, published := range l.published {
		for name, want := range published {
			for _, m := range w.members {
				got, _ := os.ReadFile(filepath.Join(m.dir, "in", name))
				if m.host != host && !bytes.Equal(got, want) {
					return fmt.Errorf("%s has the file %s as %.20q, want %.20q", m.run, name, got, want)
				}
			}
		}
	}
	return nil
}

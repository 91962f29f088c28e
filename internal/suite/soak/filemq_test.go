//go:build long

package soak

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

// mirror checks that the FILEMQ clients on the other hosts end with the last version of each file that the first
// host serves. It is for worlds without restarts.
type mirror struct {
	stores map[int]*memstore.Store // by host
	files  map[string][]byte
}

func newMirror(*world) layer {
	return &mirror{stores: map[int]*memstore.Store{}, files: map[string][]byte{}}
}

func (l *mirror) start(m *member) error {
	store := memstore.New(memstore.Options{})
	m.locked(func() { l.stores[m.host] = store })
	if m.host == 0 {
		return l.serve(m, store)
	}
	client, err := filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://h0:7000", Network: m.node.Network(), Logger: m.log})
	if err != nil {
		return err
	}
	m.atEnd(client.Close)
	return client.Subscribe("/", store)
}

func (l *mirror) serve(m *member, store *memstore.Store) error {
	server, err := filemq.Serve(m.ctx, filemq.ServerConfig{
		Listen: ":7000", Network: m.node.Network(), Mounts: []filemq.Mount{{Path: "/", Source: store}}, Logger: m.log,
	})
	if err != nil {
		return err
	}
	m.atEnd(server.Close)
	m.every(3, func(rng *rand.Rand, n int) {
		name := fmt.Sprint("file", rng.IntN(10))
		data := bytes.Repeat(fmt.Appendln(nil, n), 1+rng.IntN(50_000))
		if err := store.Put(name, data, time.Now()); err != nil {
			m.broken("%s: %v", m.run, err)
		}
		m.locked(func() { l.files[name] = data })
	})
	return nil
}

func (l *mirror) unsettled(*world) error {
	for host, store := range l.stores {
		for name, want := range l.files {
			if got, _ := store.Get(name); !bytes.Equal(got, want) {
				return fmt.Errorf("h%d has the file %s as %.20q, want %.20q", host, name, got, want)
			}
		}
	}
	return nil
}

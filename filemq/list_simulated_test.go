package filemq_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The first part of the list takes longer than the server's timeout.
func TestALongListCrossesASlowLink(t *testing.T) {
	long.Only(t)
	const files = 4000
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
		slow := zyretest.Link{Delay: 500 * time.Millisecond, Rate: 8000}
		lan.SetLink(ann.Host, bob.Host, slow)
		lan.SetLink(bob.Host, ann.Host, slow)
		mounts := []filemq.Mount{{Path: "/", Source: storeWith("file", files, 0)}}
		server := check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{Listen: ":7000", Network: ann.Mesh.Node().Network(), Mounts: mounts}))
		defer server.Close(t.Context())
		client := check.Must(filemq.Connect(filemq.ClientConfig{
			Endpoint: "tcp://ann:7000", Network: bob.Mesh.Node().Network(), Limits: engine.ClientLimits{CacheBytes: 800_000},
		}))
		defer client.Close(t.Context())
		check.NoError(t, client.Subscribe("/", storeWith("file", files, 0)))
		time.Sleep(3 * time.Minute)
		check.Equal(t, "connections", client.Stats().Connects, 1)
		check.Equal(t, "skipped files", server.Stats().Skipped, files)
		lan.Partition(ann.Host)
		time.Sleep(engine.DefaultTimeout + time.Second)
		check.Equal(t, "clients after an outage", server.Stats().Clients, 0)
		lan.Heal()
	})
}

func TestAFileIsHeldBackUntilTheServerHasIt(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
		source := memstore.New(memstore.Options{})
		var status, held atomic.Value
		status.Store(hooks.StoreStatus{Changing: []string{"log"}})
		serverCfg := filemq.ServerConfig{Listen: ":7000", Network: ann.Mesh.Node().Network(), Mounts: []filemq.Mount{{Path: "/run", Source: source}}}
		hooks.Of(&serverCfg).Statuses = []func() hooks.StoreStatus{func() hooks.StoreStatus { return status.Load().(hooks.StoreStatus) }}
		server := check.Must(filemq.Serve(t.Context(), serverCfg))
		defer server.Close(t.Context())
		clientCfg := filemq.ClientConfig{Endpoint: "tcp://ann:7000", Network: bob.Mesh.Node().Network()}
		hooks.Of(&clientCfg).Results.OnChanging = func(paths []string) { held.Store(strings.Join(paths, " ")) }
		client := check.Must(filemq.Connect(clientCfg))
		defer client.Close(t.Context())
		check.NoError(t, client.Subscribe("/run", storeWith("file", 0, 0)))
		expect := func(when string, want any) {
			time.Sleep(2 * engine.DefaultInterval)
			check.Equal(t, when, held.Load(), want)
		}
		expect("while it changes", "/run/log")
		status.Store(hooks.StoreStatus{Revision: uint64(check.Must(source.Snapshot(t.Context())).Revision) + 1})
		expect("when only the store has it", "/run/log")
		check.NoError(t, source.Put("log", nil, time.Now()))
		expect("when it is published", "")
	})
}

package filemq_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// storeWith returns a store with files of one size, which have long names.
func storeWith(prefix string, files, size int) filemq.Store {
	ctx := context.Background()
	store := memstore.New(memstore.Options{})
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(data) // so that it is not compressed
	for i := range files {
		entry := filemq.Entry{Path: fmt.Sprintf("%s%0200d", prefix, i), Size: int64(size)}
		part := check.Must(store.Create(ctx, entry))
		check.Must(part.WriteAt(data, 0))
		check.Must(part.Commit(ctx, entry))
	}
	return store
}

// At 64 kbit/s, the client's list of files takes 90 s, and one chunk 30 s.
func TestLongMessagesDoNotTimeOut(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 8000})
		lan.SetLink(bob.Host, ann.Host, zyretest.Link{Rate: 8000})
		server := check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{
			Listen: ":7000", Network: ann.Mesh.Node().Network(),
			Mounts: []filemq.Mount{{Path: "/", Source: storeWith("new", 1, 500_000)}},
		}))
		defer server.Close(t.Context())
		cfg := filemq.ClientConfig{Endpoint: "tcp://ann:7000", Network: bob.Mesh.Node().Network()}
		cfg.Limits.Window = 1 << 20
		client := check.Must(filemq.Connect(cfg))
		defer client.Close(t.Context())
		if err := client.Subscribe("/", storeWith("old", 3000, 1)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if st := server.Stats(); st.Behind != 1 {
			t.Errorf("a client whose subscription is on its way is not behind: %+v", st)
		}
		time.Sleep(2 * time.Minute)
		if st := client.Stats(); st.Delivered != 1 || st.Connects != 1 {
			t.Errorf("want one file over one connection: %+v", st)
		}
		lan.Partition(ann.Host)
		time.Sleep(26 * time.Second)
		if client.Stats().Connected {
			t.Error("the client keeps a silent server")
		}
	})
}

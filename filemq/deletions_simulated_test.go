package filemq_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

const lateCommitTime = 2 * time.Second

// lateDisk is a store whose commits take lateCommitTime.
type lateDisk struct{ *memstore.Store }

func (s lateDisk) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	p, err := s.Store.Create(ctx, want)
	return latePartial{p}, err
}

type latePartial struct{ filemq.Partial }

func (p latePartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	time.Sleep(lateCommitTime)
	return p.Partial.Commit(ctx, is)
}

func TestADeletionWaitsForTheCommitOfItsFile(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")
		source, inbox := store(), lateDisk{store()}
		put(t, source, "deleted", []byte("x"))
		put(t, source, "kept", []byte("y"))
		mounts := []filemq.Mount{{Path: "/", Source: source}}
		server := check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{Listen: ":7000", Network: ann.Mesh.Node().Network(), Mounts: mounts}))
		defer server.Close(t.Context())
		client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://ann:7000", Network: bob.Mesh.Node().Network()}))
		defer client.Close(t.Context())
		check.NoError(t, client.Subscribe("/", inbox))
		time.Sleep(lateCommitTime / 2)
		check.NoError(t, source.Delete(t.Context(), "deleted", time.Now()))
		time.Sleep(2 * lateCommitTime)
		check.Equal(t, "the files in the inbox", contents(inbox), contents(source))
	})
}

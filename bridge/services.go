package bridge

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

// borrowMesh obtains the node's service.Mesh, which the application may use too.
func (b *Bridge) borrowMesh() (err error) {
	if len(b.cfg.Export)+len(b.cfg.Import) == 0 {
		return nil
	}
	opts := service.Options{Logger: b.cfg.Logger, Limits: service.Limits{PeerCredit: peerCredit}}
	hooks.Of(&opts).Borrow = true
	b.mesh, err = service.Attach(b.node, opts)
	return err
}

// followMesh reports to the engine what the application does with the Mesh. The caller must hold mu.
func (b *Bridge) followMesh() {
	if b.mesh == nil {
		return
	}
	mesh := hooks.Of(b.mesh)
	b.engine.OwnOffers(mesh.Serves)
	if mesh.Ended.Err() != nil {
		b.engine.MeshClosed()
	}
}

// releaseMesh closes the imported services, and the Mesh too unless the application uses it.
func (b *Bridge) releaseMesh(ctx context.Context) error {
	err := hooks.Of(b.mesh).Release(ctx)
	closed := make(chan struct{})
	b.toOffers.put(0, func() {
		defer close(closed)
		var closing sync.WaitGroup
		for _, endpoints := range b.served {
			for _, s := range endpoints {
				closing.Go(func() { _ = s.Close(ctx) }) // It fails only if ctx is done, which finishCalls reports.
			}
		}
		b.served = nil
		closing.Wait()
	})
	<-closed
	return err
}

package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// WithServices is like WithNode, for a command that offers services or calls them.
func (f *MeshFlags) WithServices(cmd *cobra.Command, work func(ctx context.Context, m *service.Mesh, out *console.Printer) error) error {
	return f.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
		m, err := service.Attach(node, service.Options{Logger: f.logger, Patient: true})
		if err != nil {
			return err
		}
		err = work(ctx, m, out)
		return errors.Join(err, lifecycle.CloseInTime(m))
	})
}

// DropEvents reads the events of a node and drops them, until stop is called. A command that has
// read its last event calls it, because unread messages would stop the node.
func DropEvents(node *zyre.Node) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		buf := make([]zyre.Event, 64)
		for {
			if _, err := node.RecvBatch(ctx, buf); err != nil {
				return
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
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

package fleet

import (
	"context"
	"fmt"
	"net"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

// runRecorder records the fleet in the file at path until ctx is done. Unless metricsAddress is empty, it
// also serves metrics there. The node must discard its events.
func runRecorder(ctx context.Context, m *service.Mesh, path, metricsAddress string, out *console.Printer) (err error) {
	node := m.Node()
	switch {
	case !hooks.Guard(node).Policy().IsRoster():
		return console.Usagef("--keep needs a roster, which identifies the devices: pass --roster")
	case hooks.Of(node).IsLeaf:
		return console.Usagef("--keep cannot be combined with --leaf, because leaves do not see each other")
	}
	var listener net.Listener
	if metricsAddress != "" {
		if listener, err = new(net.ListenConfig).Listen(ctx, "tcp", metricsAddress); err != nil {
			return fmt.Errorf("--metrics: %w", ExplainFileLimit(err))
		}
		defer listener.Close() // nothing is written to it
	}
	recorder, err := NewRecorder(ctx, m, path)
	if err != nil {
		return err
	}
	where := console.Escape(path)
	if listener != nil {
		page := func() []byte { return fleetMetrics(hooks.Guard(node), recorder.Fleet(), recorder.IsUnsaved()) }
		defer serveMetrics(ctx, listener, page, node.Logger())()
		where += ", with metrics at http://" + listener.Addr().String() + "/metrics"
	}
	return recorder.Run(ctx, func() error {
		out.Linef("%s %-9s %s is recording into %s", out.Clock(), "READY", console.NameWithID(node.Name(), node.ID()), where)
		return out.Flush()
	})
}

package meshtest

import (
	"context"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A Host is a simulated host with a node and a service.Mesh that the test can call directly. Its
// fields belong to the latest run.
type Host struct {
	*zyretest.Host
	Mesh *service.Mesh
	Dir  string
}

// AddHost adds a host whose node keeps its ID across restarts.
func AddHost(lan *zyretest.LAN, name string) *Host { return AddHostWith(lan, name, zyre.Config{}) }

// AddHostWith is like AddHost for a node with more settings, such as Security.
func AddHostWith(lan *zyretest.LAN, name string, cfg zyre.Config) *Host {
	cfg.Name = name
	return addHost(lan, name, cfg)
}

// AddNamesake adds a host whose node has the same name as that of other, and a different ID.
func AddNamesake(lan *zyretest.LAN, name string, other *Host) *Host {
	return addHost(lan, name, zyre.Config{Name: other.Mesh.Node().Name()})
}

func addHost(lan *zyretest.LAN, name string, cfg zyre.Config) *Host {
	cfg.Discard = true
	copy(cfg.ID[:], name)
	h := new(Host)
	h.Host = lan.Host(name, func(ctx context.Context, dir string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		mesh, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		h.Mesh = mesh
		h.Dir = dir
		<-ctx.Done()
		return mesh.Close(ctx)
	})
	return h
}

// ID returns the ID of the node.
func (h *Host) ID() zyre.ID { return h.Mesh.Node().ID() }

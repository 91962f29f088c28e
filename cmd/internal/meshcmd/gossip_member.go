package meshcmd

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// server is a running hub.
type server interface {
	Endpoints() []string
	Close(ctx context.Context) error
}

// memberHub is a hub with a roster. It is a node, because only nodes exchange rosters.
type memberHub struct {
	node    *zyre.Node
	watcher *zyre.GossipHub // connects to the node and reports what it discovers
}

// serveAsMember is like zyre.ServeGossip for a configuration with a roster.
func serveAsMember(ctx context.Context, cfg zyre.Config, found func(zyre.GossipFind)) (server, error) {
	cfg.BeaconPort = -1
	cfg.Discard = true
	cfg.Headers = map[string]string{lookup.BriefHeader: "gossip"}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	silent := slog.New(slog.DiscardHandler) // The node reports the same problems.
	watcher, err := zyre.ServeGossip(ctx, zyre.Config{GossipConnect: []string{ownHub(node)}, Security: cfg.Security, Logger: silent}, found)
	if err != nil {
		return nil, errors.Join(err, lifecycle.Leave(node))
	}
	return &memberHub{node, watcher}, nil
}

// ownHub returns an endpoint at which this process can reach node's first hub.
func ownHub(node *zyre.Node) string {
	hub := node.GossipEndpoints()[0]
	host := "127.0.0.1"
	// The last address is loopback, unless --interface excludes that.
	if all := node.Endpoints(); len(all) > 0 {
		if last, err := zre.ParseEndpoint(all[len(all)-1]); err == nil {
			host = last.Host
		}
	}
	if strings.ContainsRune(host, ':') {
		host = "[" + host + "]"
	}
	return strings.Replace(hub, "*", host, 1) + "|" + node.Curve().Cert.String()
}

func (h *memberHub) Endpoints() []string { return h.node.GossipEndpoints() }

func (h *memberHub) Close(ctx context.Context) error {
	return errors.Join(h.watcher.Close(ctx), lifecycle.Leave(h.node))
}

package bridge_test

import (
	"context"
	"encoding/json"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A member of the mesh and a NATS program each offer a service with 300 endpoints.
func TestEndpointsAreBounded(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, 0)
	nc := connectNATS(t, hub.ClientURL())
	far, err := micro.AddService(nc, micro.Config{Name: "far", Version: "1.0.0"})
	a := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "berlin", Export: []string{"near"}, Import: []string{"far"}})
	m := serve(t, a.member, "", nil)
	for i := 0; i < 300 && err == nil; i++ {
		name := "e" + strconv.Itoa(i)
		if err = far.AddEndpoint(name, micro.HandlerFunc(func(micro.Request) {})); err == nil {
			_, err = m.Serve("near."+name, func(context.Context, *service.Request) ([]byte, error) { return nil, nil })
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	var exported, imported micro.Info
	zyretest.Wait(t, func() bool {
		there, err := nc.Request("$SRV.INFO.near", nil, time.Second)
		here, _ := m.Call(t.Context(), "far.$info", nil, service.NoWait())
		return err == nil && json.Unmarshal(there.Data, &exported) == nil && json.Unmarshal(here, &imported) == nil &&
			min(len(exported.Endpoints), len(imported.Endpoints)) >= 256
	}, "the endpoints do not cross")
	if len(exported.Endpoints) != 256 || len(imported.Endpoints) != 256 {
		t.Errorf("%d endpoints are exported, and %d imported", len(exported.Endpoints), len(imported.Endpoints))
	}
}

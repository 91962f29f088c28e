package metrics_test

import (
	"context"
	"fmt"
	"log"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyre/metrics"
)

// A program registers the metrics of its node. It would serve the registry with package promhttp.
func Example() {
	ctx := context.Background()
	// Interface and BeaconPort keep this example off the network.
	node, err := zyre.Start(ctx, zyre.Config{Discard: true, Interface: "lo", BeaconPort: -1})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close(ctx)
	m := metrics.New(node, metrics.Options{})
	defer m.Close()
	registry := prometheus.NewRegistry()
	registry.MustRegister(m)

	families, err := registry.Gather()
	if err != nil {
		log.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "zyre_node_info" {
			fmt.Println(f.GetName(), f.GetMetric()[0].GetGauge().GetValue())
		}
	}
	// Output: zyre_node_info 1
}

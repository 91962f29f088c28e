// Package netlab is part of tester: it creates hosts that share a network, on one Linux machine.
// Each host is a network namespace, with virtual cables to bridges in a namespace of their own.
// Cables can be cut in one direction or both, lose packets, or be unplugged. Addresses can be added
// and removed, and rates limited. Instead of a bridge, hosts can share a [Radio], which can add latency.
//
//	lab, err := netlab.New(ctx)
//	if err != nil {
//		return err
//	}
//	defer lab.Close()
//	lan, err := lab.Bridge(ctx)
//	a, err := lab.Host(ctx)
//	err = a.Plug(ctx, "eth0", lan, netip.MustParsePrefix("10.1.0.1/24"))
//	cmd := a.Command(ctx, "ping", "10.1.0.2")
//
// It needs root, iproute2 and nftables. It changes nothing outside its namespaces: no
// interface, address, route or rule of the machine itself.
//
// The next run removes what a killed run leaves behind. It recognizes the namespaces by
// their names.
package netlab

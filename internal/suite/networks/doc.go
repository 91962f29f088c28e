// Package networks tests the zyre program behind firewalls, NAT and VPNs, in network namespaces.
//
// It contains only tests, one for each situation that docs/guide/discovery.md lists. They need root on
// Linux. Run them with make networks.
package networks

// Package soak has only tests. They run the layers with their real drivers on the virtual network
// of package zyretest, and check the promises of their guides.
//
// Each layer has one file with its workload and its checks. conditions_test.go has what the
// network and the clocks do meanwhile. docs/reference/testing.md has the commands.
package soak

// Package soak contains only tests. They run the layers with their real drivers on the virtual network of
// package zyretest, and check the guarantees that the guides describe.
//
// Each layer has one file with its workload and checks. conditions_test.go defines the network and clock
// faults. docs/reference/testing.md lists the commands.
package soak

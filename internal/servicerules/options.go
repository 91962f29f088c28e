package servicerules

import "github.com/zyremesh/go-zyre/curve"

// Package service sets these options, which only package letters needs.
var (
	// ToKey returns a service.CallOption: only an instance that has proved key gets the call.
	ToKey func(key curve.Key) any
	// KeysPerMember is a service.ServeOption: a key repeats only calls of the same member.
	KeysPerMember any
)

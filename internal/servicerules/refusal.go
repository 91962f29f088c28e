package servicerules

import (
	"context"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/access/denial"
)

// Code is the code of the FAIL response to a call that the rules deny.
const Code = denial.Code

// Refusal returns the error for a key whose owner may not perform verb on name.
func Refusal(p *access.Policy, key curve.Key, verb access.Verb, name string) error {
	member, _ := p.Member(key)
	return &access.Refusal{Member: member.String(), Verb: verb, Object: name}
}

// CheckOwn returns a refusal unless the node of g may call or serve a request. It waits like
// access.Guard.CheckOwn.
func CheckOwn(ctx context.Context, g *access.Guard, verb access.Verb, name string, body []byte) error {
	allowed := func() bool { return Allows(g.Policy(), g.Self().Key, verb, name, body) }
	if allowed() {
		return nil
	}
	if err := g.CheckOwn(ctx, verb, name); !allowed() {
		return err
	}
	return nil
}

// Admit returns a refusal unless the owner of key may make a request, and the node of g may serve it. A
// handler calls it to recheck a request that had to wait.
func Admit(g *access.Guard, key curve.Key, name string, body []byte) error {
	if !g.Policy().IsRoster() {
		return nil
	}
	checker := NewChecker(g)
	if err := checker.Check(key, access.Call, name, body); err != nil {
		return err
	}
	return checker.Check(g.Self().Key, access.Serve, name, body)
}

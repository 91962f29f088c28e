package access

import (
	"context"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// RefusalCode is the code of the FAIL response to a call that the rules deny.
const RefusalCode = naming.DeniedCode

// ServiceRefusal returns the error for a key whose owner may not perform verb on name.
func ServiceRefusal(p *Policy, key curve.Key, verb Verb, name string) error {
	member, _ := p.Member(key)
	return &Refusal{Member: member.String(), Verb: verb, Object: name}
}

// CheckOwnService returns a refusal unless the node of g may call or serve a request. It waits like
// Guard.CheckOwn.
func CheckOwnService(ctx context.Context, g *Guard, verb Verb, name string, body []byte) error {
	allowed := func() bool { return AllowsService(g.Policy(), g.Self().Key, verb, name, body) }
	if allowed() {
		return nil
	}
	if err := g.CheckOwn(ctx, verb, name); !allowed() {
		return err
	}
	return nil
}

// AdmitService returns a refusal unless the owner of key may make a request, and the node of g may serve it. A
// handler calls it to recheck a request that had to wait.
func AdmitService(g *Guard, key curve.Key, name string, body []byte) error {
	if !g.Policy().IsRoster() {
		return nil
	}
	checker := NewServiceChecker(g)
	if err := checker.Check(key, Call, name, body); err != nil {
		return err
	}
	return checker.Check(g.Self().Key, Serve, name, body)
}

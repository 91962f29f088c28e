package service

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// rulesOf returns the rules for the engine, which are nil in an open mesh.
func rulesOf(g *access.Guard) engine.Rules {
	if g == nil {
		return nil
	}
	return checker{access.NewServiceChecker(g)}
}

// checker implements engine.Rules.
type checker struct{ *access.ServiceChecker }

func (c checker) Allows(key curve.Key, verb, name string, body []byte) bool {
	return c.ServiceChecker.Allows(key, access.Verb(verb), name, body)
}

func (c checker) Check(key curve.Key, verb, name string, body []byte) error {
	return c.ServiceChecker.Check(key, access.Verb(verb), name, body)
}

// denied converts a local permission error to the Failure that an instance would send.
func denied(refusal error) *Failure { return &Failure{Code: access.RefusalCode, Text: refusal.Error()} }

// checkCall returns an error unless this node may make a call. The caller must hold mu, which
// checkCall unlocks while a new node catches up with the roster of its peers.
func (m *Mesh) checkCall(ctx context.Context, name string, body []byte) error {
	if m.rules == nil || m.rules.Allows(m.key, string(access.Call), name, body) {
		return nil
	}
	if _, _, isName := engine.Split(name); !isName {
		return nil // The engine has a better error.
	}
	m.mu.Unlock()
	defer m.mu.Lock()
	if err := access.CheckOwnService(ctx, m.guard, access.Call, name, body); err != nil {
		return &callError{name, denied(err)}
	}
	return nil
}

// checkServe returns an error unless this node may offer a service under all its names.
func (m *Mesh) checkServe(s *Service) error {
	for _, name := range s.guardedNames() {
		if err := access.CheckOwnService(m.ctx, m.guard, access.Serve, name, nil); err != nil {
			return err
		}
	}
	return nil
}

// guardedNames returns the names of a service that need a rule.
func (s *Service) guardedNames() []string {
	service, _, _ := engine.Split(s.name)
	names := []string{s.name}
	for _, endpoint := range s.also {
		names = append(names, service+"."+endpoint)
	}
	return slices.DeleteFunc(names, access.IsReservedService)
}

// rulesChanged applies a new roster, and logs which offers of this node it refuses.
func (m *Mesh) rulesChanged() {
	m.do(func(e *engine.Engine, _ mono.Time) {
		e.RulesChanged()
		for _, g := range m.services {
			for _, s := range g.own {
				for _, name := range s.guardedNames() {
					_ = m.rules.Check(m.key, string(access.Serve), name, nil) // The denial is logged.
				}
			}
		}
	})
}

// permitted returns the instances that may serve a request, and the refusal of one that may not.
func (m *Mesh) permitted(all []Instance, name string, body []byte) (_ []Instance, refusal error) {
	policy := m.guard.Policy()
	kept := slices.DeleteFunc(all, func(in Instance) bool {
		key := m.guard.Key(in.Peer)
		allowed := access.AllowsService(policy, key, access.Serve, name, body)
		if !allowed && refusal == nil {
			refusal = denied(access.ServiceRefusal(policy, key, access.Serve, name))
		}
		return !allowed
	})
	return kept, refusal
}

type serviceHooks = hooks.Slot[hooks.Service]

package service_test

import (
	"context"
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestToKeyRequiresAuthentication(t *testing.T) {
	secret := func() *zyre.Security { return &zyre.Security{Secret: "correct horse battery staple"} }
	for name, configs := range map[string][]zyre.Config{
		"unencrypted": {{}, {}},
		"encrypted":   {{Security: secret()}, {Security: secret()}},
	} {
		t.Run(name, func(t *testing.T) {
			meshes := ruled(t, configs...)
			caller, instance := meshes[0], meshes[1]
			runs := whoAnswers(t, instance, "who", caller)
			_, err := caller.Call(t.Context(), "who", nil, service.ToKey(curve.Key{1}), service.NoWait())
			if !errors.Is(err, service.ErrNoInstance) || runs.Load() != 0 {
				t.Errorf("with a key that nobody has: %d runs, error %v", runs.Load(), err)
			}
			peer, _ := caller.Node().Identity(instance.Node().ID())
			for _, key := range []curve.Key{{}, peer.Key} {
				if _, err := caller.Call(t.Context(), "who", nil, service.ToKey(key), service.NoWait()); err != nil {
					t.Errorf("with key %s: %v", key, err)
				}
			}
		})
	}
}

func TestAnsweredByIsZeroIfTheCallNeverStarts(t *testing.T) {
	withPair(t, func(t *testing.T, caller, _ *service.Mesh) {
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		for name, ctx := range map[string]context.Context{"valid": canceled, "not valid": t.Context()} {
			id := zyre.ID{1}
			if _, err := caller.Call(ctx, name, nil, service.AnsweredBy(&id)); err == nil || !id.IsZero() {
				t.Errorf("call of %q: answered by %s, error %v", name, id, err)
			}
		}
	})
}

package lease

import (
	"context"
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestUnknownVotersAreBounded(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		t.Fatal(err)
	}
	l, err := Open(m, "job", Options{Voters: []zyre.ID{node.ID()}})
	if err != nil {
		t.Fatal(err)
	}
	for range maxStrangers + 2 {
		zyretest.Start(t, zyre.Config{Groups: []string{"@lease/job"}}, node)
	}
	l.mu.Lock()
	l.checkStrangers()
	l.mu.Unlock()
	if err := errors.Join(l.Close(context.Background()), m.Close(context.Background())); err != nil || len(l.strangers) != maxStrangers {
		t.Errorf("%d are remembered, %v", len(l.strangers), err)
	}
}

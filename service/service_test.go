package service_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// meshes attaches services to n connected nodes.
func meshes(t *testing.T, n int) (all []*service.Mesh) {
	t.Helper()
	for _, node := range zyretest.Mesh(t, n) {
		all = append(all, meshtest.Attach(t, node))
	}
	return all
}

func serve(t *testing.T, m *service.Mesh, name string, h service.Handler, opts ...service.ServeOption) *service.Service {
	t.Helper()
	s, err := m.Serve(name, h, opts...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func reverse(_ context.Context, r *service.Request) ([]byte, error) {
	out := slices.Clone(r.Body)
	slices.Reverse(out)
	return out, nil
}

func TestCall(t *testing.T) {
	m := meshes(t, 2)
	serve(t, m[1], "reverse", reverse)
	for _, body := range []string{"hello", "", "a\nb\x00c\n\n", strings.Repeat("x", 1<<20) + "y", strings.Repeat("z", 15<<20)} {
		want := []byte(body)
		slices.Reverse(want)
		for _, caller := range m { // the second one calls itself
			got, err := caller.Call(meshtest.Context(t), "reverse", []byte(body))
			if err != nil || !bytes.Equal(got, want) {
				t.Fatalf("%.20q of %d bytes: %.20q, %v", body, len(body), got, err)
			}
		}
	}
}

func TestCallErrors(t *testing.T) {
	m := meshes(t, 2)
	serve(t, m[1], "bad", func(context.Context, *service.Request) ([]byte, error) { panic("oh") })
	serve(t, m[1], "none", func(context.Context, *service.Request) ([]byte, error) { return nil, service.Fail(404, "no such job") })
	serve(t, m[1], "busy", func(context.Context, *service.Request) ([]byte, error) { return nil, service.ErrBusy })
	ctx := meshtest.Context(t)
	var failure *service.Failure
	if _, err := m[0].Call(ctx, "bad", nil); !errors.As(err, &failure) || failure.Code != 500 {
		t.Errorf("a handler that panics: %v", err)
	}
	if _, err := m[0].Call(ctx, "none", nil); !errors.As(err, &failure) || failure.Code != 404 || failure.Text != "no such job" {
		t.Errorf("a handler that fails: %v", err)
	}
	if _, err := m[0].Call(ctx, "busy", nil, service.NoWait()); !errors.Is(err, service.ErrBusy) {
		t.Errorf("a handler that is busy: %v", err)
	}
	if _, err := m[0].Call(ctx, "nobody", nil, service.NoWait()); !errors.Is(err, service.ErrNoInstance) {
		t.Errorf("without an instance: %v", err)
	}
	if _, err := m[0].Call(ctx, "bad", make([]byte, 17<<20)); !errors.As(err, &failure) || failure.Code != 413 {
		t.Errorf("a request of 17 MiB: %v", err)
	}
	short, cancel := context.WithTimeout(ctx, 20*time.Millisecond)
	defer cancel()
	if _, err := m[0].Call(short, "nobody", nil); !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, service.ErrNoInstance) {
		t.Errorf("no instance arrived: %v", err)
	}
}

func TestCallWaitsForAnInstance(t *testing.T) {
	m := meshes(t, 2)
	answered := make(chan error, 1)
	go func() {
		_, err := m[0].Call(meshtest.Context(t), "late", nil)
		answered <- err
	}()
	serve(t, m[1], "late", reverse)
	if err := <-answered; err != nil {
		t.Error(err)
	}
}

func TestStreamUnderCredit(t *testing.T) {
	m := meshes(t, 2)
	sent := make(chan int, 1000)
	serve(t, m[1], "tail", func(ctx context.Context, r *service.Request) ([]byte, error) {
		for i := range 200 {
			if err := r.Send(ctx, fmt.Appendf(nil, "%010d%s", i, strings.Repeat(".", 10_000))); err != nil {
				return nil, err
			}
			sent <- i
		}
		return []byte("end"), nil
	})
	n := 0
	for part, err := range m[0].Stream(meshtest.Context(t), "tail", nil) {
		if err != nil {
			t.Fatal(err)
		}
		if n == 0 { // the sender stops when it has used its credit
			zyretest.Wait(t, func() bool { return len(sent) >= 20 }, "nothing is sent ahead")
			if _, err := m[0].Call(meshtest.Context(t), "tail.$ping", nil); err != nil || len(sent) > 40 {
				t.Errorf("%d parts of 10 KB are sent ahead", len(sent))
			}
		}
		if n < 200 && !strings.HasPrefix(string(part), fmt.Sprintf("%010d", n)) || n == 200 && string(part) != "end" {
			t.Fatalf("part %d is %.12q", n, part)
		}
		n++
	}
	if n != 201 {
		t.Errorf("%d parts", n)
	}
}

func TestStopReachesTheHandler(t *testing.T) {
	m := meshes(t, 2)
	began, ended := make(chan bool), make(chan bool)
	serve(t, m[1], "slow", func(ctx context.Context, _ *service.Request) ([]byte, error) {
		began <- true
		<-ctx.Done()
		close(ended)
		return nil, ctx.Err()
	})
	ctx, cancel := context.WithCancel(meshtest.Context(t))
	go func() {
		<-began
		cancel()
	}()
	if _, err := m[0].Call(ctx, "slow", nil); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	<-ended
}

func TestCallAll(t *testing.T) {
	m := meshes(t, 3)
	for i, x := range m {
		serve(t, x, "status", func(context.Context, *service.Request) ([]byte, error) { return fmt.Append(nil, i), nil })
	}
	zyretest.Wait(t, func() bool { return len(m[0].Instances("status")) == 3 }, "three instances")
	var got []string
	for a, err := range m[0].CallAll(meshtest.Context(t), "status", nil) {
		if err != nil {
			t.Fatal(err)
		}
		if want := m[a.Body[0]-'0'].Node(); a.Peer != want.ID() || a.Name != want.Name() {
			t.Errorf("%q is answered by %s", a.Body, a.Name)
		}
		got = append(got, string(a.Body))
	}
	if slices.Sort(got); strings.Join(got, "") != "012" {
		t.Errorf("answers: %q", got)
	}
}

func TestInstances(t *testing.T) {
	m := meshes(t, 2)
	serve(t, m[1], "printer", reverse, service.Version("2.1.0"), service.Metadata(map[string]string{"paper": "A4"}))
	zyretest.Wait(t, func() bool { return len(m[0].Instances("printer")) == 1 }, "one instance")
	in := m[0].Instances("printer")[0]
	if in.Peer != m[1].Node().ID() || in.Name != m[1].Node().Name() || in.Version != "2.1.0" || in.Metadata["paper"] != "A4" {
		t.Errorf("%+v", in)
	}
}

type pair struct{ A, B int }

func TestTyped(t *testing.T) {
	m := meshes(t, 2)
	serve(t, m[1], "add", service.Func(func(_ context.Context, p pair) (int, error) { return p.A + p.B, nil }))
	if sum, err := service.Do[int](meshtest.Context(t), m[0], "add", pair{1, 2}); sum != 3 || err != nil {
		t.Error(sum, err)
	}
	var failure *service.Failure
	if _, err := m[0].Call(meshtest.Context(t), "add", []byte("{")); !errors.As(err, &failure) || failure.Code != 400 {
		t.Error(err)
	}
	serve(t, m[1], "bytes", service.Func(func(_ context.Context, b []byte) (string, error) { return string(b), nil }))
	if _, err := service.Do[string](meshtest.Context(t), m[0], "bytes", []byte("caf\xe9")); !errors.As(err, &failure) || failure.Code != 500 {
		t.Errorf("a result that is not UTF-8: %v", err)
	}
	if _, err := service.Do[int](meshtest.Context(t), m[0], "add", struct{ a int }{1}); err == nil || errors.As(err, &failure) {
		t.Errorf("a request without exported fields: %v", err)
	}
}

func TestCloseDrains(t *testing.T) {
	m := meshes(t, 2)
	began, proceed := make(chan bool), make(chan bool)
	s := serve(t, m[1], "job", func(context.Context, *service.Request) ([]byte, error) {
		began <- true
		<-proceed
		return []byte("done"), nil
	})
	answered := make(chan error, 1)
	go func() {
		_, err := m[0].Call(meshtest.Context(t), "job", nil)
		answered <- err
	}()
	<-began
	closed := make(chan error, 1)
	go func() { closed <- s.Close(meshtest.Context(t)) }()
	zyretest.Wait(t, func() bool { return len(m[0].Instances("job")) == 0 }, "the service is still offered")
	close(proceed)
	if err := errors.Join(<-answered, <-closed); err != nil {
		t.Error(err)
	}
}

func TestExitOfAnInstance(t *testing.T) {
	m := meshes(t, 3)
	began := make(chan *service.Mesh, 3)
	for _, x := range m[1:] {
		serve(t, x, "job", func(ctx context.Context, r *service.Request) ([]byte, error) {
			if string(r.Body) == "quick" {
				return nil, nil
			}
			began <- x
			<-ctx.Done()
			return nil, ctx.Err()
		})
	}
	failed := make(chan error, 1)
	go func() {
		_, err := m[0].Call(meshtest.Context(t), "job", nil)
		failed <- err
	}()
	if err := (<-began).Node().Close(meshtest.Context(t)); err != nil {
		t.Fatal(err)
	}
	if err := <-failed; !errors.Is(err, service.ErrInDoubt) {
		t.Errorf("the instance has gone: %v", err)
	}
	if _, err := m[0].Call(meshtest.Context(t), "job", []byte("quick"), service.Idempotent()); err != nil {
		t.Errorf("another instance: %v", err)
	}
}

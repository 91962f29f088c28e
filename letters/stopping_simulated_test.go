package letters_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLettersAvoidANodeThatIsStopping(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		for name, o := range map[string]*office{"bob": bob, "cat": newOffice(t, lan, "cat")} {
			o.handles("print", func(context.Context, *letters.Delivery) ([]byte, error) { return []byte(name), nil })
		}
		bob.Mesh.Node().OnShutdown("slow", func(ctx context.Context) error { return clock.Sleep(ctx, time.Minute) })
		go bob.Mesh.Node().Shutdown(t.Context())
		time.Sleep(2 * time.Second)
		for i := range 10 {
			key := ann.posts(letters.Letter{Service: "print", Lane: fmt.Sprint(i)})
			check.Equal(t, "receiver", string(check.Must(ann.Answer(t.Context(), key))), "cat")
		}
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
	})
}

func TestEndpointsStayOpenWhileShutdownWaitsForALetter(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("drive", func(ctx context.Context, _ *letters.Delivery) ([]byte, error) {
			return nil, clock.Sleep(ctx, 20*time.Second)
		})
		bob.Mesh.Node().OnShutdown("HTTP", func(context.Context) error { return nil })
		check.Must(bob.Mesh.Serve("halt", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		ann.posts(letters.Letter{Service: "drive"})
		time.Sleep(2 * time.Second)
		go bob.Mesh.Node().Shutdown(t.Context())
		time.Sleep(10 * time.Second)
		for _, err := range ann.Mesh.CallAll(t.Context(), "halt", nil) {
			check.NoError(t, err)
		}
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
	})
}

func TestShutdownBlamesOnlyTheHandlerThatIsRunning(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("drive", func(context.Context, *letters.Delivery) ([]byte, error) {
			time.Sleep(10 * time.Second)
			return nil, nil
		})
		check.Must(bob.Mesh.Serve("idle", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		ann.posts(letters.Letter{Service: "drive"})
		time.Sleep(2 * time.Second)
		cause := errors.New("the grace period is over")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Second, cause)
		defer cancel()
		err := bob.Mesh.Node().Shutdown(ctx)
		for target, want := range map[error]bool{cause: true, context.DeadlineExceeded: true, context.Canceled: false} {
			check.Equal(t, fmt.Sprintf("%q matches %q", err, target), errors.Is(err, target), want)
		}
		for text, want := range map[string]bool{`"drive"`: true, "after running handlers": true, `"idle"`: false} {
			check.Equal(t, fmt.Sprintf("%q contains %s", err, text), strings.Contains(err.Error(), text), want)
		}
		time.Sleep(10 * time.Second)
	})
}

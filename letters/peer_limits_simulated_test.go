package letters_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestALetterDoesNotStickToAnInstanceWithALowLimit(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		tiny := meshtest.AddHostWith(lan, "tiny", zyre.Config{Limits: zyre.Limits{Message: 32}})
		check.Must(tiny.Mesh.Serve("print", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		var keys []string
		for _, size := range []int{1, 1000, 100_000} {
			keys = append(keys, ann.posts(letters.Letter{Service: "print", Lane: fmt.Sprint(size), Body: make([]byte, size)}))
		}
		time.Sleep(10 * time.Second)
		bob.handles("print", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, nil })
		for _, key := range keys {
			ann.wantState(time.Minute, key, letters.Done)
		}
	})
}

//go:build long

package actor

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestActorsShareAMap(t *testing.T) {
	t.Parallel()
	v := newTestMesh(t)
	h := v.house(newTape())
	for _, name := range []string{"a", "b"} {
		launch(t, h, v.spec(name, Talk{}))
		n := 0
		check.NoError(t, h.Do(soon(t), Ask{Do: Write, Name: name, Gap: time.Millisecond, Within: 100 * time.Millisecond}, &n))
		if n == 0 {
			t.Errorf("%s has written nothing", name)
		}
	}
	for ctx := soon(t); ; {
		var a, b Content
		check.NoError(t, h.Do(ctx, Ask{Do: Read, Name: "a"}, &a))
		check.NoError(t, h.Do(ctx, Ask{Do: Read, Name: "b"}, &b))
		if a == b && a.Keys > 0 {
			return
		}
	}
}

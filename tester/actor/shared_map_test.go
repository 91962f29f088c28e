package actor

import (
	"testing"
	"time"
)

func TestActorsShareAMap(t *testing.T) {
	t.Parallel()
	v := newTestMesh(t)
	h := v.house(newTape())
	for _, name := range []string{"a", "b"} {
		launch(t, h, v.spec(name, Talk{}))
		n := 0
		must(t, h.Do(soon(t), Ask{Do: Write, Name: name, Gap: time.Millisecond, Within: 100 * time.Millisecond}, &n))
		if n == 0 {
			t.Errorf("%s has written nothing", name)
		}
	}
	for ctx := soon(t); ; {
		var a, b Content
		must(t, h.Do(ctx, Ask{Do: Read, Name: "a"}, &a))
		must(t, h.Do(ctx, Ask{Do: Read, Name: "b"}, &b))
		if a == b && a.Keys > 0 {
			return
		}
	}
}

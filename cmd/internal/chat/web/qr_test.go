package web

import (
	"crypto/rand"
	"strings"
	"testing"

	"rsc.io/qr"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestQRShowsEachModuleAndFitsATerminal(t *testing.T) {
	link := "https://192.168.100.200:65535/?token=" + rand.Text()
	lines := QR(link, false)
	if len(lines) > 19 {
		t.Errorf("the code has %d lines", len(lines))
	}
	code := check.Must(qr.Encode(link, qr.L))
	for y := range code.Size + 2*quietZone {
		light := []string{"█▀", "█▄"}[y%2]
		for x := range code.Size + 2*quietZone {
			if strings.ContainsRune(light, []rune(lines[y/2])[x]) == code.Black(x-quietZone, y-quietZone) {
				t.Fatalf("the module at %d, %d is inverted", x, y)
			}
		}
	}
	check.Equal(t, "with colors", QR(link, true)[1], whiteOnBlack+lines[1]+resetColors)
}

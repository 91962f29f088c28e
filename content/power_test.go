package content_test

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Earlier releases flushed the results of a roll-out, but not the receipts.
func TestAnInboxThatLostItsReceiptsInAPowerCut(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		secret, receipts string
		overwrite        bool
		event            content.Kind
		text             string
	}{
		"empty":                {"", "", false, content.Delivered, "v2"},
		"zeros":                {"", strings.Repeat("\x00", 100), false, content.Delivered, "v2"},
		"secure":               {"a passphrase", "", false, content.Failed, "v1"},
		"secure and overwrite": {"a passphrase", "", true, content.Delivered, "v2"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.secret != "" && c.overwrite {
				long.Only(t)
			}
			t.Parallel()
			inbox := t.TempDir()
			results := fmt.Sprintf(`{"file":"firmware","state":"ok","sha256":"%x"}`+"\n", sha256.Sum256([]byte("v1")))
			for name, text := range map[string]string{"firmware": "v1", "mine": "v1", ".senders": c.receipts, ".results-1": results} {
				hosttest.WriteFile(t, filepath.Join(inbox, name), text)
			}
			m := &mesh{t: t, secret: c.secret}
			lamp := m.attach(m.node("lamp"), content.Options{Inbox: inbox, Overwrite: c.overwrite})
			office := m.attach(m.node("office"), content.Options{})
			office.must(office.Publish(file(t, "v2"), "firmware"))
			lamp.until(c.event, "firmware")
			lamp.has("firmware", c.text)
			office.must(office.Publish(file(t, "v2"), "mine"))
			lamp.until(content.Failed, "mine")
			lamp.has("mine", "v1")
		})
	}
}

package talk

import (
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFileInUseIsErasedAfterItsLastUse(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		m := ann.attach("plan", "secret")
		c := ann.current()
		releaseFirst := c.files.Use(m.File.SHA256)
		releaseLast := c.files.Use(m.File.SHA256)
		ann.delete("plan")
		releaseFirst()
		time.Sleep(time.Second)
		check.Equal(t, "files while in use", ann.storedFiles(), 1)

		// A download that was running during the deletion can still write.
		ann.must(os.WriteFile(c.files.Path(m.File.SHA256+".part"), []byte("secret"), 0o600))
		releaseLast()
		time.Sleep(time.Second)
		check.Equal(t, "files after the last use", ann.storedFiles(), 0)
	})
}

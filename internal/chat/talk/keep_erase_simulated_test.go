package talk

import (
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestShorteningTheSettingErasesEveryCopy(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		addDesk(t, lan, "bob")
		ann.whisper("bob", "secret")
		ann.must(os.WriteFile(ann.path(history.JournalFile+".damaged"), []byte("secret"), 0o600))
		time.Sleep(2 * time.Minute)
		ann.must(ann.current().SetKeep(time.Minute))
		check.Equal(t, "files with the text", ann.filesWith("secret"), "")
	})
}

package web

import (
	"net/http"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestARepeatedSendDoesNotCheckTheFilesAgain(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.stageAll("k", "a", rawPhoto)
	const warning = `{"sent":false,"located":["a"]}`
	b.finish("k", office, "").want(http.StatusOK, warning)

	// A second check would find nothing in this content.
	g := onlyGuest(s)
	err := g.transfers.use(g.seat, "k", func(staged *transfer) error {
		return staged.uploads[0].Edit(t.Context(), func(f *os.File) (bool, error) {
			_, err := f.Write(make([]byte, len(rawPhoto)))
			return true, err
		})
	})
	check.Equal(t, "error of the edit", err, nil)
	b.finish("k", office, "").want(http.StatusOK, warning)
	b.finish("k", office, keepLocation).want(http.StatusOK, `{"sent":true}`)
}

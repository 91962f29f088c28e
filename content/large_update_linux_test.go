package content_test

import (
	"crypto/sha256"
	"os"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestAnEditOfALargeFileThroughAMappingIsFound(t *testing.T) {
	long.Only(t)
	t.Parallel()
	bob, _ := inboxWith(t, make([]byte, content.AlwaysReadBelow))
	file := check.Must(os.OpenFile(bob.path("image"), os.O_RDWR, 0))
	defer file.Close()
	mapping := check.Must(syscall.Mmap(int(file.Fd()), 0, content.AlwaysReadBelow, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	defer func() { check.NoError(t, syscall.Munmap(mapping)) }()

	mapping[0] = 0 // The page is now dirty, and the content still matches its receipt.
	store := content.StoreOfInbox(bob.Content)
	store.Rescan()
	check.Eventually(t, "the inbox has read the file again", func() bool {
		_, info := store.Unchanged("image")
		return info != nil
	})
	mapping[0] = 1
	got := check.Must(content.ReplacedDigest(t.Context(), bob.Content, "image"))
	check.Equal(t, "the digest after an edit", got, sha256.Sum256(mapping))
}

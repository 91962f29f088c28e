package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestASharedFileCanBeRenamedAndDeletedWhileItIsRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "firmware")
	check.NoError(t, os.WriteFile(path, []byte("old"), 0o600))
	file, err := OpenShared(path)
	check.NoError(t, err)
	defer file.Close()

	check.NoError(t, os.Rename(path, path+".old"))
	check.NoError(t, os.WriteFile(path, []byte("new"), 0o600))
	check.NoError(t, os.Remove(path+".old"))
	content, err := io.ReadAll(file)
	check.NoError(t, err)
	check.Equal(t, "content", string(content), "old")
}

func TestASharedFileCanBeWrittenWhileItIsRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	_, err := OpenShared(path)
	check.Equal(t, "is missing", errors.Is(err, fs.ErrNotExist), true)

	check.NoError(t, os.WriteFile(path, nil, 0o600))
	file, err := OpenShared(path)
	check.NoError(t, err)
	defer file.Close()
	check.NoError(t, os.WriteFile(path, []byte("line"), 0o600))
	content, err := io.ReadAll(file)
	check.NoError(t, err)
	check.Equal(t, "content", string(content), "line")
}

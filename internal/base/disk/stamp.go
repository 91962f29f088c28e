package disk

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// ChangeStamp returns a string that changes with the names, sizes, times and modes of a file or of
// the files in a directory.
func ChangeStamp(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", Explain(path, err)
	}
	var b strings.Builder
	add := func(i os.FileInfo) { fmt.Fprintln(&b, i.Name(), i.Size(), i.ModTime().UnixNano(), i.Mode()) }
	add(info)
	if !info.IsDir() {
		return b.String(), nil
	}
	files, err := os.ReadDir(path)
	if err != nil {
		return "", Explain(path, err)
	}
	for _, f := range files {
		// Not f.Info: the stamp of a symbolic link must change with its target.
		if info, err := os.Stat(filepath.Join(path, f.Name())); err == nil {
			add(info)
		}
	}
	return b.String(), nil
}

package chat

import (
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/photo"
)

// warnOfLocations names the sent files that may contain a location. The terminal never changes a file.
func (c *Session) warnOfLocations(located []string) {
	const advice = "The terminal sends files unchanged; the chat's web page removes location data."
	switch {
	case len(located) == 1:
		c.note("%s may reveal where it was taken. %s", console.Escape(located[0]), advice)
	case len(located) > 1:
		c.note("%s and %d more may reveal where they were taken. %s", console.Escape(located[0]), len(located)-1, advice)
	}
}

// locatedFiles returns the names of the files that may contain a location.
func locatedFiles(files []localFile) (names []string) {
	for _, local := range files {
		f, err := disk.OpenShared(local.path)
		if err != nil {
			continue // it was deleted after it was copied
		}
		if photo.MayHaveLocation(f, local.size, local.name) {
			names = append(names, local.name)
		}
		_ = f.Close() // it was only read
	}
	return names
}

package console

import (
	"fmt"
	"io"
	"strings"
)

// WarnAboutFilter prints a warning if a topic filter contains the wildcards of NATS or of a shell.
// Such a filter is valid, but matches only topics that contain these characters.
func WarnAboutFilter(stderr io.Writer, filter string) {
	if strings.ContainsAny(filter, "*>") {
		fmt.Fprintf(stderr, "zyre: * and > in %q are not wildcards: use + and # instead\n", filter)
	}
}

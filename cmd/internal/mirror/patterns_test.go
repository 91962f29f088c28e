package mirror

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAWildcardMatchesNoPartOfAWord(t *testing.T) {
	const name = "d/sécret1.tar.gz"
	for glob, want := range map[string]bool{
		"*": true, "d": true, "*.gz": true, "*.{gz,xz}": true, "sécret1*": true, "*tar*": true,
		"s*": false, "sécret*": false, "*z": false, "{s}{é}*": false, `\s*`: false, "[s]*": false, "*.g?": false,
	} {
		all := Patterns{{Glob: glob}}
		check.Equal(t, glob+" covers it", all.Cover(name, false), true)
		check.Equal(t, glob+" covers it by words", all.byWords()(name, false), want)
	}
}

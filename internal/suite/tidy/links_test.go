package tidy

import "testing"

func TestLinksFindsMissingTargets(t *testing.T) {
	page := "# A page\n" +
		"[a](docs/there.md) ![b](missing.png) [c](docs) [d](https://example.org/x)\n" +
		"[e](docs/there.md#two-words-its) [f](docs/there.md#three) [g](#a-page) [h](#b)\n" +
		"`[not](a link)` and [`code`](absent.md \"title\")\n" +
		"```\n[in](a block)\n```\n" +
		"[ref]: docs/gone.md\n" +
		"[abs](/etc/hosts) <https://example.org>\n"
	finds(t, Links(treeOf(t, map[string]string{
		"README.md":     page,
		"docs/there.md": "## Two words: `it's`\n\n[up](../README.md)\n",
		"notes.txt":     "[not](markdown)\n",
	})),
		"README.md:2: link to missing.png: no such file",
		"README.md:3: link to docs/there.md#three: no such heading in docs/there.md",
		"README.md:3: link to #b: no such heading in README.md",
		"README.md:4: link to absent.md: no such file",
		"README.md:8: link to docs/gone.md: no such file",
		"README.md:9: link to /etc/hosts: is absolute")
}

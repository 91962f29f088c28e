package tidy

import "testing"

func TestLeaksFindsTestsThatDoNotLookForLeaks(t *testing.T) {
	check := "func TestMain(m *testing.M) { hosttest.Main(m) }\n"
	finds(t, Leaks(treeOf(t, map[string]string{
		"spawns/a.go":        "package a\nfunc f() { go f() }\n",
		"spawns/a_test.go":   "package a\n",
		"checked/a.go":       "package a\nfunc f() { go f() }\n",
		"checked/a_test.go":  "package a\n" + check,
		"untested/a.go":      "package a\nfunc f() { go f() }\n",
		"quiet/a.go":         "package a\n",
		"quiet/a_test.go":    "package a\nfunc f() { go f() }\n",
		"user/a.go":          "package a\nimport _ \"" + module + "/between\"\n",
		"user/a_test.go":     "package a\n",
		"between/a.go":       "package a\nimport _ \"" + module + "/spawns\"\n",
		"testuser/a.go":      "package a\n",
		"testuser/a_test.go": "package a\nimport _ \"" + module + "/spawns\"\n",
	})),
		"spawns: starts goroutines",
		"user: starts goroutines")
}

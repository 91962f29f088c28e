package console

import "testing"

func TestUnescapeFilters(t *testing.T) {
	const refused = ""
	for filter, want := range map[string]string{
		"a/+/#": "a/+/#", "a->b/c>": "a->b/c>", `rating/5\*`: "rating/5*", `a/\>`: "a/>",
		"*": refused, "a/b*": refused, ">": refused, "a.>": refused, "a/>": refused,
	} {
		filters := []string{filter}
		if err := UnescapeFilters(filters); (err != nil) != (want == refused) || err == nil && filters[0] != want {
			t.Errorf("%q gives %q, %v", filter, filters[0], err)
		}
	}
}

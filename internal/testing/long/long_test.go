package long

import "testing"

func TestTheVariableSelectsLongRuns(t *testing.T) {
	for value, want := range map[string]string{"": "quick", "0": "quick", "1": "full"} {
		t.Setenv(Variable, value)
		ran := "quick"
		t.Run("only", func(t *testing.T) {
			Only(t)
			ran = "full"
		})
		if picked := Pick("quick", "full"); picked != want || ran != want {
			t.Errorf("with %q, Pick gives %s and Only acts as in a %s run, want %s", value, picked, ran, want)
		}
	}
}

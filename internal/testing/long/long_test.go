package long

import (
	"flag"
	"os"
	"runtime"
	"testing"
)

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

func TestOverlapRespectsTheCommandLine(t *testing.T) {
	flags, args := flag.CommandLine, os.Args
	t.Cleanup(func() { flag.CommandLine, os.Args = flags, args })
	t.Setenv(Variable, "")
	const unchanged = 1
	// Flags are visited in alphabetical order, so -test.v comes after those that matter.
	for arg, want := range map[string]int{
		"-test.v":          max(quickWaiters, runtime.GOMAXPROCS(0)),
		"-test.parallel=3": 3,
		"-test.fuzz=Read":  unchanged,
	} {
		flag.CommandLine = flag.NewFlagSet("test", flag.PanicOnError)
		parallel := flag.Int("test.parallel", unchanged, "")
		flag.String("test.fuzz", "", "")
		flag.Bool("test.v", false, "")
		os.Args = []string{"test", arg, "-test.v"}
		Overlap()
		if *parallel != want {
			t.Errorf("with %s, %d tests run concurrently, want %d", arg, *parallel, want)
		}
	}
}

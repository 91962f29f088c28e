// Command play runs simulations of package tester until one fails, and prints its seed. The tests
// of package mutants build it with a mutated engine in place of package node.
//
// It prints one line: "survived N", or "killed SEED RULE" followed by the violation.
package main

import (
	"flag"
	"fmt"
	"log"

	"github.com/zyremesh/go-zyre/tester"
)

func main() {
	first := flag.Uint64("first", 1, "the first seed")
	seeds := flag.Uint64("seeds", 1, "number of seeds to run")
	flag.Parse()
	for seed := *first; seed < *first+*seeds; seed++ {
		sc, err := tester.Draw(seed, tester.Options{Strain: true})
		if err != nil {
			log.Fatal(err)
		}
		if rule, what := play(sc); rule != "" {
			fmt.Printf("killed %d %s %s\n", seed, rule, what)
			return
		}
	}
	fmt.Printf("survived %d\n", *seeds)
}

// play runs one simulation. A panic in the engine also counts as a violation.
func play(sc *tester.Scenario) (rule, what string) {
	defer func() {
		if r := recover(); r != nil {
			rule = "panic"
			what = fmt.Sprint(r)
		}
	}()
	if f := tester.Play(sc, tester.Watch{}).Failure; f != nil {
		return f.Rule, f.Text
	}
	return "", ""
}

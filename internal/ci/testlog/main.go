// Command testlog keeps the results of all tests in one run of .ci/run, so that no test runs twice without a
// reason, and none is left out unnoticed. Run it in the root of the repository.
//
//	go test -json … | testlog record DIR    print what go test prints without -json, and save the results in DIR
//	testlog pending DIR                     list the tests that a long run adds more than seeds to, as "./PACKAGE TEST"
//	testlog skipped DIR                     list by reason the tests that were skipped, and have never passed
//	testlog unrun DIR                       like skipped, but also list the tests that were never started
package main

import (
	"errors"
	"io"
	"log"
	"os"
)

const usage = "usage: testlog record|pending|skipped|unrun DIR"

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal(usage)
	}
	if err := run(os.Args[1], os.Args[2], os.Stdin, os.Stdout); err != nil {
		log.Fatal("testlog: ", err)
	}
}

func run(verb, dir string, in io.Reader, out io.Writer) error {
	if verb == "record" {
		return record(dir, in, out)
	}
	results, err := load(dir)
	if err != nil {
		return err
	}
	declared, err := declaredTests(os.DirFS("."))
	if err != nil {
		return err
	}
	switch verb {
	case "pending":
		return printPending(out, declared, results)
	case "skipped":
		return printUnrun(out, nil, results)
	case "unrun":
		return printUnrun(out, declared, results)
	}
	return errors.New(usage)
}

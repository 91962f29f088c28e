// Package check has the few assertions that tests in every package need. It imports nothing else from
// this module, so any test can use it.
package check

import (
	"reflect"
	"testing"
	"time"
)

// patience limits the wait of Eventually. It is long enough for a heavily loaded machine.
const patience = time.Minute

// NoError ends the test if err is not nil.
func NoError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Must returns the result of a step that prepares a test. It panics if the step has failed.
func Must[T any](value T, err error) T {
	if err != nil {
		panic("invariant: a step of the test succeeds: " + err.Error())
	}
	return value
}

// Equal marks the test as failed unless got and want are deeply equal. what names the value.
func Equal[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// Eventually waits until holds returns true, and ends the test if that takes too long. what names the
// condition.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for !holds() {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", patience, what)
		}
		<-time.After(time.Millisecond)
	}
}

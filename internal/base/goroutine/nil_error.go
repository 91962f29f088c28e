package goroutine

import (
	"fmt"
	"reflect"
)

// ExplainNil replaces an error that holds a nil pointer, whose methods usually panic, with one that
// describes the mistake. It returns any other error, including nil, unchanged.
func ExplainNil(err error) error {
	if v := reflect.ValueOf(err); v.Kind() == reflect.Pointer && v.IsNil() {
		return fmt.Errorf("the handler returned a nil %T as its error; return a literal nil for success", err)
	}
	return err
}

// Package errtext creates errors that wrap others but have their own message.
package errtext

// New returns an error with this text that matches all of errs for errors.Is and errors.As.
// fmt.Errorf with several %w would repeat the text that they share.
//
//go:noinline // saves space
func New(text string, errs ...error) error { return &worded{text, errs} }

type worded struct {
	text string
	errs []error
}

func (w *worded) Error() string   { return w.text }
func (w *worded) Unwrap() []error { return w.errs }

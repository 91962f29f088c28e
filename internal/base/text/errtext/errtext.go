// Package errtext creates errors that wrap others but have their own message.
package errtext

import "strings"

// New returns an error with this text that matches all of errs for errors.Is and errors.As.
// fmt.Errorf with several %w would repeat the text that they share.
//
//go:noinline // saves space
func New(text string, errs ...error) error { return &worded{text, errs} }

// Received returns the error for a text that another node has sent. It matches known if the text contains that
// error's text, which therefore cannot change.
func Received(text string, known error) error {
	if strings.Contains(text, known.Error()) {
		return New(text, known)
	}
	return New(text)
}

type worded struct {
	text string
	errs []error
}

func (w *worded) Error() string   { return w.text }
func (w *worded) Unwrap() []error { return w.errs }

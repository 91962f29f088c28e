package ui

// onResize does nothing: Windows sends no signal when a window changes. The
// prompt is repainted for the new size when the chat starts again.
func onResize(func()) (stop func()) { return func() {} }

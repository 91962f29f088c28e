// Package reach contains the finding codes and advice for peers that cannot be dialed.
// Node.Diagnose and the commands share them.
package reach

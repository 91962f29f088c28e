// Package textfile reads text files that users edit: keys, certificates, IDs, known peers, passphrases,
// tokens, plans and results.
//
// A byte-order mark decides the encoding, and everything else is UTF-8. That covers what Windows PowerShell and
// Notepad write. The error for a file that is then not text says to save it as UTF-8. Only stored data accepts more:
// see DecodeStored and Passphrase.
//
// Only read.go opens files. The rest is pure.
package textfile

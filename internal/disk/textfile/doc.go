// Package textfile reads the text files that people write and save: keys,
// certificates, IDs, known peers, passphrases, tokens, plans and results.
//
// Editors and shells save the same words in different bytes. Decode accepts
// UTF-8 with or without a byte-order mark, and UTF-16 as Windows PowerShell and
// Notepad write it, and it turns every line end into "\n". An encoding that it
// cannot tell for sure is an error that names the fault and the remedy.
//
// Decode and Passphrase are pure. Only read.go opens files.
package textfile

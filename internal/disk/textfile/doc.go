// Package textfile reads text files that users edit: keys, certificates, IDs, known peers, passphrases,
// tokens, plans and results.
//
// Editors and shells encode the same text differently. Decode accepts UTF-8 with or without a
// byte-order mark, and UTF-16 as written by Windows PowerShell and Notepad, and it normalizes line
// endings to "\n". If the encoding is ambiguous, the error describes the problem and how to fix it.
//
// Decode, Passphrase and IsWeak are pure. Only read.go opens files.
package textfile

// Package model defines the values that all parts of the chat share: records, addresses, names and files. It has
// no state. Their encodings are specified in docs/protocols/chat.md.
package model

// Package bridgecmd defines the command "bridge", which connects the meshes of several sites.
//
// The files hub*.go run the embedded NATS server of "zyre bridge --hub". It reloads the configuration on
// SIGHUP, warns about missing authentication, and keeps passwords out of errors and logs.
//
// Its configuration errors show the file and line, but never a value, which might be a password. It
// also warns about anonymous logins and empty passwords. docs/guide/sites.md describes reloading.
package bridgecmd

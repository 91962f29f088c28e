// Package natshub runs the embedded NATS server of "zyre bridge --hub". It reloads the
// configuration on SIGHUP, warns about missing authentication, and keeps passwords out of errors
// and logs.
package natshub

// Package storetest is part of filemq: it tests implementations of filemq.Store.
package storetest

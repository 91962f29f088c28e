// Package secrets recognizes everything secret that the program stores or is given, so that commands
// that send files can leave it out.
//
// A [Redactor] removes the values of --env from text that is logged or reported.
package secrets

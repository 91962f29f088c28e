// Package top implements "zyre top": it samples the peers of a node, and displays them as an
// interactive screen or as tables.
package top

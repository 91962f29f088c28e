// Package top implements "zyre top": it samples the peers of a node, and displays them as an
// interactive screen or as tables.
//
// Package topcmd defines the command "top", which watches the peers of a mesh.
package top

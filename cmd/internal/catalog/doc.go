// Package catalog lists the services in a mesh, with the call statistics that each instance reports.
package catalog

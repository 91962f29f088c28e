// Package hosttest gives tests the resources of the real host: a home directory of their own, files to write
// and wait for, child processes, tests in processes of their own, free ports, a DNS server, buffers for logs, and a count of allocated memory.
package hosttest

// Package accesstest tests access control across all APIs of a running relay.
package accesstest

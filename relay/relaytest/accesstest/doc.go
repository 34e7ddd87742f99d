// Package accesstest tests access control across all APIs of a running relay. Its table must list every route.
package accesstest

// Package ttytest gives tests a terminal, so that commands ask their questions.
package ttytest

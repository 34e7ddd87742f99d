// Package automation holds what rules, the engine and the rule form share. It is apart from
// package rules, whose exported names are frozen. A small topic has a file here, and a larger
// topic a package below.
package automation

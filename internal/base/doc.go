// Package base groups the helpers that know none of Hearth's parts. They import only each other.
package base

// Package base groups the general-purpose helpers. They import no other package of Hearth.
package base

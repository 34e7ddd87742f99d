// Package scopekey holds the key of a rule's scope that the rules, the engine and the alerts
// share. It is not in package rules, whose exported names are frozen.
package scopekey

// Unscoped is the scope key of a rule without scope fields.
const Unscoped = "[]"

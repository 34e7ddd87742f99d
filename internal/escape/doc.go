// Package escape encodes untrusted text for URLs, forms, JSON, terminals and desktop
// notifications, so that the destination reads it as text and never as syntax.
package escape

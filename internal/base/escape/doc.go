// Package escape encodes untrusted text for URLs, forms, JSON, XML, terminals and desktop
// notifications, so that the destination reads it as text and never as syntax. It also
// cuts text to a destination's size limit.
package escape

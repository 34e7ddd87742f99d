// Bench compares Hearth with the reference relay efema-server, if installed, and with a
// no-op net/http server that shows the performance ceiling. Each runs in its own process,
// with full durability on the same disk. They alternate in every round so that background
// load affects them equally. HTTP requests to both relays carry an access key.
//
// Bench prints Markdown tables of the results. Progress goes to standard error. Memory and
// CPU figures come from /proc and are available only on Linux.
package main

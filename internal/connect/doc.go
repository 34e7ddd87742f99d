// Package connect groups the packages that find a relay, pair with it and reach it,
// and the network details that clients and servers share.
package connect

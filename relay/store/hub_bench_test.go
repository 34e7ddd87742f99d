package store_test

import (
	"fmt"
	"testing"

	"hearth/relay/store"
)

const subscribers = 10_000

// All subscribers watch the published stream and drain their updates.
func BenchmarkPublishToAll(b *testing.B) {
	var hub store.Hub
	waiting := make([]*store.Subscription, subscribers)
	for i := range waiting {
		waiting[i] = hub.Subscribe(ref("notes"))
		defer waiting[i].Stop()
	}
	updates := []store.Moved{update("notes", 1)}
	b.ReportAllocs()
	for b.Loop() {
		hub.Publish(updates)
		for _, s := range waiting {
			<-s.Woken()
			s.Take()
		}
	}
}

// Each subscriber watches a different stream. Unaffected subscribers should cost nothing.
func BenchmarkPublishToOne(b *testing.B) {
	var hub store.Hub
	for i := range subscribers {
		defer hub.Subscribe(ref(fmt.Sprint(i))).Stop()
	}
	updates := []store.Moved{update("7", 1)}
	b.ReportAllocs()
	for b.Loop() {
		hub.Publish(updates)
	}
}

// One subscription starts and stops among many idle ones.
func BenchmarkSubscribe(b *testing.B) {
	var hub store.Hub
	for i := range subscribers {
		defer hub.Subscribe(ref(fmt.Sprint(i))).Stop()
	}
	b.ReportAllocs()
	for b.Loop() {
		hub.Subscribe(ref("notes")).Stop()
	}
}

package rules

// Recall is the former name of [MapMemory].
//
// Deprecated: Use MapMemory.
type Recall = MapMemory

//go:build unix

package faulttest_test

import (
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
)

// The model must reject any single wrong response, or TestLinearizable would prove
// nothing.
func TestModelRejectsWrongResponses(t *testing.T) {
	const stream = "notes"
	var valid []porcupine.Operation
	record := func(call, end int64, in opInput, out opOutput) int {
		in.stream = stream
		valid = append(valid, porcupine.Operation{ClientId: len(valid), Input: in, Call: call, Output: out, Return: end})
		return len(valid) - 1
	}
	// The first appends overlap with a read; the rest is sequential.
	record(0, 1, opInput{op: "append", entry: "a"}, opOutput{seq: 1})
	record(2, 5, opInput{op: "append", entry: "b"}, opOutput{seq: 2})
	third := record(3, 6, opInput{op: "append", entry: "c"}, opOutput{seq: 3})
	racing := record(4, 7, opInput{op: "read"}, opOutput{seq: 2, entries: "a\nb\n"})
	early := record(8, 9, opInput{op: "read"}, opOutput{seq: 3, entries: "a\nb\nc\n"})
	refused := record(10, 11, opInput{op: "append", entry: "x", first: 2}, opOutput{refused: true, seq: 3})
	placed := record(12, 13, opInput{op: "append", entry: "d", first: 4}, opOutput{seq: 4})
	changed := record(14, 15, opInput{op: "wait", seq: 3}, opOutput{changed: true, seq: 4})
	none := record(16, 17, opInput{op: "wait", seq: 4}, opOutput{})
	late := record(18, 19, opInput{op: "read"}, opOutput{seq: 4, entries: "a\nb\nc\nd\n"})
	if !porcupine.CheckOperations(streamModel, valid) {
		t.Fatal("the model rejected a valid history")
	}
	for name, wrong := range map[string]struct {
		at  int
		out opOutput
	}{
		"last append lost":         {late, opOutput{seq: 3, entries: "a\nb\nc\n"}},
		"middle append lost":       {late, opOutput{seq: 3, entries: "a\nc\nd\n"}},
		"reordered appends":        {early, opOutput{seq: 3, entries: "a\nc\nb\n"}},
		"duplicate entry":          {late, opOutput{seq: 5, entries: "a\nb\nb\nc\nd\n"}},
		"phantom entry":            {late, opOutput{seq: 5, entries: "a\nb\nc\nd\ne\n"}},
		"wrong entry":              {late, opOutput{seq: 4, entries: "a\nb\nc\ne\n"}},
		"refused entry stored":     {late, opOutput{seq: 5, entries: "a\nb\nc\nx\nd\n"}},
		"stale read":               {early, opOutput{seq: 1, entries: "a\n"}},
		"empty read":               {early, opOutput{}},
		"future read":              {racing, opOutput{seq: 4, entries: "a\nb\nc\nd\n"}},
		"head without entry":       {late, opOutput{seq: 5, entries: "a\nb\nc\nd\n"}},
		"duplicate position":       {third, opOutput{seq: 2}},
		"wrong position":           {placed, opOutput{seq: 5}},
		"valid append refused":     {placed, opOutput{refused: true, seq: 3}},
		"invalid append accepted":  {refused, opOutput{seq: 4}},
		"refusal with wrong head":  {refused, opOutput{refused: true, seq: 2}},
		"poll misses a change":     {changed, opOutput{}},
		"poll with wrong head":     {changed, opOutput{changed: true, seq: 5}},
		"poll with stale head":     {changed, opOutput{changed: true, seq: 3}},
		"poll reports known head":  {none, opOutput{changed: true, seq: 4}},
		"poll reports future head": {none, opOutput{changed: true, seq: 5}},
	} {
		t.Run(name, func(t *testing.T) {
			history := slices.Clone(valid)
			history[wrong.at].Output = wrong.out
			if porcupine.CheckOperations(streamModel, history) {
				t.Error("the model accepted an invalid history")
			}
		})
	}
	t.Run("wrong stream", func(t *testing.T) {
		history := slices.Clone(valid)
		in, ok := history[third].Input.(opInput)
		if !ok {
			t.Fatal("input is not an opInput")
		}
		in.stream = "calendar"
		history[third].Input = in
		if porcupine.CheckOperations(streamModel, history) {
			t.Error("the model accepted an invalid history")
		}
	})
}

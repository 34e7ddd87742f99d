package interop

import (
	"bufio"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hearth/relay/client"
)

// With the first argument "todo", the test program is a device that a test can kill.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || os.Args[1] != "todo" {
		os.Exit(m.Run())
	}
	if err := runTodo(os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

// todoFormats holds the text before and after a task, by epoch.
var todoFormats = map[uint32][2]string{1: {"add:", ""}, 2: {`{"add":"`, `"}`}, 3: {`["add","`, `"]`}}

func encodeTask(epoch uint32, task string) []byte {
	return []byte(todoFormats[epoch][0] + task + todoFormats[epoch][1])
}

func decodeTask(epoch uint32, item []byte) (string, error) {
	format, known := todoFormats[epoch]
	task, found := strings.CutPrefix(string(item), format[0])
	if !known || !found {
		return "", fmt.Errorf("%s has epoch %d", item, epoch)
	}
	return strings.TrimSuffix(task, format[1]), nil
}

// runTodo is the Go version of js/test/todo.js, and takes the same arguments.
func runTodo(args []string) error {
	key, _ := hex.DecodeString(args[3])
	version, _ := strconv.Atoi(args[4])
	epoch := uint32(version)

	ctx := context.Background()
	stream, err := client.Open(ctx, client.Options{
		Relay: client.Relay{URL: args[0], AccessKey: args[1]}, Stream: "todo", State: args[2], Key: key, Epoch: epoch,
		Upgrade: func(from uint32, item []byte) ([]byte, error) {
			task, err := decodeTask(from, item)
			return encodeTask(epoch, task), err
		},
	})
	if err != nil {
		return err
	}
	defer stream.Close()

	// The list is only in memory.
	var tasks []string
	if err := stream.Resume(client.Cursor{}); err != nil {
		return err
	}

	pull := func() error {
		for e, err := range stream.Pull(ctx) {
			if err != nil {
				return err
			}
			task, err := decodeTask(e.Epoch, e.Data)
			if err != nil {
				return err
			}
			tasks = append(tasks, task)
			if err := stream.Ack(e.Cursor); err != nil {
				return err
			}
		}
		return nil
	}

	sync := func() error {
		if err := stream.Flush(ctx); err != nil {
			return err
		}
		return pull()
	}

	// These are the steps of the manual's recipe, which needs an ID in each task.
	recoverTasks := func() error {
		err := pull()
		if !errors.Is(err, client.ErrAhead) && !errors.Is(err, client.ErrDiverged) {
			return err
		}

		queued, err := unsentTasks(stream)
		if err != nil {
			return err
		}
		pending := slices.Concat(withIDs(tasks), queued)
		tasks = nil

		if err := stream.ResetAndDiscard(ctx); err != nil {
			return err
		}
		if err := pull(); err != nil {
			return err
		}

		var items [][]byte
		for _, task := range pending {
			if task == equalTask || !slices.Contains(tasks, task) {
				items = append(items, encodeTask(epoch, task))
			}
		}
		return stream.Push(items...)
	}

	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		switch name, task, _ := strings.Cut(lines.Text(), " "); name {
		case "add":
			fmt.Println(outcome(stream.Push(encodeTask(epoch, task))))
		case "sync":
			fmt.Println(outcome(sync()))
		case "wake":
			fmt.Println("ok") // this device checks its cursor without a clock
		case "recover":
			fmt.Println(outcome(recoverTasks()))
		case "list":
			fmt.Println(strings.Join(slices.Sorted(slices.Values(tasks)), " "))
		}
	}
	return lines.Err()
}

func unsentTasks(stream *client.Stream) ([]string, error) {
	var tasks []string
	for e, err := range stream.Unsent() {
		if err != nil {
			return nil, err
		}
		task, err := decodeTask(e.Epoch, e.Data)
		if err != nil {
			return nil, err
		}
		tasks = append(tasks, task)
	}
	return tasks, nil
}

func outcome(err error) string {
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, client.ErrUnavailable):
		return "unavailable"
	case errors.Is(err, client.ErrNewerEpoch):
		return "newer_epoch"
	}
	return err.Error()
}

package foldersync

import (
	"io/fs"
	"os"
	"syscall"
)

func changeTime(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Ctimespec.Nano() }

func fileSystemID(info fs.FileInfo) uint64 { return uint64(info.Sys().(*syscall.Stat_t).Dev) }

func syncFileSystem(*os.Root) bool { return false }

func startWriteback(*os.File, int64, int64) {}

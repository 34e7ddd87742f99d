package cause

// ReleaseCommand returns the command that ends the refusals with [Erased].
func ReleaseCommand(space, stream string) string {
	return "hearth erase --release " + StreamArgs(space, stream)
}

// StreamArgs returns the arguments that name a stream in a command. Valid names need no quotes.
func StreamArgs(space, stream string) string {
	if space == "" || space == "default" {
		return stream
	}
	return stream + " --space " + space
}

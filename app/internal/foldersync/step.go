package foldersync

// isApartFrom reports whether a pause or a new start of the sync lies between an earlier step and s.
func (s *step) isApartFrom(earlier *step) bool {
	return s.Synced-earlier.Synced > changePause || s.Run != earlier.Run
}

package foldersync

// access returns the privacy that the mode and the ACL give a path on this computer.
func (t *tree) access(at location) privacy {
	p := modePrivacy(at.info)
	if p == closed && t.aclExcludesGroup(at.disk) {
		return private
	}
	return p
}

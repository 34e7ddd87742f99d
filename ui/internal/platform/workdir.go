//go:build !ci

package platform

import "github.com/go-gl/glfw/v3.4/glfw"

// In a Mac app, GLFW would change the working directory to the bundle's resources. Relative paths
// in the settings file and in the program's arguments would then name other files.
func init() { glfw.InitHint(glfw.CocoaChdirResources, glfw.False) }

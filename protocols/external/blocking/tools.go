//go:build ordeal_tools

package blocking

// No build has this file. Its import makes `go mod vendor` copy the build command.
import _ "ordeal.invalid/blocking/overlay"

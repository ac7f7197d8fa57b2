//go:build !linux

package raftsim

import "os"

var stdin, stdout = os.Stdin, os.Stdout

package main

// Older go commands give their vet tool the original paths of overlaid files. So this program wraps
// the tool with the flag -toolexec, and corrects the paths in its configuration.

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// toolVariable holds the path of the overlay while this program is the wrapper.
const toolVariable = "ORDEAL_VET_OVERLAY"

func vet(t *toolchain, arguments []string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	t.environment = append(t.environment, toolVariable+"="+t.overlay)
	return t.run([]string{"vet", "-buildmode=pie", "-toolexec", `"` + self + `"`}, arguments)
}

func runTool(overlay string, command []string) error {
	if last := command[len(command)-1]; filepath.Base(last) == "vet.cfg" {
		if err := replacePaths(overlay, last); err != nil {
			return err
		}
	}
	program, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	return syscall.Exec(program, command, os.Environ())
}

func replacePaths(overlayPath, configurationPath string) error {
	text, err := os.ReadFile(overlayPath)
	if err != nil {
		return err
	}
	var overlay overlayFile
	if err := json.Unmarshal(text, &overlay); err != nil {
		return err
	}
	if text, err = os.ReadFile(configurationPath); err != nil {
		return err
	}
	for original, edited := range overlay.Replace {
		text = bytes.ReplaceAll(text, []byte(strconv.Quote(original)), []byte(strconv.Quote(edited)))
	}
	return os.WriteFile(configurationPath, text, 0o666)
}

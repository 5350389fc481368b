package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestObserveWithholdsTheSecretsOfItsCommands(t *testing.T) {
	s, _ := onLoopback(t)
	got := filepath.Join(t.TempDir(), "got")
	run, cmd, out := s.begin("load", "--duration", "3s",
		"--fault-cmd", "A_TOKEN=planted-fault sh -c 'echo $A_TOKEN' | tee "+got,
		"--heal-cmd", "echo --user me:planted-heal; KEY=Q7Q true")
	_ = cmd.Wait() // any verdict will do
	if text, err := os.ReadFile(got); string(text) != "planted-fault\n" {
		t.Errorf("the command got %q and %v, want its secret", text, err)
	}
	search := exec.Command("grep", "-rlE", "planted|Q7Q", ".")
	search.Dir = run
	if files, err := search.Output(); string(files) != "./.private-hashes.json\n" {
		t.Errorf("got the secrets in %q and %v, want them only in the private file", files, err)
	}
	if strings.Contains(out.String(), "planted") {
		t.Errorf("the terminal has a secret:\n%s", out)
	}
}

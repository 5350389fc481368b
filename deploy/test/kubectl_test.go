package test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
)

// TestMain lets the test binary stand in for kubectl.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != "kubectl" {
		m.Run()
		return
	}
	if err := cluster(filepath.Join(os.Getenv("PROJECT"), "cluster")).kubectl(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "kubectl:", err)
		os.Exit(1)
	}
}

// A cluster is a directory with the volumes of all pods, and with jobs/NAME/ for each job. A job runs at once.
type cluster string

func (c cluster) path(elem ...string) string { return filepath.Join(string(c), filepath.Join(elem...)) }

func (c cluster) kubectl(args []string) (err error) {
	var job string
	if i := slices.IndexFunc(args, func(a string) bool { return strings.HasPrefix(a, "job/") }); i >= 0 {
		job = c.path("jobs", filepath.Base(args[i]))
	}
	switch args[0] {
	case "delete":
		for _, name := range args[2:] {
			err = errors.Join(err, os.RemoveAll(c.path("jobs", name)))
		}
	case "apply":
		text, err := io.ReadAll(os.Stdin)
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			err = errors.Join(err, c.apply([]byte(document)))
		}
		return err
	case "patch":
		return c.run(job)
	case "wait":
		_, err = os.Stat(filepath.Join(job, "ended"))
		_, noFailure := os.Stat(filepath.Join(job, "failed"))
		if noFailure == nil && args[1] == "--for=condition=complete" {
			err = errors.New("timed out")
		}
	default:
		err = errors.New("there is no stand-in for " + args[0])
	}
	return err
}

func (c cluster) apply(document []byte) error {
	object, err := strict(document)
	switch o := object.(type) {
	case *core.ConfigMap:
		err = errors.Join(os.MkdirAll(c.path("matrix"), 0o777), os.MkdirAll(c.path("work"), 0o777),
			os.WriteFile(c.path("matrix", "matrix.yaml"), []byte(o.Data["matrix.yaml"]), 0o666))
	case *batch.Job:
		dir := c.path("jobs", o.Name)
		if _, err := os.Stat(dir); err == nil { // applying a job again does not run it again
			return nil
		}
		err = errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, "manifest"), document, 0o666))
		if err == nil && o.Spec.Suspend == nil {
			err = c.run(dir)
		}
	}
	return err
}

// run runs the pods of the job in dir, unless it has ended.
func (c cluster) run(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, "ended")); err == nil {
		return nil
	}
	document, err := os.ReadFile(filepath.Join(dir, "manifest"))
	if err != nil {
		return err
	}
	object, err := strict(document)
	if err != nil {
		return err
	}
	spec, uid, pods := object.(*batch.Job).Spec, rand.Text(), 1
	if spec.Completions != nil {
		pods = int(*spec.Completions)
	}
	container := spec.Template.Spec.Containers[0]
	if container.Image != os.Getenv("IMAGE") {
		return fmt.Errorf("there is no image %s", container.Image)
	}
	for i := range pods {
		isLost := pods > 1 && slices.Contains(strings.Fields(os.Getenv("LOST_SHARDS")), strconv.Itoa(i+1))
		if isLost || exitStatus(c.command(container, uid, i)) != 0 {
			err = os.WriteFile(filepath.Join(dir, "failed"), nil, 0o666)
		}
	}
	return errors.Join(err, os.WriteFile(filepath.Join(dir, "ended"), nil, 0o666))
}

// command returns the process of a pod, with its variables expanded and its volumes in the cluster's directory.
func (c cluster) command(container core.Container, uid string, index int) *exec.Cmd {
	cmd := exec.Command("reckon")
	cmd.Env, cmd.Stdout, cmd.Stderr = os.Environ(), os.Stdout, os.Stderr
	var references []string
	expand := func(text string) string { return strings.NewReplacer(references...).Replace(text) }
	for _, v := range append(container.Env, core.EnvVar{Name: "JOB_COMPLETION_INDEX", Value: strconv.Itoa(index)}) {
		value := expand(v.Value)
		if v.ValueFrom != nil && v.ValueFrom.FieldRef.FieldPath == "metadata.labels['"+batch.ControllerUidLabel+"']" {
			value = uid
		}
		cmd.Env, references = append(cmd.Env, v.Name+"="+value), append(references, "$("+v.Name+")", value)
	}
	for _, arg := range container.Args {
		if filepath.IsAbs(arg) {
			arg = c.path(arg)
		}
		cmd.Args = append(cmd.Args, expand(arg))
	}
	return cmd
}

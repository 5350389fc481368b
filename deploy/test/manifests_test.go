package test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	sigs "sigs.k8s.io/yaml"
)

// kustomized builds what kubectl apply -k creates, one object each.
func kustomized(t *testing.T, dir string) (objects [][]byte) {
	t.Helper()
	all, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		t.Fatalf("%s: %v", dir, err)
	}
	for _, r := range all.Resources() {
		text, err := r.AsYAML()
		if err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		objects = append(objects, text)
	}
	return objects
}

// documents splits a file of manifests.
func documents(t *testing.T, file string) (objects [][]byte) {
	t.Helper()
	f, err := os.Open(file)
	require.NoError(t, err)
	defer f.Close()
	docs := yaml.NewDocumentDecoder(f)
	defer docs.Close()
	buffer := make([]byte, 1<<20)
	for {
		n, err := docs.Read(buffer)
		if errors.Is(err, io.EOF) {
			return objects
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		objects = append(objects, bytes.Clone(buffer[:n]))
	}
}

// manifests returns everything that deploy/ can create, by where it is described.
func manifests(t *testing.T) map[string][][]byte {
	t.Helper()
	all := map[string][][]byte{
		"kubernetes/matrix.yaml": documents(t, "../kubernetes/matrix.yaml"), "observe/job.yaml": documents(t, "../observe/job.yaml"),
	}
	dirs, err := filepath.Glob("../kibishii/*/kustomization.yaml")
	if err != nil || len(dirs) < 10 {
		t.Fatalf("only %q were found: %v", dirs, err)
	}
	retaining, err := filepath.Glob("../kibishii/overlays/sc-reclaim-policy/*/kustomization.yaml")
	if err != nil || len(retaining) < 8 {
		t.Fatalf("only %q were found: %v", retaining, err)
	}
	for _, file := range append(dirs, retaining...) {
		dir := filepath.Dir(file)
		all[strings.TrimPrefix(dir, "../")] = kustomized(t, dir)
	}
	return all
}

// strict decodes as an API server does that is asked to refuse unknown and repeated fields.
func strict(text []byte) (runtime.Object, error) {
	decoder := serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict).UniversalDeserializer()
	object, _, err := decoder.Decode(text, nil, nil)
	return object, err
}

func TestFieldsAreKnown(t *testing.T) {
	for name, objects := range manifests(t) {
		for _, text := range objects {
			if _, err := strict(text); err != nil {
				t.Errorf("%s: %v\n%s", name, err, text)
			}
		}
	}
	if _, err := strict([]byte("apiVersion: v1\nkind: Pod\nspec: {hostnam: x}\n")); err == nil {
		t.Error("an unknown field was accepted, so nothing above means anything")
	}
}

// The pods run the image that the page has people build and load into the nodes. One with the tag latest would be
// pulled from a registry.
func TestOwnImage(t *testing.T) {
	page, err := os.ReadFile("../kibishii/README.md")
	require.NoError(t, err)
	m := regexp.MustCompile("`docker tag reckon-kibishii (\\S+:local)`[^`]*`(newName: .+)` and `(newTag: .+)` in `(.+)`").FindSubmatch(page)
	if m == nil {
		t.Fatal("the page does not say how to use an image of one's own")
	}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../kibishii")))
	file := filepath.Join(dir, string(m[4]))
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	text = regexp.MustCompile("newName: .+").ReplaceAllLiteral(text, m[2])
	text = regexp.MustCompile("newTag: .+").ReplaceAllLiteral(text, m[3])
	require.NoError(t, os.WriteFile(file, text, 0o644))
	pods := 0
	for _, object := range kustomized(t, filepath.Join(dir, "standalone")) {
		for _, image := range regexp.MustCompile("image: (.+)").FindAllSubmatch(object, -1) {
			if pods++; !bytes.Equal(image[1], m[1]) {
				t.Errorf("a pod runs %s, want %s", image[1], m[1])
			}
		}
	}
	if pods != 5 {
		t.Errorf("%d kinds of pods, want 5", pods)
	}
}

// What waits for the shards ends whether the job completed or failed, as it does where a cell is
// not valid. kubectl wait wants one plain value.
func TestWaitEndsWithTheJob(t *testing.T) {
	text, err := os.ReadFile("../kubernetes/matrix.yaml")
	require.NoError(t, err)
	m := regexp.MustCompile(`kubectl wait --for=jsonpath='([^']+)'`).FindSubmatch(text)
	if m == nil {
		t.Fatal("matrix.yaml does not say how to wait for the shards")
	}
	for status, want := range map[string]string{
		`{}`:          "",
		`{active: 4}`: "",
		`{conditions: [{type: FailureTarget}, {type: Failed}]}`:        "Failed",
		`{conditions: [{type: SuccessCriteriaMet}, {type: Complete}]}`: "Complete",
	} {
		path := jsonpath.New("wait").AllowMissingKeys(true)
		require.NoError(t, path.Parse(string(m[1])))
		job := map[string]any{}
		require.NoError(t, sigs.Unmarshal([]byte("status: "+status), &job))
		var got strings.Builder
		if err := path.Execute(&got, job); err != nil || got.String() != want {
			t.Errorf("%s: %q, %v, want %q", status, &got, err, want)
		}
	}
}

package test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"sigs.k8s.io/yaml"
)

// port returns a port of the loopback interface that nobody uses.
func port(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

// start runs a program until the end of the test, and shows what it printed where that failed.
func start(t *testing.T, path string, args ...string) {
	t.Helper()
	var out bytes.Buffer
	cmd := exec.Command(path)
	cmd.Args, cmd.Stdout, cmd.Stderr = args, &out, &out
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s: %s", args[0], out.Bytes()[max(0, out.Len()-2000):])
		}
	})
}

// serve starts Kubernetes' API server on reckon's own etcd, and returns how to reach it.
func serve(t *testing.T) *rest.Config {
	t.Helper()
	dir := t.TempDir()
	build := exec.Command("go", "run", "./workloads/kube/built") // into reckon's cache, once
	build.Dir, build.Stderr = "../..", os.Stderr
	out, err := build.Output()
	if err != nil {
		t.Fatalf("build Kubernetes: %v", err)
	}
	_, programs, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	server := filepath.Join(programs, "kube-apiserver")
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	keyFile := filepath.Join(dir, "key.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
	require.NoError(t, os.WriteFile(keyFile, text, 0o600))
	tokens := filepath.Join(dir, "tokens.csv")
	require.NoError(t, os.WriteFile(tokens, []byte("sesame,admin,1,system:masters\n"), 0o600))
	client, peer, secure := port(t), port(t), port(t)
	store := fmt.Sprintf("http://127.0.0.1:%d", client)
	start(t, "../../bin/reckon", "reckon-etcd", "--data-dir="+filepath.Join(dir, "etcd"), "--listen-client-urls="+store, "--advertise-client-urls="+store,
		fmt.Sprintf("--listen-peer-urls=http://127.0.0.1:%d", peer), fmt.Sprintf("--initial-advertise-peer-urls=http://127.0.0.1:%d", peer),
		fmt.Sprintf("--initial-cluster=default=http://127.0.0.1:%d", peer))
	start(t, server, "kube-apiserver", "--etcd-servers="+store, "--bind-address=127.0.0.1", fmt.Sprintf("--secure-port=%d", secure),
		"--cert-dir="+dir, "--token-auth-file="+tokens, "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16",
		"--service-account-issuer=https://kubernetes", "--service-account-key-file="+keyFile, "--service-account-signing-key-file="+keyFile,
		"--disable-admission-plugins=ServiceAccount") // the accounts are made by a controller, which does not run
	return &rest.Config{
		Host: fmt.Sprintf("https://127.0.0.1:%d", secure), BearerToken: "sesame",
		TLSClientConfig: rest.TLSClientConfig{Insecure: true}, // it signed its own certificate just now
		QPS:             -1,
	}
}

// TestServerTakesThem creates everything in a real API server, which checks more than fields:
// names, references within an object, combinations, and the namespace's security standard.
func TestServerTakesThem(t *testing.T) {
	all := manifests(t)
	// Both have the namespace kibishii: one of them is enough there.
	delete(all, "kibishii/standalone")
	config := serve(t)
	set, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	for set.RESTClient().Get().AbsPath("/readyz").Do(ctx).Error() != nil {
		select {
		case <-ctx.Done():
			t.Fatal("the API server is not ready after three minutes")
		case <-time.After(200 * time.Millisecond):
		}
	}
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(set.Discovery()))
	client, err := dynamic.NewForConfig(config)
	require.NoError(t, err)
	create := func(from, namespace string, text []byte) {
		t.Helper()
		var o unstructured.Unstructured
		if err := yaml.Unmarshal(text, &o.Object); err != nil {
			t.Fatalf("%s: %v", from, err)
		}
		kind := o.GroupVersionKind()
		at, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
		if err != nil {
			t.Fatalf("%s: %v", from, err)
		}
		to := dynamic.ResourceInterface(client.Resource(at.Resource))
		if at.Scope.Name() == meta.RESTScopeNameNamespace {
			to = client.Resource(at.Resource).Namespace(cmp.Or(o.GetNamespace(), namespace))
		}
		_, err = to.Create(ctx, &o, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict})
		if err != nil && !(errors.IsAlreadyExists(err) && at.Scope.Name() == meta.RESTScopeNameRoot) { // directories share a storage class
			t.Errorf("%s: %s %s: %v", from, o.GetKind(), o.GetName(), err)
		}
	}
	for i, from := range slices.Sorted(maps.Keys(all)) {
		namespace := fmt.Sprintf("m%d", i)
		create(from, "", fmt.Appendf(nil, "{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: %s}}}", namespace, security(from)))
		for _, text := range all[from] {
			create(from, namespace, text)
		}
	}
}

// security is the standard that the pods keep to: a matrix makes networks of its own.
func security(from string) string {
	if strings.HasPrefix(from, "kubernetes") {
		return "privileged"
	}
	return "restricted"
}

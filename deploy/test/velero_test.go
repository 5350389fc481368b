package test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
)

// Velero's end-to-end tests install Kibishii from a directory for each provider (test/util/kibishii). They
// put the provider's name behind KIBISHII_DIRECTORY, with "overlays/sc-reclaim-policy/" between the two where volumes are
// to outlive their claims, and write patches for images into the provider's directory.
func TestVeleroInstallsKibishii(t *testing.T) {
	home := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(home, "reckon/deploy/kibishii"), os.DirFS("../kibishii")))
	page, err := os.ReadFile("../kibishii/README.md")
	require.NoError(t, err)
	m := regexp.MustCompile(`KIBISHII_DIRECTORY=(\S+)`).FindSubmatch(page)
	if m == nil {
		t.Fatal("the page does not name KIBISHII_DIRECTORY")
	}
	directory := os.Expand(string(m[1]), func(name string) string { return map[string]string{"HOME": home}[name] })
	for _, provider := range []string{"aws", "aws-csi", "azure", "azure-csi", "gcp", "kind", "kind-csi", "vanilla-zfs", "vsphere"} {
		for _, patch := range []string{"worker", "jump-pad", "etcd"} {
			if err := os.WriteFile(path.Join(directory, provider, patch+"-image-patch.yaml"), []byte("image: \n"), 0o644); err != nil {
				t.Errorf("%s: Velero's tests go on without installing anything: %v", provider, err)
			}
		}
		for between, want := range map[string]corev1.PersistentVolumeReclaimPolicy{"": corev1.PersistentVolumeReclaimDelete, "overlays/sc-reclaim-policy/": corev1.PersistentVolumeReclaimRetain} {
			pods, volumes, class := whatVeleroSees(t, kustomized(t, path.Join(directory+between, provider)))
			if want := []string{"etcd0", "etcd1", "etcd2", "jump-pad", "kibishii-deployment-0", "kibishii-deployment-1"}; !slices.Equal(pods, want) {
				t.Errorf("%s%s: pods %q, want %q", between, provider, pods, want)
			}
			if want := []string{"kibishii-data-kibishii-deployment-0", "kibishii-data-kibishii-deployment-1"}; !slices.Equal(volumes, want) {
				t.Errorf("%s%s: a backup of file systems has the volumes %q, want %q", between, provider, volumes, want)
			}
			if class != want {
				t.Errorf("%s%s: volumes have the reclaim policy %s, want %s", between, provider, class, want)
			}
		}
	}
}

// whatVeleroSees returns the pods that there will be, which of their volumes a backup of file systems has
// (--default-volumes-to-fs-backup), and what becomes of volumes without a claim.
func whatVeleroSees(t *testing.T, objects [][]byte) (pods, volumes []string, reclaim corev1.PersistentVolumeReclaimPolicy) {
	t.Helper()
	see := func(name string, annotations map[string]string, own []corev1.Volume) {
		pods = append(pods, name)
		for _, v := range own {
			kept := v.HostPath != nil || v.Secret != nil || v.ConfigMap != nil || v.Projected != nil || v.DownwardAPI != nil
			if !kept && !slices.Contains(strings.Split(annotations["backup.velero.io/backup-volumes-excludes"], ","), v.Name) {
				volumes = append(volumes, v.Name+"-"+name)
			}
		}
	}
	for _, text := range objects {
		object, err := strict(text)
		require.NoError(t, err)
		switch o := object.(type) {
		case *corev1.Pod:
			see(o.Name, o.Annotations, o.Spec.Volumes)
		case *appsv1.StatefulSet:
			for i := range *o.Spec.Replicas {
				own := slices.Clone(o.Spec.Template.Spec.Volumes)
				for _, claim := range o.Spec.VolumeClaimTemplates {
					own = append(own, corev1.Volume{Name: claim.Name})
				}
				see(fmt.Sprintf("%s-%d", o.Name, i), o.Spec.Template.Annotations, own)
			}
		case *storagev1.StorageClass:
			reclaim = corev1.PersistentVolumeReclaimDelete
			if o.ReclaimPolicy != nil {
				reclaim = *o.ReclaimPolicy
			}
		}
	}
	slices.Sort(pods)
	slices.Sort(volumes)
	return pods, volumes, reclaim
}

package resources

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// LinksDir is the directory in a run's scratch directory that has a symbolic link to each node's folder.
const LinksDir = "node-dirs"

func folderPrefix(node string) string { return "reckon-" + node + "-" }

// CreateFolder creates a new folder for the node in parent, and a link to it in the directory links. It returns the
// folder's absolute path.
func CreateFolder(parent, node, links string) (string, error) {
	folder, err := filepath.Abs(filepath.Join(parent, folderPrefix(node)+strings.ToLower(rand.Text())))
	if err == nil { // the link comes first, so that a run that is killed leaves no folder without one
		err = os.Symlink(folder, filepath.Join(links, node))
	}
	if err == nil {
		err = os.Mkdir(folder, 0o777)
	}
	if err != nil {
		return "", fmt.Errorf("create the folder of %s: %w", node, err)
	}
	return folder, nil
}

// Folders returns the existing folders that CreateFolder made for the run with this scratch directory. It ignores links
// to anything else.
func Folders(scratch string) (all []string) {
	links, _ := os.ReadDir(filepath.Join(scratch, LinksDir)) // most runs have none
	for _, link := range links {
		folder, err := os.Readlink(filepath.Join(scratch, LinksDir, link.Name()))
		if err != nil || !strings.HasPrefix(filepath.Base(folder), folderPrefix(link.Name())) {
			continue
		}
		if info, err := os.Lstat(folder); err == nil && info.IsDir() {
			all = append(all, folder)
		}
	}
	return all
}

// RemoveScratch removes a run's scratch directory, and the nodes' folders to which it links.
func RemoveScratch(scratch string) error {
	for _, folder := range Folders(scratch) {
		if err := os.RemoveAll(folder); err != nil {
			return err
		}
	}
	return os.RemoveAll(scratch)
}

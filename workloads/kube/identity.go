package kube

import (
	"context"
	"fmt"
	"net/http"
	"strings"
)

// The users of a control plane. An API server picks a request's priority level by its user and groups, so each client
// has the identity that kubeadm gives it. A user's token is its name: nobody else can reach the run's network.
const (
	// adminUser sets the cluster up and observes it. It alone is exempt from the API server's limits.
	adminUser      = "kubernetes-super-admin"
	controllerUser = "system:kube-controller-manager"
	schedulerUser  = "system:kube-scheduler"
	// kwokUser acts for many nodes, so it has their group and a role of its own.
	kwokUser = "kwok"
	// loadUser and deployUser are ordinary users. They send the load and change the Deployment.
	loadUser   = "load"
	deployUser = "deployer"
)

const nodesGroup = "system:nodes"

func nodeName(i int) string { return fmt.Sprintf("node-%d", i) }

// nodeUser returns the user of the node's kubelet.
func nodeUser(node string) string { return "system:node:" + node }

// tokenFile returns the API server's --token-auth-file for a cluster of that many nodes.
func tokenFile(nodes int) []byte {
	var file []byte
	add := func(user string, group ...string) {
		file = fmt.Appendln(file, strings.Join(append([]string{user, user, user}, group...), ",")) // token, name, UID
	}
	add(adminUser, "system:masters")
	add(controllerUser)
	add(schedulerUser)
	add(kwokUser, nodesGroup)
	add(loadUser)
	add(deployUser)
	for i := range nodes {
		add(nodeUser(nodeName(i)), nodesGroup)
	}
	return file
}

// withUser returns a client that authenticates as the user, and shares the connections of s.
func (s *server) withUser(user string) *server {
	other := *s
	other.token = user
	return &other
}

const rbac = "rbac.authorization.k8s.io"

// grants are the resources that each user may read and write. Kubernetes has built-in roles for the other users.
var grants = map[string][]string{
	loadUser:   {"configmaps"},
	deployUser: {"deployments"},
	kwokUser:   {"nodes", "nodes/status", "pods", "pods/status", "events", "leases"},
}

// createRoles creates a ClusterRole for each of the grants, and binds its user to it.
func createRoles(ctx context.Context, admin *server) error {
	for user, resources := range grants {
		name := "reckon:" + user
		role := object{
			"metadata": object{"name": name},
			"rules":    []object{{"apiGroups": []string{"*"}, "resources": resources, "verbs": []string{"*"}}},
		}
		if err := admin.call(ctx, http.MethodPost, "/apis/"+rbac+"/v1/clusterroles", role, nil); err != nil {
			return fmt.Errorf("create the role %s: %w", name, err)
		}
		binding := object{
			"metadata": object{"name": name},
			"roleRef":  object{"apiGroup": rbac, "kind": "ClusterRole", "name": name},
			"subjects": []object{{"apiGroup": rbac, "kind": "User", "name": user}},
		}
		if err := admin.call(ctx, http.MethodPost, "/apis/"+rbac+"/v1/clusterrolebindings", binding, nil); err != nil {
			return fmt.Errorf("bind the role %s: %w", name, err)
		}
	}
	return nil
}

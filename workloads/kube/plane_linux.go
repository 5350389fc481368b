package kube

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	_ "embed"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A Plane is a running control plane.
type Plane struct {
	Config
	env     worker.Env
	files   configDir
	client  string    // the host from which it is watched
	servers []*server // as adminUser

	apis, others []*component
	observer     *observer

	heartbeats       sync.WaitGroup
	cancelHeartbeats context.CancelFunc // nil before they start
}

//go:embed stages.yaml
var stages []byte

// Launch starts a control plane, and returns when its nodes are ready and its pods run. The caller must stop the Plane
// even after an error.
func Launch(ctx context.Context, c Config, env worker.Env) (*Plane, error) {
	p := &Plane{Config: c, env: env, client: env.Setting.Clients[0]}
	p.servers = newServers(env.Members, adminUser, env.Dial(p.client))
	dir, err := env.Scratch("kubernetes")
	if err != nil {
		return p, err
	}
	p.files = configDir(dir)
	if err := p.files.write(env.Members, c.Nodes); err != nil {
		return p, fmt.Errorf("write what a control plane needs: %w", err)
	}
	for _, m := range env.Members {
		c := p.newComponent(APIServer, m, m.Name, p.files.apiServerCommand(m, p.etcdAccessFor(m), p.Flags))
		p.apis = append(p.apis, c)
		if err := c.Start(); err != nil {
			return p, err
		}
	}
	if err := p.awaitServers(ctx); err != nil {
		return p, err
	}
	if err := createRoles(ctx, p.servers[0]); err != nil {
		return p, err
	}
	for i, m := range env.Members {
		p.others = append(p.others,
			p.newComponent(controller, m, m.Name, p.files.controllerCommand(m, p.Flags)),
			p.newComponent(scheduler, m, m.Name, p.files.schedulerCommand(m, p.Flags)),
			p.newComponent(kwok, m, p.kubeletHost(i), p.files.kwokCommand(m, p.Flags)))
	}
	for _, c := range p.others {
		if err := c.Start(); err != nil {
			return p, err
		}
	}
	p.observer = observe(p.servers, env)
	return p, p.populate(ctx)
}

func (p *Plane) newComponent(name string, m reckon.Member, host string, args []string) *component {
	c := &component{
		name: name, member: m, host: host, path: filepath.Join(p.Programs, name), args: args,
		healthURL: p.healthURL(name, m), env: p.env,
	}
	return c.withSupervisor()
}

// kubeletHost returns the host of the simulated nodes that use the API server beside the i-th member.
func (p *Plane) kubeletHost(i int) string {
	clients := p.env.Setting.Clients
	return clients[i%len(clients)]
}

// etcdAccessFor returns how the API server beside the member reaches etcd.
func (p *Plane) etcdAccessFor(m reckon.Member) (s etcdAccess) {
	for i, other := range p.env.Members {
		if p.AllMembers || other.Name == m.Name {
			s.endpoints = append(s.endpoints, p.env.Setting.Endpoints[i])
		}
	}
	if strings.HasPrefix(s.endpoints[0], "https:") {
		c := p.env.Certificates
		s.ca = c.CA()
		s.cert = c.Certificate(m.Name)
		s.key = c.Key(m.Name)
	}
	return s
}

// awaitServers waits until every API server is ready.
func (p *Plane) awaitServers(ctx context.Context) error {
	for _, s := range p.servers {
		err := await(ctx, func() string {
			probeCtx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			if err := s.call(probeCtx, http.MethodGet, "/readyz", nil, nil); err != nil {
				return errorText(err)
			}
			return ""
		})
		if err != nil {
			return fmt.Errorf("the API server on %s is not ready: %w", s.node, err)
		}
	}
	return nil
}

// write writes the service account key pair, the token file, kwok's stages and the kubeconfig files.
func (d configDir) write(members []reckon.Member, nodes int) error {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return err
	}
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		return err
	}
	all := map[string][]byte{
		"accounts.key": pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}),
		"accounts.pub": pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}),
		"tokens.csv":   tokenFile(nodes),
		"stages.yaml":  stages,
	}
	users := map[string]string{controller: controllerUser, scheduler: schedulerUser, kwok: kwokUser}
	for _, m := range members {
		for component, user := range users {
			all[filepath.Base(d.kubeconfig(component, m))] = fmt.Appendf(nil, kubeconfig, serverURL(m), user)
		}
	}
	for name, content := range all {
		if err := os.WriteFile(d.path(name), content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: run, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
users: [{name: reckon, user: {token: "%s"}}]
contexts: [{name: run, context: {cluster: run, user: reckon}}]
current-context: run
`

// Stop ends all components.
func (p *Plane) Stop() {
	p.stopHeartbeats()
	if p.observer != nil {
		p.observer.stop()
	}
	for _, c := range slices.Concat(p.others, p.apis) {
		c.Stop()
	}
	for _, s := range p.servers {
		s.close()
	}
}

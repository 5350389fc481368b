package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/golang-jwt/jwt/v5"
	"github.com/spf13/pflag"
	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

var _ reckon.Initializer = (*etcd)(nil)

// users configures etcd's authentication. Clients log in as a user that may only read and write keys, and reckon's own
// queries run as root.
//
// Both sign their own tokens (JWT, RFC 7519) instead of logging in with a password. etcd issues tokens by consensus, so
// a member without a leader could not be queried otherwise.
type users struct {
	on    bool
	guest *guest // set for an external cluster, which has its own users
}

const (
	rootUser   = "root"   // a name that etcd requires
	clientUser = "client" // a user, and the role that it has
)

// authRevision is etcd's auth revision after Initialize. A token names its revision, and etcd refuses reads with any
// other.
const authRevision = 7

// bootIDFile holds the secret with which tokens are signed. Every process of this machine can read it, in containers
// too, and it differs between machines.
const bootIDFile = "/proc/sys/kernel/random/boot_id"

func (u *users) bind(fs *pflag.FlagSet) {
	flags.BoolVar(fs, &u.on, "auth", false,
		"enable authentication; clients log in as a user that may read and write every key")
}

// flags returns the etcd flags with which members verify tokens. etcd applies --auth-token-ttl only to its simple
// tokens, so a value among the user's flags is passed on as the TTL of signed ones.
func (u users) flags(given flags.Assignments) flags.Assignments {
	if !u.on {
		return nil
	}
	var ttl string
	for _, f := range given {
		if f.Name == "auth-token-ttl" && f.Value != "0" { // for etcd, 0 is its default
			ttl = ",ttl=" + f.Value + "s"
		}
	}
	return flags.Assignments{{Name: "auth-token", Value: "jwt,sign-method=HS256,priv-key=" + bootIDFile + ttl}}
}

// dialOptions returns the options for connections of the user.
func (u users) dialOptions(user string) []grpc.DialOption {
	switch {
	case u.guest != nil:
		return u.guest.options()
	case !u.on:
		return nil
	}
	token := sync.OnceValues(func() (string, error) { return signToken(user) })
	return []grpc.DialOption{grpc.WithPerRPCCredentials(bearer(token))}
}

// environ returns the variable that logs etcdctl and the user's client programs in as root. etcd's Go client accepts
// the token too.
func (u users) environ() []string {
	if !u.on {
		return nil
	}
	token, err := signToken(rootUser)
	if err != nil {
		return nil // members cannot read the key either, and say so
	}
	return []string{"ETCDCTL_AUTH_JWT_TOKEN=" + token}
}

// bearer supplies the token for each request. The token is signed only once.
type bearer func() (string, error)

// signToken returns a token for the user.
func signToken(user string) (string, error) {
	key, err := os.ReadFile(bootIDFile)
	if err != nil {
		return "", err
	}
	claims := jwt.MapClaims{"username": user, "revision": authRevision}
	t, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(key)
	if err != nil {
		return "", fmt.Errorf("sign a token for %s: %w", user, err)
	}
	return t, nil
}

// GetRequestMetadata returns the token as etcd's clients send it.
func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	t, err := b()
	return map[string]string{rpctypes.TokenFieldNameGRPC: t}, err
}

// RequireTransportSecurity is false: members are reached by plain http.
func (bearer) RequireTransportSecurity() bool { return false }

func (u users) validate(s reckon.Setting) error {
	switch {
	case !u.on:
		return nil
	case s.Simulated:
		return errors.New("--auth: simulated clusters have no users")
	case s.HasWorkers && !s.HasApp:
		return errors.New("--auth: the workers of this workload cannot authenticate; leave --auth out, " +
			"or use a workload such as uniform")
	}
	return nil
}

// clientPassword is for applications, which cannot make tokens. It is no secret: only the run reaches the cluster.
const clientPassword = "reckon"

// Initialize creates the users and enables authentication, if --auth is set.
func (e *etcd) Initialize(ctx context.Context, through reckon.Member, dial reckon.Dial) error {
	if !e.users.on {
		return nil
	}
	c, err := e.conn(through, dial)
	if err != nil {
		return err
	}
	auth := pb.NewAuthClient(c)
	everything := &authpb.Permission{PermType: authpb.READWRITE, Key: []byte{0}, RangeEnd: []byte{0}}
	for _, step := range []func() error{
		func() error {
			_, err := auth.UserAdd(ctx, &pb.AuthUserAddRequest{
				Name: rootUser, Options: &authpb.UserAddOptions{NoPassword: true},
			})
			return err
		},
		func() error {
			_, err := auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: rootUser, Role: rootUser})
			return err
		},
		func() error { _, err := auth.RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: clientUser}); return err },
		func() error {
			_, err := auth.RoleGrantPermission(ctx, &pb.AuthRoleGrantPermissionRequest{Name: clientUser, Perm: everything})
			return err
		},
		func() error {
			_, err := auth.UserAdd(ctx, &pb.AuthUserAddRequest{
				Name: clientUser, Password: clientPassword, Options: &authpb.UserAddOptions{},
			})
			return err
		},
		func() error {
			_, err := auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: clientUser, Role: clientUser})
			return err
		},
		func() error { _, err := auth.AuthEnable(ctx, &pb.AuthEnableRequest{}); return err },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("make etcd's users: %w", err)
		}
	}
	authStatus, err := auth.AuthStatus(ctx, &pb.AuthStatusRequest{})
	if status.Code(err) == codes.Unimplemented { // before 3.5; tokens that do not fit would fail the preload
		return nil
	}
	if err == nil && authStatus.AuthRevision != authRevision {
		err = fmt.Errorf("this etcd counts %d changes of them, and tokens are for %d",
			authStatus.AuthRevision, authRevision)
	}
	if err != nil {
		return fmt.Errorf("make etcd's users: %w", err)
	}
	return nil
}

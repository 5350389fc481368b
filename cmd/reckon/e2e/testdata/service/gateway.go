package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
)

func init() { correctShapes["gateway"] = program.useGateway }

type object = map[string]any

// A gateway is a client of etcd's JSON gateway.
type gateway struct{ url, token string }

type gatewayReply struct {
	Token, Message string
	Kvs            []struct{ Version string }
}

// post returns the first reply, also of a stream.
func (g gateway) post(path string, body object) (r gatewayReply, err error) {
	text, _ := json.Marshal(body)
	request, _ := http.NewRequest(http.MethodPost, g.url+"/v3/"+path, bytes.NewReader(text))
	request.Header.Set("Authorization", g.token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return r, err
	}
	defer response.Body.Close()
	if err = json.NewDecoder(response.Body).Decode(&r); err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(r.Message)
	}
	return r, err
}

// version returns how often the key was written. Its read is serializable, so no fault drops it.
func (g gateway) version(key string) string {
	r, err := g.post("kv/range", object{"key": []byte(key), "serializable": true})
	if err != nil || len(r.Kvs) == 0 {
		return ""
	}
	return r.Kvs[0].Version
}

// useGateway writes and watches in a loop, and logs the effects of faults. It needs --auth.
func (p program) useGateway() {
	g := gateway{url: p.Endpoints()[0]}
	login, err := g.post("auth/authenticate", object{"name": p.Username, "password": os.Getenv("ETCDCTL_PASSWORD")})
	if err != nil {
		log.Fatal(err)
	}
	g.token = login.Token
	repeat(func() {
		before := g.version("in")
		g.post("watch", object{"create_request": object{"key": []byte("in")}})
		if g.version("in") != before {
			log.Print("watch: in changed after the read")
		}
		before = g.version("out")
		if _, err := g.post("kv/put", object{"key": []byte("out")}); err != nil {
			log.Printf("put: %v; applied: %v", err, g.version("out") != before)
		}
	})
}

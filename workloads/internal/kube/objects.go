package kube

import (
	"encoding/json"
	"errors"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The objects of the load are ConfigMaps with one value, in a namespace that exists anyway.
const (
	configMaps = "/api/v1/namespaces/default/configmaps"
	// stored is where the API server keeps them in etcd, below its prefix.
	stored = "configmaps/default/"
	// Prefix begins the name of each, and of nothing else there.
	Prefix = "object-"
	field  = "value"
)

// configMap is an object of the load.
type configMap struct {
	API  string            `json:"apiVersion"`
	Kind string            `json:"kind"`
	Meta meta              `json:"metadata"`
	Data map[string]string `json:"data"`
}

func newConfigMap(name, value string) configMap {
	return configMap{"v1", "ConfigMap", meta{Name: name}, map[string]string{field: value}}
}

// object is one that is sent as it is.
type object = map[string]any

// Told returns a change in the store as clients of the API servers see it; ok is false for what is no object of the
// load. How often a key was written is known to the store alone. The API servers' keys begin with etcdPrefix.
func Told(etcdPrefix string, c history.Change, object string) (told history.Change, ok bool) {
	if !strings.HasPrefix(c.Key, etcdPrefix) {
		return c, true
	}
	name, ok := strings.CutPrefix(c.Key, etcdPrefix+stored)
	if !ok || !strings.HasPrefix(name, Prefix) {
		return c, false
	}
	c.Key, c.Version, c.Created = name, 0, 0
	if !c.Deleted {
		value, err := valueOf(object)
		if err != nil {
			value = errNoObject.Error()
		}
		c.Value = history.Abridge(value)
	}
	return c, true
}

// Undecoded reports whether Told could not decode the change's value.
func Undecoded(c history.Change) bool { return c.Value == errNoObject.Error() }

// errNoObject is the error for bytes that reckon cannot decode. Records have its text in place of the value.
var errNoObject = errors.New("no ConfigMap as an API server stores it")

// magic begins what API servers store in Protocol Buffers.
const magic = "k8s\x00"

// valueOf returns the value of a stored object of the load. An API server stores ConfigMaps as Protocol Buffers, in an
// envelope (runtime.Unknown in k8s.io/apimachinery, whose field 2 is the object): the data are field 2 of a ConfigMap.
func valueOf(object string) (string, error) {
	rest, ok := strings.CutPrefix(object, magic)
	if !ok {
		return jsonValueOf(object)
	}
	raw, err := nth([]byte(rest), 2)
	if err != nil {
		return "", err
	}
	entry, err := nth(raw, 2)
	if err != nil {
		return "", err
	}
	if name, err := nth(entry, 1); err != nil || string(name) != field {
		return "", errNoObject
	}
	value, err := nth(entry, 2)
	return string(value), err
}

// jsonValueOf returns the value of an object that was stored as JSON.
func jsonValueOf(object string) (string, error) {
	var c configMap
	if json.Unmarshal([]byte(object), &c) != nil || c.Kind != "ConfigMap" {
		return "", errNoObject
	}
	return c.Data[field], nil
}

// nth returns the first field of that number, which must be one of bytes.
func nth(message []byte, number protowire.Number) ([]byte, error) {
	for len(message) > 0 {
		n, kind, tag := protowire.ConsumeTag(message)
		if tag < 0 {
			return nil, errNoObject
		}
		message = message[tag:]
		if n == number && kind == protowire.BytesType {
			if b, size := protowire.ConsumeBytes(message); size >= 0 {
				return b, nil
			}
			return nil, errNoObject
		}
		size := protowire.ConsumeFieldValue(n, kind, message)
		if size < 0 {
			return nil, errNoObject
		}
		message = message[size:]
	}
	return nil, errNoObject
}

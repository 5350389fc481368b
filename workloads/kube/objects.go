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
	configMapsPath = "/api/v1/namespaces/default/configmaps"
	// storagePath is where the API server keeps them in etcd, below its prefix.
	storagePath = "configmaps/default/"
	// Prefix begins the name of each, and of nothing else there.
	Prefix  = "object-"
	dataKey = "value"
)

// configMap is an object of the load.
type configMap struct {
	API  string            `json:"apiVersion"`
	Kind string            `json:"kind"`
	Meta objectMeta        `json:"metadata"`
	Data map[string]string `json:"data"`
}

func newConfigMap(name, value string) configMap {
	return configMap{
		API:  "v1",
		Kind: "ConfigMap",
		Meta: objectMeta{Name: name},
		Data: map[string]string{dataKey: value},
	}
}

// object is an untyped JSON object for a request.
type object = map[string]any

// ConvertChange translates a change in etcd to the change that clients of the API servers see. It drops the key's
// version and create revision, which only etcd knows. ok is false for an object that is not part of the load. Changes
// outside etcdPrefix, the API servers' key prefix, are returned as they are.
func ConvertChange(etcdPrefix string, c history.Change, object string) (translated history.Change, ok bool) {
	if !strings.HasPrefix(c.Key, etcdPrefix) {
		return c, true
	}
	name, ok := strings.CutPrefix(c.Key, etcdPrefix+storagePath)
	if !ok || !strings.HasPrefix(name, Prefix) {
		return c, false
	}
	c.Key = name
	c.Version = 0
	c.Created = 0
	if !c.Deleted {
		value, err := valueOf(object)
		if err != nil {
			value = errNoObject.Error()
		}
		c.Value = history.Abridge(value)
	}
	return c, true
}

// Undecoded reports whether ConvertChange could not decode the change's value.
func Undecoded(c history.Change) bool { return c.Value == errNoObject.Error() }

// errNoObject is the error for bytes that reckon cannot decode. Records have its text in place of the value.
var errNoObject = errors.New("no ConfigMap as an API server stores it")

// protobufMagic is the prefix of objects that API servers store as Protocol Buffers.
const protobufMagic = "k8s\x00"

// valueOf returns the value of a stored object of the load. An API server stores ConfigMaps as Protocol Buffers, in an
// envelope (runtime.Unknown in k8s.io/apimachinery, whose field 2 is the object): the data are field 2 of a ConfigMap.
func valueOf(object string) (string, error) {
	rest, ok := strings.CutPrefix(object, protobufMagic)
	if !ok {
		return jsonValueOf(object)
	}
	raw, err := bytesField([]byte(rest), 2)
	if err != nil {
		return "", err
	}
	entry, err := bytesField(raw, 2)
	if err != nil {
		return "", err
	}
	if name, err := bytesField(entry, 1); err != nil || string(name) != dataKey {
		return "", errNoObject
	}
	value, err := bytesField(entry, 2)
	return string(value), err
}

// jsonValueOf returns the value of an object that was stored as JSON.
func jsonValueOf(object string) (string, error) {
	var c configMap
	if json.Unmarshal([]byte(object), &c) != nil || c.Kind != "ConfigMap" {
		return "", errNoObject
	}
	return c.Data[dataKey], nil
}

// bytesField returns the first length-delimited field with that number in a Protocol Buffers message.
func bytesField(message []byte, number protowire.Number) ([]byte, error) {
	for len(message) > 0 {
		n, wireType, tagLen := protowire.ConsumeTag(message)
		if tagLen < 0 {
			return nil, errNoObject
		}
		message = message[tagLen:]
		if n == number && wireType == protowire.BytesType {
			if b, size := protowire.ConsumeBytes(message); size >= 0 {
				return b, nil
			}
			return nil, errNoObject
		}
		size := protowire.ConsumeFieldValue(n, wireType, message)
		if size < 0 {
			return nil, errNoObject
		}
		message = message[size:]
	}
	return nil, errNoObject
}

// Package datathrift is generated from data.thrift by make interfaces.
package datathrift

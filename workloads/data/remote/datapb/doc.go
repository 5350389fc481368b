// Package datapb is generated from data.proto by make interfaces.
package datapb

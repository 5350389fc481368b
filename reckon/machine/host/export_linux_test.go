package host

var Isolate = isolate

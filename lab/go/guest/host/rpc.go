package host

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"strings"
	"unsafe"

	"lab/raftsim/labgob"
)

// ClientEnd is the endpoint through which a server calls one of its peers.
type ClientEnd struct{ to int }

var (
	nextCall int
	// waiting holds the calls that have not returned. An empty reply means that the call failed.
	waiting = map[int]chan []byte{}
)

// Call sends a request and waits for the reply. It returns false if either is lost.
func (e *ClientEnd) Call(method string, args any, reply any) bool {
	Point()
	service, name, _ := strings.Cut(method, ".")
	if raft != nil && (service != serviceName || handlers[name] == nil) {
		panic("labrpc: " + method + " is not an RPC handler of " + serviceName)
	}
	// labrpc decodes the arguments into the caller's type, and passes them to the handler as that.
	if h, given := handlers[name], reflect.TypeOf(args); h != nil && !h.takes(given) {
		panic(fmt.Sprintf("labrpc: %s takes %v, but was called with %v", method, h.method.Type().In(1), given))
	}
	if reflect.ValueOf(reply).Kind() != reflect.Pointer {
		panic("labrpc: the reply of " + method + " is not a pointer")
	}
	request, err := labgob.Append(scratch[:0], reflect.ValueOf(args))
	if err != nil {
		panic("labrpc: cannot encode the arguments of " + method + ": " + err.Error())
	}
	scratch = request
	id, done := nextCall, make(chan []byte, 1)
	nextCall++
	waiting[id] = done
	at := begin(outCall, id, e.to)
	output = binary.LittleEndian.AppendUint32(output, uint32(len(name)))
	output = append(append(output, name...), request...)
	end(at)
	if Tracing {
		record("call", e.to, "", 0)
	}

	data := <-done
	if Tracing {
		record("resume", 0, "", 0)
	}
	if len(data) == 0 {
		return false
	}
	target := reflect.ValueOf(reply)
	if err := labgob.Read(data, target); err != nil {
		panic("labrpc: cannot decode the reply of " + method + ": " + err.Error())
	}
	return true
}

// scratch holds an encoding until it is copied to the output.
var scratch []byte

func receiveReply(id int, data []byte) {
	if done := waiting[id]; done != nil {
		delete(waiting, id)
		done <- bytes.Clone(data)
	}
}

type handler struct {
	method      reflect.Value
	args, reply reflect.Type
	// direct is the method, if its receiver and both arguments are pointers.
	direct func(raft, args, reply unsafe.Pointer)
}

func (h *handler) takes(given reflect.Type) bool {
	return given != nil && given.AssignableTo(h.method.Type().In(1))
}

var (
	handlers    map[string]*handler
	serverType  reflect.Type
	serviceName string
)

// PrepareHandlers finds the methods that labrpc would serve. Generated code calls it while packages
// are initialised if it can, so that the work is part of the initial image.
func PrepareHandlers(server reflect.Type) {
	if server == serverType {
		return
	}
	serverType, handlers = server, map[string]*handler{}
	isPointer := server.Kind() == reflect.Pointer
	if serviceName = server.Name(); isPointer {
		serviceName = server.Elem().Name()
	}
	for i := 0; i < server.NumMethod(); i++ {
		method := server.Method(i)
		typ := method.Type
		if typ.NumIn() != 3 || typ.NumOut() != 0 || typ.In(2).Kind() != reflect.Pointer {
			continue
		}
		h := &handler{method: method.Func, args: typ.In(1), reply: typ.In(2).Elem()}
		if isPointer && h.args.Kind() == reflect.Pointer {
			// reflect.Value.Call costs more than most handlers. The second word of an interface
			// that holds a function is the function value.
			boxed := method.Func.Interface()
			word := &(*[2]unsafe.Pointer)(unsafe.Pointer(&boxed))[1]
			h.direct = *(*func(_, _, _ unsafe.Pointer))(unsafe.Pointer(word))
			h.args = h.args.Elem()
		}
		labgob.Prepare(typ.In(1))
		labgob.Prepare(typ.In(2))
		handlers[method.Name] = h
	}
	// Solutions usually persist some of the server's fields.
	if isPointer && server.Elem().Kind() == reflect.Struct {
		for i := 0; i < server.Elem().NumField(); i++ {
			labgob.Prepare(server.Elem().Field(i).Type)
		}
	}
}

func receiveRequest(id int, name string, data []byte) {
	go serve(id, name, bytes.Clone(data))
}

func serve(id int, name string, data []byte) {
	receiver := reflect.ValueOf(server())
	h := handlers[name]
	if h == nil {
		panic("labrpc: " + name + " is not an RPC handler of " + serviceName)
	}
	args, reply := reflect.New(h.args), reflect.New(h.reply)
	// labrpc ignores this error, and calls the handler with what it could decode.
	if err := labgob.Read(data, args); err != nil {
		Warn("labrpc cannot decode the arguments of " + name + ": " + err.Error())
	}
	if Tracing {
		openHandler(id, reply)
	}
	if h.direct != nil {
		h.direct(receiver.UnsafePointer(), args.UnsafePointer(), reply.UnsafePointer())
	} else {
		h.method.Call([]reflect.Value{receiver, args.Elem(), reply})
	}
	if Tracing {
		closeHandler(id)
	}
	encoded, err := labgob.Append(scratch[:0], reply)
	if err != nil {
		panic("labrpc: cannot encode the reply of " + name + ": " + err.Error())
	}
	scratch = encoded
	emit(outReply, id, 0, encoded)
}

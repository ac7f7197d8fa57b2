package main

import (
	"os"

	"example.com/daemons/counter"
	tester "example.com/daemons/tester1"
)

func main() {
	tester.InitDaemon(os.Args[1], counter.New(os.Args[1]).Next)
}

module selects

// From this version on, a timer enters the heap only when a select waits for it.
go 1.23

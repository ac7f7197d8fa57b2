package main

import "fmt"

// A logger attaches the library's log lines to the event that caused them.
type logger struct{ *tracer }

func (l logger) Debug(v ...interface{})                   { l.print("DEBUG", v) }
func (l logger) Debugf(format string, v ...interface{})   { l.printf("DEBUG", format, v) }
func (l logger) Info(v ...interface{})                    { l.print("INFO", v) }
func (l logger) Infof(format string, v ...interface{})    { l.printf("INFO", format, v) }
func (l logger) Warning(v ...interface{})                 { l.print("WARN", v) }
func (l logger) Warningf(format string, v ...interface{}) { l.printf("WARN", format, v) }
func (l logger) Error(v ...interface{})                   { l.print("ERROR", v) }
func (l logger) Errorf(format string, v ...interface{})   { l.printf("ERROR", format, v) }
func (l logger) Fatal(v ...interface{})                   { panic(fmt.Sprint(v...)) }
func (l logger) Fatalf(format string, v ...interface{})   { panic(fmt.Sprintf(format, v...)) }
func (l logger) Panic(v ...interface{})                   { panic(fmt.Sprint(v...)) }
func (l logger) Panicf(format string, v ...interface{})   { panic(fmt.Sprintf(format, v...)) }

func (l logger) print(level string, v []interface{}) {
	l.sample()
	if l.logs {
		l.out.Logf("%s %s", level, fmt.Sprint(v...))
	}
}

func (l logger) printf(level, format string, v []interface{}) {
	l.sample()
	if l.logs {
		l.out.Logf("%s %s", level, fmt.Sprintf(format, v...))
	}
}

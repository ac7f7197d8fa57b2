// Package loggers writes a line with each of the common logging libraries. The store in
// ../application.ci.test.ts is added to a copy of this module.
package loggers

import (
	"log/slog"
	"os"

	"github.com/hashicorp/go-hclog"
	_ "github.com/hashicorp/raft"
	"github.com/rs/zerolog"
	"github.com/sirupsen/logrus"
	"go.uber.org/zap"
)

var production = zap.Must(zap.NewProduction())

// Log writes "from" and the name of each library.
func Log() {
	logrus.WithField("key", 1).Info("from logrus")
	production.Error("from zap")
	_ = production.Sync()
	console := zerolog.New(zerolog.ConsoleWriter{Out: os.Stderr}).With().Timestamp().Caller().Logger()
	console.Info().Msg("from zerolog")
	hclog.New(&hclog.LoggerOptions{Color: hclog.AutoColor}).Info("from hclog")
	slog.Info("from slog")
}

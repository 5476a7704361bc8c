// Command storageload sends the requests of kube-apiserver's storage layer to an etcd v3 server, through etcd's Go
// client over mutual TLS. benchmarks/bin/compare runs one instance for each cluster.
//
// The command creates its objects, opens a watch on them and prints "ready". It then reads one JSON [phase] per line
// from standard input, runs the phase, and prints one JSON [result] per line. It exits at the end of the input.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func main() {
	endpoints := flag.String("endpoints", "", "the servers' client URLs, separated by commas")
	pki := flag.String("pki", "", "the directory that contains ca.crt, client.crt and client.key")
	flag.Parse()
	if *endpoints == "" || *pki == "" {
		flag.Usage()
		os.Exit(2)
	}
	client, err := connect(strings.Split(*endpoints, ","), *pki)
	if err == nil {
		err = serve(context.Background(), client, os.Stdin, os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "storageload:", err)
		os.Exit(1)
	}
}

func connect(endpoints []string, pki string) (*clientv3.Client, error) {
	config, err := transport.TLSInfo{
		TrustedCAFile: filepath.Join(pki, "ca.crt"),
		CertFile:      filepath.Join(pki, "client.crt"),
		KeyFile:       filepath.Join(pki, "client.key"),
	}.ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot load the certificates in %s: %w", pki, err)
	}
	return clientv3.New(clientv3.Config{
		Endpoints:   endpoints,
		TLS:         config,
		DialTimeout: time.Minute,
		Logger:      zap.NewNop(),
	})
}

// serve runs the phases that it reads from input, and writes their results to output.
func serve(ctx context.Context, client *clientv3.Client, input io.Reader, output io.Writer) error {
	objects, err := createObjects(ctx, client)
	if err != nil {
		return err
	}
	watch := startWatch(ctx, client, objects.revision())
	if _, err := fmt.Fprintln(output, "ready"); err != nil {
		return err
	}
	phases, results := json.NewDecoder(input), json.NewEncoder(output)
	phases.DisallowUnknownFields()
	for {
		var next phase
		if err := phases.Decode(&next); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("cannot parse a phase: %w", err)
		}
		measured, err := next.run(ctx, objects, watch)
		if err != nil {
			return err
		}
		if err := results.Encode(measured); err != nil {
			return err
		}
	}
}

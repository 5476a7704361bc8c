apiVersion: v2
name: quorlite
description: A self-healing Quorlite cluster that serves the etcd v3 API.
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"

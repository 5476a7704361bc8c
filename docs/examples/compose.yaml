# Three Quorlite nodes on one host. See ../guides/container.md.
# The nodes use plain HTTP without authentication, so their client ports are published on the loopback address only.
name: quorlite

x-node: &node
  image: localhost/quorlite:0.7.0-SNAPSHOT
  pull_policy: never
  restart: unless-stopped
  user: "65532:65532"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m # gives a heap of 192 MiB
  environment:
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380

services:
  n1:
    <<: *node
    command: etcd --name n1 --advertise-client-urls http://n1:2379 --initial-advertise-peer-urls http://n1:2380
    ports: ["127.0.0.1:12379:2379"]
    volumes: ["n1:/var/lib/etcd"]
  n2:
    <<: *node
    command: etcd --name n2 --advertise-client-urls http://n2:2379 --initial-advertise-peer-urls http://n2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["n2:/var/lib/etcd"]
  n3:
    <<: *node
    command: etcd --name n3 --advertise-client-urls http://n3:2379 --initial-advertise-peer-urls http://n3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["n3:/var/lib/etcd"]

volumes:
  n1:
  n2:
  n3:

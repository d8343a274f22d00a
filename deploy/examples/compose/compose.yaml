# A local Synod, and two replicas that share a job: every five seconds, one of them counts and prints a line.
# docs/use/local-mode.md shows how to build the image. In this folder:
#
#   docker compose up
#   docker compose stop replica-1      # the other replica continues
#   docker compose down --volumes
name: synod

x-replica: &replica
  # Use the image of your application here, and its command after "--".
  image: synod/sidecar:0.12.0-SNAPSHOT
  pull_policy: never
  entrypoint: [synodctl]
  command: [job, run, count, --schedule, "@every 5s", --timeout, 2m, --, synodctl, demo, --rounds, "1"]
  # As in a pod, the application finds Synod at 127.0.0.1.
  network_mode: service:synod
  # After a restart, that container has a new network.
  depends_on: {synod: {condition: service_started, restart: true}}

services:
  synod:
    image: synod/sidecar:0.12.0-SNAPSHOT
    pull_policy: never # this name does not belong to Synod in any public registry
    entrypoint: [synodctl]
    command: [dev, --publish, --quiet]
    # For programs on the host. Keep 127.0.0.1, because everybody who reaches these ports has full access.
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7404:7404"]

  # The replicas share a host name, so POD_NAME gives each its own name in "synodctl job show count".
  replica-1:
    <<: *replica
    environment: {POD_NAME: replica-1}
  replica-2:
    <<: *replica
    environment: {POD_NAME: replica-2}

# Builds Synod with Docker and its plugin buildx, or with Podman 4.3 or later. The host needs nothing else.
#
#   docker build --target sidecar --tag synod/sidecar:0.12.0-SNAPSHOT .
#   docker build --target operator --tag synod/operator:0.12.0-SNAPSHOT .
#   docker build --target release --output target/release .
#
# For nodes with another processor, add --platform linux/amd64 or linux/arm64. docs/internals/image.md describes that,
# and the arguments.
ARG BASE=debian:13-slim

# ./quickstart and ./test --quick run in this stage if the host has no JDK 25 (.mvn/container.sh).
FROM --platform=${BUILDPLATFORM} ${BASE} AS tools
# The Maven of Debian is too old for the build, and only downloads the current one.
COPY .mvn/install-maven .mvn/shell.sh /tmp/.mvn/
RUN export DEBIAN_FRONTEND=noninteractive && apt-get update && apt-get upgrade --yes \
    && mkdir -p /usr/share/man/man1 \
    && apt-get install --yes --no-install-recommends ca-certificates openjdk-25-jdk-headless maven procps tini tzdata \
        gcc libc6-dev \
    && /tmp/.mvn/install-maven && apt-get purge --yes --autoremove maven \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/.mvn /root/.m2
ENV LANG=C.UTF-8

# The jars are the same for every processor.
FROM tools AS jars
WORKDIR /synod
COPY . .
ENV MAVEN_OPTS=-Dmaven.repo.local=/downloads/maven
RUN --mount=type=cache,id=synod-downloads,target=/downloads,sharing=locked \
    sidecar/image/build --only jars && operator/image/build --only jars

FROM jars AS native
RUN --mount=type=cache,id=synod-downloads,target=/downloads,sharing=locked \
    sidecar/image/build --only layers && operator/image/build --only layers

# Only this stage runs in an emulator, for the runtime, its libraries and two programs in C. The training of the AOT
# caches runs a whole cluster, for which an emulator is too slow.
FROM ${BASE} AS emulated
RUN export DEBIAN_FRONTEND=noninteractive && apt-get update && apt-get upgrade --yes \
    && mkdir -p /usr/share/man/man1 \
    && apt-get install --yes --no-install-recommends ca-certificates openjdk-25-jdk-headless tzdata gcc libc6-dev \
    && apt-get clean && rm -rf /var/lib/apt/lists/*
WORKDIR /synod
COPY --from=jars /synod .
# The default arm64 processor of QEMU authenticates pointers, which makes a JVM several times slower.
RUN export JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC" \
    && if [ "$(uname -m)" = aarch64 ]; then export QEMU_CPU=cortex-a72; fi \
    && sidecar/image/build --only layers --no-train && operator/image/build --only layers

FROM jars AS foreign
COPY --from=emulated /synod/sidecar/image/target/layers sidecar/image/target/layers
COPY --from=emulated /synod/operator/image/target/layers operator/image/target/layers

FROM native AS amd64-for-amd64
FROM native AS arm64-for-arm64
FROM foreign AS amd64-for-arm64
FROM foreign AS arm64-for-amd64

# The scripts pack both images as archives. The final stages only copy their layers, of which one has the caches.
# Podman 4.3 does not set these variables, so it always takes the stage "native".
FROM ${BUILDARCH:-amd64}-for-${TARGETARCH:-amd64} AS archives
ARG SYNOD_COMMIT=unknown
RUN --mount=type=cache,id=synod-downloads,target=/downloads,sharing=locked \
    sidecar/image/build --only archive && operator/image/build --only archive \
    && sidecar/image/unpack sidecar/image/target/images/*.tar /layers/sidecar && mkdir -p /layers/sidecar/6 \
    && sidecar/image/unpack operator/image/target/images/*.tar /layers/operator

FROM tools AS release-build
RUN export DEBIAN_FRONTEND=noninteractive && apt-get update \
    && apt-get install --yes --no-install-recommends npm python3-venv golang-go \
    && apt-get clean && rm -rf /var/lib/apt/lists/*
WORKDIR /synod
COPY . .
ARG SYNOD_COMMIT=unknown
ARG VERSION=""
# Python and Node would ignore the certificate authorities of the base image.
ENV PIP_CERT=/etc/ssl/certs/ca-certificates.crt NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
RUN --mount=type=cache,id=synod-downloads,target=/downloads,sharing=locked \
    export MAVEN_OPTS=-Dmaven.repo.local=/downloads/maven PIP_CACHE_DIR=/downloads/pip npm_config_cache=/downloads/npm \
    && deploy/release ${VERSION:+--version "$VERSION"} \
    && mkdir /release && mv target/release/synod-* /release && rm -rf target

FROM scratch AS release
COPY --from=release-build /release /

# A Dockerfile cannot read the settings of an archive, so it repeats those of sidecar/image/oci/pom.xml.
# tests/systems/run compares them.
FROM scratch AS settings
ARG SYNOD_COMMIT=unknown
LABEL org.opencontainers.image.version="0.12.0-SNAPSHOT" org.opencontainers.image.revision="${SYNOD_COMMIT}" \
    org.opencontainers.image.vendor="Synod" \
    org.opencontainers.image.licenses="Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND LGPL-2.1-or-later AND GPL-3.0-or-later WITH GCC-exception-3.1 AND MPL-2.0 AND Zlib"
ENV PATH=/usr/bin LANG=C.UTF-8 MALLOC_ARENA_MAX=2
USER 65532:65532

# Layer 1 has only notes of Jib.
FROM settings AS operator
COPY --from=archives /layers/operator/2 /
COPY --from=archives /layers/operator/3 /
COPY --from=archives /layers/operator/4 /
COPY --from=archives /layers/operator/5 /
LABEL org.opencontainers.image.title="Synod operator"
EXPOSE 8080
ENTRYPOINT ["/opt/synod/runtime/bin/java", "@/opt/synod/lib/operator.start"]

FROM settings AS sidecar
COPY --from=archives /layers/sidecar/2 /
COPY --from=archives /layers/sidecar/3 /
COPY --from=archives /layers/sidecar/4 /
COPY --from=archives /layers/sidecar/5 /
COPY --from=archives /layers/sidecar/6 /
LABEL org.opencontainers.image.title="Synod sidecar"
EXPOSE 7401 7402 7403
VOLUME /var/lib/synod
ENTRYPOINT ["/usr/bin/synod"]

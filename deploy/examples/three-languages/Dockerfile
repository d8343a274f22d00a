# The three images of docs/use/three-languages.md. The build context is the folder of a release.

FROM python:3.15-slim AS python
COPY python/synod_client-*.whl examples/three-languages/app.py /app/
RUN pip install --no-index /app/*.whl
USER 65532
CMD ["python", "/app/app.py"]

FROM node:26-slim AS node
WORKDIR /app
COPY node/synod-client-*.tgz examples/three-languages/app.mjs ./
RUN npm install ./*.tgz
USER 65532
CMD ["node", "app.mjs"]

FROM golang:1.27 AS go-build
WORKDIR /app
COPY go /modules
COPY examples/three-languages/app.go ./
RUN go mod init counter && GONOSUMDB=synod.dev GOPROXY="file:///modules,$(go env GOPROXY)" go mod tidy
RUN CGO_ENABLED=0 go build -o counter

FROM scratch AS go
COPY --from=go-build /app/counter /counter
USER 65532
CMD ["/counter"]

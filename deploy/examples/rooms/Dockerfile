# The image of docs/use/rooms.md. The build context is the folder of a release.
FROM node:26-slim
WORKDIR /app
COPY node/synod-client-*.tgz examples/rooms/package*.json ./
RUN npm ci --omit=dev && npm install --omit=dev --no-save ./synod-client-*.tgz
COPY examples/rooms/*.js ./
USER 65532
CMD ["node", "server.js"]

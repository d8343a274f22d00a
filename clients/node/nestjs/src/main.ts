// The real program for the part "restarts" of tests/clients/run (tests/clients/README.md).
import { Module, type OnApplicationShutdown } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { setTimeout as sleep } from "node:timers/promises";
import { ReportsModule, Steps } from "./reports";

@Module({ imports: [ReportsModule] })
class Application implements OnApplicationShutdown {
  /** The process outlives its client, so that an early release would show as an overlap. */
  onApplicationShutdown() {
    return sleep(500);
  }
}

void NestFactory.createApplicationContext(Application).then((application) => {
  application.enableShutdownHooks().get(Steps).write(0n, "ready");
});

import { Injectable, Logger, Module, type OnApplicationBootstrap, type OnModuleDestroy } from "@nestjs/common";
import { Client, type Hold, SynodError } from "@synod/client";
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const logger = new Logger("Reports");

@Injectable()
export class Steps {
  write(token: bigint, word: string) {
    appendFileSync(process.env.STEPS_FILE!, `${process.env.INSTANCE} ${process.pid} ${token} ${word}\n`);
  }
}

/** Writes one report after the other, in one replica at a time. */
@Injectable()
export class Reports implements OnApplicationBootstrap, OnModuleDestroy {
  constructor(
    private readonly synod: Client,
    private readonly steps: Steps,
  ) {}

  onApplicationBootstrap() {
    void this.repeat();
  }

  /** Signals the running report, and waits for it. */
  onModuleDestroy() {
    return this.synod.close();
  }

  private async repeat() {
    for (;;) {
      try {
        await this.synod.withLock("report", {}, (hold) => this.report(hold));
      } catch (error) {
        if (error instanceof SynodError && error.code === "CLIENT_CLOSED") return;
        logger.error(error);
        await sleep(1000);
      }
    }
  }

  private async report({ token, signal }: Hold) {
    const step = () => sleep(20).then(() => this.steps.write(token, "step"));
    this.steps.write(token, "begin");
    for (let i = 0; i < 50 && !signal.aborted; i++) await step();
    for (let i = 0; i < 15; i++) await step(); // the clean-up needs the lock too
    this.steps.write(token, "end");
  }
}

@Module({
  providers: [Reports, Steps, { provide: Client, useFactory: () => new Client({ log: (line) => logger.warn(line) }) }],
})
export class ReportsModule {}

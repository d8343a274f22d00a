// Only its types are checked.
import { type Client } from "@synod/client";
import { startSidecar } from "@synod/client/testing";

export async function token(): Promise<bigint> {
  const synod: Client = (await startSidecar()).client();
  return synod.withLock("a", {}, (hold) => hold.token);
}

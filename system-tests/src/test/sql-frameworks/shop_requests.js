import { createInterface } from "node:readline";

/**
 * Runs each line of standard input as a request, in the protocol of ShopProcess.
 * @param {Record<string, (name: string) => Promise<unknown>>} handlers
 */
export async function serve(handlers) {
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, name] = line.split(" ");
    try {
      await handlers[verb](name);
      console.log("response: ok");
    } catch (error) {
      console.error(error);
      console.log("response: failed");
    }
  }
}

import { execFile, spawn } from "node:child_process";
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { devNull, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import { freePort, JAR, JAVA } from "../muster";

const CLIENT = resolve(import.meta.dirname, "../../../clients/java/target/classes");

/** Starts a process that is killed when the test ends. */
function start(command: string, args: readonly string[]) {
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

/** Starts a `muster` command. The result collects its output and, at the end, its exit code. */
export function startCommand(server: string, ...args: string[]) {
  const jvm = ["-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", JAR];
  const child = spawn(JAVA, [...jvm, ...args, "--url", server]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const run: { output: string; exitCode?: number | null } = { output: "" };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => (run.output += String(chunk)));
  }
  child.on("close", (code) => (run.exitCode = code));
  return run;
}

/** Starts `git daemon` with an empty repository, and returns its URL and a function that pushes. */
export async function startGitServer() {
  const folder = await mkdtemp(join(tmpdir(), "muster-git-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const env = { ...process.env, GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_SYSTEM: devNull };
  const git = async (...args: string[]) =>
    (await promisify(execFile)("git", args, { cwd: folder, env })).stdout.trim();
  await git("init", "--initial-branch=main");
  await git("init", "--bare", "served/config.git");
  const port = await freePort();
  const url = `git://127.0.0.1:${port}/config.git`;
  // "git daemon" would run this program as a child, which would outlive the test.
  start(join(await git("--exec-path"), "git-daemon"), [
    "--listen=127.0.0.1",
    `--port=${port}`,
    `--base-path=${join(folder, "served")}`,
    "--export-all",
    "--enable=receive-pack",
  ]);
  await expect.poll(() => git("ls-remote", url)).toBe("");
  /** Commits and pushes files, and returns the commit's ID. Null deletes a file. */
  const pushFiles = async (files: Record<string, string | null>, message: string) => {
    for (const [file, content] of Object.entries(files)) {
      await (content === null ? rm(join(folder, file)) : writeFile(join(folder, file), content));
      await git("add", file);
    }
    await git("-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "-m", message);
    await git("push", url, "main");
    return git("rev-parse", "HEAD");
  };
  return {
    url,
    pushFiles,
    push: (file: string, content: string, message: string) =>
      pushFiles({ [file]: content }, message),
  };
}

interface WebhookEvent {
  readonly type: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** Starts a webhook receiver that accepts only requests signed as Standard Webhooks. */
export async function startReceiver() {
  const key = randomBytes(32);
  const events: WebhookEvent[] = [];
  const server = createServer((request, response) => {
    void text(request).then(
      (body) => {
        const header = (name: string) => String(request.headers[`webhook-${name}`]);
        const signed = `${header("id")}.${header("timestamp")}.${body}`;
        const signature = `v1,${createHmac("sha256", key).update(signed).digest("base64")}`;
        const isAuthentic = header("signature").split(" ").includes(signature);
        if (isAuthentic) events.push(JSON.parse(body) as WebhookEvent);
        response.writeHead(isAuthentic ? 204 : 401).end();
      },
      // The sender was killed.
      () => response.destroy(),
    );
  });
  const port = await freePort();
  await once(server.listen(port, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${port}/`, secret: `whsec_${key.toString("base64")}`, events };
}

/** Starts an instance of Greeter.java, and returns the growing list of its distinct greetings. */
export function startGreeter(name: string, zone: string, servers: readonly string[]): string[] {
  if (!existsSync(CLIENT)) throw new Error("Run: ./mvnw -f clients/java/pom.xml compile");
  const source = join(import.meta.dirname, "Greeter.java");
  const jvm = ["-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", CLIENT];
  const { stdout } = start(JAVA, [...jvm, source, name, zone, ...servers]);
  const greetings: string[] = [];
  createInterface(stdout).on("line", (line) => {
    if (line !== greetings.at(-1)) greetings.push(line);
  });
  return greetings;
}

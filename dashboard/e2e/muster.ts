import { execFile, spawn, type ChildProcess } from "node:child_process";
import { createWriteStream, existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";

/** The server built by `./mvnw package`, unless `MUSTER_JAR` is set. */
export const JAR =
  process.env.MUSTER_JAR ??
  resolve(import.meta.dirname, "../../target/quarkus-app/quarkus-run.jar");
export const JAVA = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, "bin/java") : "java";
/** The startup cache that `./verify build` creates. */
const CACHE = resolve(JAR, "../../cache/server.aot");
/** JVM options that favor fast startup, since test servers are short-lived. */
const JVM = [
  "-Xmx384m",
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-XX:MetaspaceSize=256m",
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
  "-XX:+UseCompactObjectHeaders",
  "-XX:-AOTReplayTraining",
  ...(existsSync(CACHE) ? [`-XX:AOTCache=${CACHE}`, "-Xlog:aot*=off"] : []),
];
const READY_MILLIS = 90_000;

/** The kernel may offer a port again while the process that is to use it has not started. */
const allocatedPorts = new Set<number>();

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const address = server.address();
  await new Promise((done) => server.close(done));
  if (address === null || typeof address === "string") throw new Error("no port");
  if (allocatedPorts.has(address.port)) return freePort();
  allocatedPorts.add(address.port);
  return address.port;
}

/** One process of the packaged server. */
export class Node {
  private process: ChildProcess | undefined;

  constructor(
    readonly name: string,
    readonly port: number,
    private readonly settings: readonly string[],
    private readonly log: string,
  ) {}

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  start(): void {
    const output = createWriteStream(this.log, { flags: "a" });
    this.process = spawn(JAVA, [...JVM, ...this.settings, "-jar", JAR], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.process.stdout?.pipe(output);
    this.process.stderr?.pipe(output);
  }

  async ready(): Promise<void> {
    const until = Date.now() + READY_MILLIS;
    while (Date.now() < until) {
      if (this.process?.exitCode != null) throw new Error(`${this.name} exited: see ${this.log}`);
      const response = await fetch(`${this.url}/q/health/ready`).catch(() => undefined);
      if (response?.ok) return;
      await pause(100);
    }
    throw new Error(`${this.name} is not ready: see ${this.log}`);
  }

  /** Kills the process and waits for it to exit. */
  async kill(): Promise<void> {
    const running = this.process;
    if (running === undefined || running.exitCode !== null || running.signalCode !== null) return;
    const ended = new Promise((done) => running.once("exit", done));
    running.kill("SIGKILL");
    await ended;
  }
}

/** A cluster of server processes in a temporary directory. Call `close` to stop it. */
export class Muster {
  private constructor(
    readonly nodes: readonly Node[],
    private readonly folder: string,
  ) {}

  static async start(size: 1 | 3 = 1, extraSettings: readonly string[] = []): Promise<Muster> {
    const folder = await mkdtemp(join(tmpdir(), "muster-dashboard-"));
    const names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    const raftPorts = await Promise.all(names.map(freePort));
    const members = names.map((name, index) => `${name}@127.0.0.1:${raftPorts[index]}`).join(",");
    const nodes = await Promise.all(
      names.map(async (name) => {
        const port = await freePort();
        const settings = [
          `-Dquarkus.http.port=${port}`,
          "-Dmuster.nacos.enabled=false",
          `-Dmuster.data.dir=${join(folder, name)}`,
          `-Dmuster.node.name=${name}`,
          ...(size > 1 ? [`-Dmuster.cluster.members=${members}`] : []),
          ...extraSettings,
        ];
        return new Node(name, port, settings, join(folder, `${name}.log`));
      }),
    );
    const muster = new Muster(nodes, folder);
    try {
      for (const node of nodes) node.start();
      await Promise.all(nodes.map((node) => node.ready()));
    } catch (failure) {
      await muster.close(true);
      throw failure;
    }
    return muster;
  }

  get url(): string {
    return this.node(0).url;
  }

  node(index: number): Node {
    const node = this.nodes[index];
    if (node === undefined) throw new Error(`there is no node ${index}`);
    return node;
  }

  /** Waits until the initial admin token is accepted, and returns it. */
  async adminToken(): Promise<string> {
    const until = Date.now() + READY_MILLIS;
    while (Date.now() < until) {
      const token = await readFile(join(this.folder, "n1", "admin-token"), "utf8").catch(() => "");
      const headers = { Authorization: `Bearer ${token.trim()}` };
      if (token !== "" && (await fetch(`${this.url}/api/v1/access/me`, { headers })).ok) {
        return token.trim();
      }
      await pause(100);
    }
    throw new Error(`the admin token was not accepted: see ${this.folder}`);
  }

  /** Calls the REST API and returns the response body. Throws on an error status. */
  async call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}) {
    const text = typeof body === "string";
    const response = await fetch(`${this.url}/api/v1/${path}`, {
      method,
      headers: {
        ...(body !== undefined && !text && { "Content-Type": "application/json" }),
        ...headers,
      },
      ...(body !== undefined && { body: text ? body : JSON.stringify(body) }),
    });
    const responseText = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${responseText}`);
    return (responseText.startsWith("{") ? JSON.parse(responseText) : responseText) as Record<
      string,
      unknown
    >;
  }

  /** Runs a `muster` or `curl` command in a shell that knows only this server. Throws if it fails. */
  async paste(command: string, token = ""): Promise<void> {
    const functions = [
      `muster() { "$JAVA" ${JVM.map((option) => `'${option}'`).join(" ")} -jar "$JAR" "$@"; }`,
      `curl() { command curl --fail-with-body --noproxy '*' "$@"; }`,
    ];
    await promisify(execFile)("sh", ["-ec", [...functions, command].join("\n")], {
      env: { PATH: process.env.PATH, JAVA, JAR, MUSTER_URL: this.url, MUSTER_TOKEN: token },
    });
  }

  async close(keepLogs = false): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    if (!keepLogs) await rm(this.folder, { recursive: true, force: true });
  }
}

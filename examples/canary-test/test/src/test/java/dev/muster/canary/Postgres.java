package dev.muster.canary;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A PostgreSQL server with the table {@code entries}, which the user {@code ledger} reads with a
 * password.
 */
final class Postgres implements AutoCloseable {
  static final String PASSWORD = "first";

  private final Servers servers;
  private final int port = Servers.freePort();
  private final String name = "postgres-" + port;

  /** Outside the checkout, which the server's user may be unable to enter. */
  private final String data =
      Path.of(System.getProperty("java.io.tmpdir"), "muster-" + UUID.randomUUID()).toString();

  private final Process server;

  Postgres(Servers servers) {
    this.servers = servers;
    servers.run(
        name,
        command(
            "initdb",
            "-D",
            data,
            "-U",
            "postgres",
            "--no-sync",
            "--auth-local=trust",
            "--auth-host=scram-sha-256"));
    server =
        servers.launch(
            name,
            command("postgres", "-D", data, "-k", data, "-h", "127.0.0.1", "-p" + port, "-F"));
    Servers.until(
        name + " is ready",
        () -> servers.launch(name, command("pg_isready", "-h", data, "-p" + port)).waitFor() == 0);
    execute(
        "CREATE USER ledger PASSWORD '%s'; CREATE TABLE entries (id int); GRANT SELECT ON entries TO ledger"
            .formatted(PASSWORD));
  }

  /** PostgreSQL refuses to run as root. */
  private static List<String> command(String... words) {
    List<String> command = new ArrayList<>(List.of(words));
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(0, List.of("setpriv", "--reuid=nobody"));
    }
    return command;
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?socketTimeout=5&sslmode=disable";
  }

  /** Changes the password. Open sessions keep working. */
  void changePassword(String password) {
    execute("ALTER USER ledger PASSWORD '" + password + "'");
  }

  /** Changes the password, and ends the sessions that have used the old one. */
  void rotatePassword(String password) {
    changePassword(password);
    execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'ledger'");
  }

  /** Freezes the server while an action runs. Its connections stay open. */
  void pauseDuring(Runnable action) {
    signal("STOP", Stream.of(server.toHandle())); // From now on, the set of its children is fixed.
    try {
      signal("STOP", server.children());
      action.run();
    } finally {
      signal("CONT", Stream.concat(server.children(), Stream.of(server.toHandle())));
    }
  }

  private void signal(String signal, Stream<ProcessHandle> processes) {
    String ids = processes.map(process -> " " + process.pid()).collect(Collectors.joining());
    servers.run(name, List.of("sh", "-c", "kill -" + signal + ids));
  }

  private void execute(String sql) {
    servers.run(name, command("psql", "-X", "-h", data, "-p" + port, "-U", "postgres", "-c", sql));
  }

  @Override
  public void close() {
    signal("QUIT", Stream.of(server.toHandle()));
    server.onExit().join();
    servers.run(name, List.of("rm", "-r", data));
  }
}

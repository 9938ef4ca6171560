package dev.muster.cli.run;

import dev.muster.cli.api.CliException;
import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.reader.ReaderOptions;
import dev.muster.cli.sync.ProgramFileOptions;
import dev.muster.client.internal.cache.CacheHome;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Instance;
import dev.muster.error.MusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code muster run}. */
final class RunOptions {
  @Parameters(arity = "1..*", paramLabel = "COMMAND")
  List<String> command = new ArrayList<>();

  @Option(
      names = "--app",
      required = true,
      paramLabel = "NAME",
      description = "The application, and the name of its service.")
  String app = "";

  @Mixin final ReaderOptions reader = new ReaderOptions();

  @Option(
      names = "--env-file",
      paramLabel = "ITEM",
      description = "An item to read as a .env file. Can be repeated; later files win.")
  List<String> envFiles = new ArrayList<>();

  @Option(
      names = "--allow-env",
      paramLabel = "NAME",
      split = ",",
      description = "Let the configuration set a reserved variable, such as NODE_OPTIONS.")
  List<String> allowedVariables = new ArrayList<>();

  @Mixin final ProgramFileOptions files = new ProgramFileOptions();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Register the program with this port once it is healthy.")
  @Nullable Integer port;

  @Option(
      names = "--address",
      paramLabel = "HOST",
      description = "The address to register and check. Default: the one that faces Muster.")
  @Nullable String address;

  @Option(names = "--zone", paramLabel = "ZONE", description = "The zone to register.")
  @Nullable String zone;

  @Option(
      names = "--app-version",
      paramLabel = "VERSION",
      description = "The program's version to register.")
  @Nullable String version;

  @Option(names = "--tag", paramLabel = "TAG", description = "A tag to register. Can be repeated.")
  List<String> tags = new ArrayList<>();

  @Option(
      names = "--weight",
      paramLabel = "WEIGHT",
      description = "The relative share of traffic to register. Default: 1.")
  @Nullable Integer weight;

  @Option(
      names = "--health",
      paramLabel = "PATH|URL",
      description = "An HTTP health check. Default: the port accepts connections.")
  @Nullable String health;

  @Option(
      names = "--restart",
      description = "Restart the program for a change, when Muster permits it.")
  boolean restarts;

  @Option(
      names = "--restart-single",
      description = "Restart it even while no other process serves.")
  boolean restartsSingle;

  @Option(
      names = "--start-timeout",
      paramLabel = "SECONDS",
      description = "The time to become healthy. Default: 60.")
  int startSeconds = 60;

  @Option(
      names = "--drain-timeout",
      paramLabel = "SECONDS",
      description = "The longest wait for callers before a stop. Default: 10.")
  int drainSeconds = 10;

  @Option(
      names = "--stop-timeout",
      paramLabel = "SECONDS",
      description = "The time between SIGTERM and SIGKILL. Default: 30.")
  int stopSeconds = 30;

  @Option(
      names = "--forward-sighup",
      description = "Pass SIGHUP to the program, instead of stopping.")
  boolean forwardsSighup;

  @Option(
      names = "--cache-dir",
      paramLabel = "DIR",
      description =
          "Keeps the last values that ran. Default: muster/run in XDG_CACHE_HOME or ~/.cache.")
  @Nullable Path cacheDirectory;

  @Option(
      names = "--cache-key-file",
      paramLabel = "FILE",
      description = "At least 16 random bytes that encrypt cached secrets. Default: the token.")
  @Nullable Path cacheKeyFile;

  void validate() {
    reader.validEnvPrefix();
    files.validate(restarts);
    require(
        envFiles.stream().allMatch(item -> item.matches("[^,]+")),
        "--env-file takes one item's name, without commas. Repeat the option for several.");
    require(port == null || (port > 0 && port <= 65_535), "--port must be from 1 to 65535.");
    require(address == null || port != null, "--address requires --port.");
    require(
        port != null || (zone == null && version == null && tags.isEmpty() && weight == null),
        "--zone, --app-version, --tag and --weight require --port.");
    if (port != null) {
      requireRegistrable(port);
    }
    require(
        health == null || health.matches("(/|https?://[^/])\\S*"),
        "--health must be a path such as /healthz, or a URL.");
    require(
        health == null || port != null || !health.startsWith("/"),
        "A path in --health requires --port.");
    require(restarts || !restartsSingle, "--restart-single requires --restart.");
    require(startSeconds > 0, "--start-timeout must be positive.");
    require(drainSeconds >= 0 && stopSeconds >= 0, "A timeout must not be negative.");
    ChildProcess.requireExecutable(command.get(0));
  }

  /**
   * Applies the server's rules now, or else the program would run without ever being registered.
   */
  private void requireRegistrable(int port) {
    try {
      var _ =
          new Instance(
              "localhost",
              port,
              List.of(),
              Objects.requireNonNullElse(weight, DiscoveryLimits.WEIGHT_DEFAULT),
              zone,
              null,
              version,
              new TreeSet<>(tags),
              new TreeMap<>());
    } catch (MusterException e) {
      throw new CliException("Cannot register the program: " + e.detail());
    }
  }

  /**
   * Returns whether the program inherits a variable of the wrapper. If {@code bin/muster} has set
   * {@code LC_ALL} for Java, that must not override a configured locale.
   */
  boolean passesOn(String variable) {
    return switch (variable) {
      case "MUSTER_TOKEN" -> false;
      case "LC_ALL" ->
          !Boolean.getBoolean("cli.added-locale")
              || allowedVariables.stream().noneMatch(name -> name.matches("LANG|LC_.*"));
      default -> true;
    };
  }

  /** Returns the place of a file or directory in the cache. */
  Path cachePath(String name) {
    return cacheDirectory == null ? CacheHome.resolve("run/" + name) : cacheDirectory.resolve(name);
  }

  boolean hasHealthCheck() {
    return port != null || health != null;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new CliException(message);
    }
  }
}

package dev.muster.quarkus.deployment.devservices;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * A program that runs a command until its own standard input closes, and then deletes the command's
 * directory. The operating system closes that pipe even if the parent process is killed.
 *
 * <p>Runs from a copy of its class file, so it must not use other classes outside the JDK.
 */
final class Supervisor {
  private Supervisor() {}

  /** The arguments are the directory and the command. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    List<Process> started = new CopyOnWriteArrayList<>();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              started.forEach(Supervisor::kill);
              delete(directory);
            }));
    Process server =
        new ProcessBuilder(List.of(arguments).subList(1, arguments.length))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .start();
    started.add(server);
    var unused = server.onExit().thenRun(() -> System.exit(server.exitValue()));
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  /** Spares this process's other children. On Windows, one is the console that it needs to run. */
  private static void kill(Process server) {
    List<ProcessHandle> descendants = server.descendants().toList();
    server.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    try {
      // onExit() would need a thread of the common pool, whose only one may be calling System.exit.
      server.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.muster.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Guardian;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Kubernetes program on the PATH. If it is missing, the test fails.
 *
 * @param home holds the program's output and {@code kubeconfig}, so that it never sees the user's
 *     clusters
 */
public record Program(String name, Path home) {
  public static final String CHART = "k8s/helm/muster";

  /** Runs a command that must succeed, and returns its output. Spaces separate the arguments. */
  public String run(String arguments) throws IOException, InterruptedException {
    assertEquals(0, exitCode(arguments), name + " " + arguments + ": " + errors());
    return Files.readString(home.resolve(name + ".out"));
  }

  /** Runs a command that must fail, and returns its error output. */
  public String fail(String arguments) throws IOException, InterruptedException {
    assertNotEquals(0, exitCode(arguments), name + " " + arguments);
    return errors();
  }

  Process start(String arguments) throws IOException {
    return start(List.of(arguments.strip().split("\\s+")));
  }

  /** Starts the program, and replaces the output of its previous command. */
  public Process start(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(name));
    command.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(home.resolve(name + ".out").toFile())
            .redirectError(home.resolve(name + ".err").toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("HOME", home.toString());
    builder.environment().put("KUBECONFIG", home.resolve("kubeconfig").toString());
    try {
      Process process = builder.start();
      Guardian.guard(process);
      return process;
    } catch (IOException missing) {
      throw new AssertionError(name + " must be on the PATH; .ci/run installs it", missing);
    }
  }

  /** Returns the error output of the latest command. */
  public String errors() throws IOException {
    return Files.readString(home.resolve(name + ".err"));
  }

  private int exitCode(String arguments) throws IOException, InterruptedException {
    Process process = start(arguments);
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), name + " " + arguments);
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }
}

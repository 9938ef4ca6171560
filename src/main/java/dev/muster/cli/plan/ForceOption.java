package dev.muster.cli.plan;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The option with which an administrator undoes the latest change without approvals. */
public final class ForceOption {
  @Option(
      names = "--force",
      description =
          "Undo the latest change despite approvals and freezes. Needs admin, works for a day, and not for a secret.")
  boolean force;

  /** Sends a rollback, and returns the exit code. */
  public interface Sender {
    int send(ApiRequest rollback) throws IOException;
  }

  /** Sends a rollback with this option, which a refusal for missing approvals suggests. */
  public int run(ApiRequest rollback, Sender sender) throws IOException {
    try {
      return sender.send(rollback.param("force", force ? true : null));
    } catch (CliException failure) {
      if (!force
          && failure.hasCode("review-needed")
          && failure.problem() instanceof ObjectNode problem) {
        String advice = " An administrator can undo the latest change with --force.";
        throw new CliException(problem.put("detail", problem.path("detail").asText() + advice));
      }
      throw failure;
    }
  }
}

package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.Stream;

/** Gives a process the same name in every command. */
public final class ProcessText {
  private ProcessText() {}

  /** Returns the ID of a process's instance or, without one, the name of its client. */
  public static String name(JsonNode process) {
    return process.path(process.hasNonNull("instance") ? "instance" : "client").asText("-");
  }

  /** Formats a table whose first column names each row's process. */
  public static String table(JsonNode processes, String... fields) {
    JsonNode rows = processes.deepCopy();
    rows.forEach(row -> ((ObjectNode) row).put("process", name(row)));
    return Terminal.table(
        rows, Stream.concat(Stream.of("process"), Stream.of(fields)).toArray(String[]::new));
  }
}

package dev.muster.cli.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.concurrent.Threads;
import dev.muster.error.SuggestedCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code config edit}: opens an item in the editor, and writes the result unless
 * somebody has changed the item meanwhile.
 *
 * <p>However the command ends, also by a signal, the draft stays exactly if it has changes that the
 * server has not accepted.
 */
final class ItemEditing {
  private final ConnectionOptions connection;
  private final Terminal terminal;
  private final ApiClient api;
  private final String item;
  private final EditableText published;
  private final Draft draft;

  /** The revision that the write requires. */
  private final long base;

  /** The revision that has caused a conflict, or 0. Guarded by {@code this}. */
  private long conflict;

  /** Whether the draft has been deleted or reported. Guarded by {@code this}. */
  private boolean isSettled;

  /**
   * Reads the item and prepares its draft.
   *
   * @param resumed the draft of an earlier edit, or null to start from the published content
   * @param required the revision to require instead of the draft's
   */
  ItemEditing(
      ConnectionOptions connection,
      Terminal terminal,
      String item,
      @Nullable Path resumed,
      @Nullable Long required)
      throws IOException {
    this.connection = connection;
    this.terminal = terminal;
    this.item = item;
    api = connection.open();
    // The revision is read first, so a write between the two reads becomes a conflict.
    long revision = currentRevision();
    published = readPublished();
    String name = Draft.fileName(connection.namespace(), item);
    draft =
        resumed == null
            ? Draft.create(temporaryDirectory(), name, revision, published.text())
            : Draft.resume(resumed, name);
    base = required == null ? draft.base() : required;
  }

  /** Returns the exit code. */
  int run(ItemWrite.Options options) throws IOException, InterruptedException {
    Thread onSignal = Threads.create("muster-edit", this::settle);
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      Editor.of(connection).edit(draft.file());
      return write(draft.read(), options);
    } catch (CliException failure) {
      recordConflict(failure);
      throw failure;
    } finally {
      settle();
      try {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      } catch (IllegalStateException shuttingDown) {
        // Ctrl+C has reached both the editor and this process.
      }
    }
  }

  private int write(String edited, ItemWrite.Options options) throws IOException {
    if (!published.isChangedBy(edited)) {
      terminal.result(
          ApiClient.JSON.createObjectNode().put("name", item).put("result", "unchanged"),
          item + " is unchanged, so nothing was written.");
      return 0;
    }
    byte[] content = published.encode(edited);
    // The server would accept a change request with an outdated base, so If-Match is not enough.
    long actual = currentRevision();
    if (actual != base) {
      throw conflictWith(actual);
    }
    return new ItemWrite(connection, terminal, options, this::discard)
        .put(item, content, published.type(), new CharsetOption(), false, base);
  }

  private CliException conflictWith(long actual) {
    ObjectNode problem =
        ApiClient.JSON
            .createObjectNode()
            .put("status", 412)
            .put("code", "revision-conflict")
            .put("actual", actual);

    return new CliException(
        problem.put(
            "detail",
            "Revision %d has changed %s since revision %d, so nothing was written."
                .formatted(actual, item, base)));
  }

  private synchronized void recordConflict(CliException failure) {
    if (failure.hasCode("revision-conflict")) {
      conflict = failure.problem().path("actual").asLong();
    }
  }

  /** Deletes a draft without changes, and otherwise says how to go on with it. */
  private synchronized void settle() {
    if (isSettled) {
      return;
    }
    if (!hasChanges()) {
      discard();
      return;
    }
    isSettled = true;
    String file = SuggestedCommand.operand(draft.file().toString());
    String operand = SuggestedCommand.operand(item);
    long next = conflict == 0 ? base : conflict;
    String resume =
        suggest(
            "config edit --resume %s%s %s"
                .formatted(file, next == draft.base() ? "" : " --if-revision " + next, operand));
    terminal.note("Your text is saved in " + draft.file());
    terminal.note(
        conflict == 0
            ? "To continue, run " + resume + "."
            : "Compare it with %s, and merge the other change into it with %s."
                .formatted(suggest("config diff " + operand + " " + file), resume));
  }

  private boolean hasChanges() {
    try {
      return published.isChangedBy(draft.read());
    } catch (IOException | CliException unreadable) {
      return Files.exists(draft.file());
    }
  }

  private synchronized void discard() {
    isSettled = true;
    try {
      draft.delete();
    } catch (IOException failure) {
      terminal.warn("Cannot delete " + draft.file() + ": " + failure);
    }
  }

  private long currentRevision() {
    return api.json(read("metadata")).path("revision").asLong();
  }

  /** Reads what all clients have, even if this host is a canary of the item's rollout. */
  private EditableText readPublished() throws IOException {
    var response = api.send(read("configs"));
    if (response.headers().firstValue("Muster-Rollout").isPresent()) {
      response.body().close();
      long release = api.json(read("history").param("limit", 1)).at("/releases/0/release").asLong();
      response = api.send(read("configs").param("release", release));
    }
    try (InputStream body = response.body()) {
      String type = response.headers().firstValue("Content-Type").orElseThrow();
      return new EditableText(item, type, body.readAllBytes());
    }
  }

  private ApiRequest read(String collection) {
    return connection.itemRequest("GET", collection, item).linearizable();
  }

  private Path temporaryDirectory() {
    return Path.of(
        connection
            .variable("TMPDIR")
            .filter(value -> !value.isEmpty())
            .orElse(System.getProperty("java.io.tmpdir")));
  }

  /** Names the cluster too, or a pasted command would publish the text to the current context. */
  private String suggest(String arguments) {
    String cluster =
        connection.asOptions().stream()
            .map(option -> SuggestedCommand.escape(option) + " ")
            .collect(Collectors.joining());
    return SuggestedCommand.in(connection.namespace(), cluster + arguments);
  }
}

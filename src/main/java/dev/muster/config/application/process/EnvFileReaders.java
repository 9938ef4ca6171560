package dev.muster.config.application.process;

import dev.muster.config.NodeCache;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells which items are read as {@code .env} files. Only a reader makes an item one, not its name.
 */
public final class EnvFileReaders {
  /** The env files in a subtree of {@link ObservedRead}s. */
  private static final NodeCache<Set<String>> FILES =
      new NodeCache<>(ProcessLimits.READING_APPLICATIONS_MAX * 2, EnvFileReaders::filesBelow);

  private EnvFileReaders() {}

  /**
   * Returns whether any client has recently read an item in this way. Fast enough for an event
   * loop.
   */
  public static boolean isEnvFile(State state, String namespace, String item) {
    Node reads = state.tree().find(ObservedRead.path(namespace));
    return reads != null && FILES.get(reads).contains(item);
  }

  private static Set<String> filesBelow(Node parent) {
    Set<String> files = new HashSet<>();
    for (Node child : parent.children().values()) {
      if (child.data().isEmpty()) {
        files.addAll(FILES.get(child));
      } else if (ObservedRead.decode("", child) instanceof ObservedRead.Effective read) {
        files.addAll(read.client().envFiles());
      }
    }
    return Set.copyOf(files);
  }

  /**
   * Returns whether a running process that may register reads an env file. No other reader can
   * refuse a write, or anybody who may read an item could block its changes.
   */
  private static boolean isRequired(State state, String namespace, String item) {
    return ProcessIndex.of(state, namespace).running(Set.of(item), Set.of()).stream()
        .filter(process -> process.identity().isRegistrar())
        .flatMap(ClientProcess::readings)
        .flatMap(reading -> Stream.ofNullable(reading.spec(namespace)))
        .anyMatch(client -> client.envFiles().contains(item));
  }

  /**
   * Returns the syntax error in new content for a {@linkplain #isRequired required file}, or null.
   */
  public static @Nullable Rejected checkSyntax(
      State state, String namespace, String item, Content content) {
    if (content.isEncrypted() || !isEnvFile(state, namespace, item)) {
      return null;
    }
    Problem error = ParsedItem.ofEnvFile(content).error();
    return error == null || !isRequired(state, namespace, item)
        ? null
        : new Rejected(
            ErrorCode.INVALID_CONTENT,
            "A running process reads '%s' as an env file. %s".formatted(item, error),
            Map.of("format", Format.TEXT.contentType(), "problems", List.of(error)));
  }
}

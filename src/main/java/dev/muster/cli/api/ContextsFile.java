package dev.muster.cli.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import dev.muster.file.TextFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and changes the private JSON file with a user's contexts. */
public final class ContextsFile {
  private static final int BYTES_MAX = 1 << 20;

  private final Path file;

  /** What the file contains. */
  public static final class Content {
    public final SortedMap<String, ClusterContext> contexts = new TreeMap<>();
    public @Nullable String current;

    /** Returns a context, or fails with the names of those that exist. */
    public ClusterContext get(String name) {
      ClusterContext context = contexts.get(name);
      if (context == null) {
        throw new CliException(
            "There is no context '%s'. %s"
                .formatted(
                    name,
                    contexts.isEmpty()
                        ? "Create one with 'muster context set NAME --url URLS'."
                        : "The contexts are: " + String.join(", ", contexts.keySet()) + "."));
      }
      return context;
    }
  }

  private ContextsFile(Path file) {
    this.file = file.toAbsolutePath();
  }

  /** Locates the file, which need not exist. Fails if the environment has no home directory. */
  public static ContextsFile of(ConnectionOptions environment) {
    return locate(environment)
        .map(ContextsFile::new)
        .orElseThrow(() -> new CliException("Contexts need HOME or MUSTER_CONTEXTS_FILE."));
  }

  static boolean exists(ConnectionOptions environment) {
    return locate(environment).filter(Files::exists).isPresent();
  }

  private static Optional<Path> locate(ConnectionOptions environment) {
    return environment
        .setting(null, "MUSTER_CONTEXTS_FILE")
        .map(Path::of)
        .or(() ->
            environment
                .setting(null, "HOME")
                .or(() -> environment.setting(null, "USERPROFILE"))
                .map(home -> Path.of(home, ".config", "muster", "contexts.json")));
  }

  /** Returns the content, which is empty without a file. Fails if the file is invalid. */
  public Content read() throws IOException {
    Content content = new Content();
    if (!Files.exists(file)) {
      return content;
    }
    JsonNode root = parse();
    requireObject(root, "the top level", List.of("current", "contexts"));
    JsonNode contexts = root.path("contexts");
    if (!contexts.isObject() && !contexts.isMissingNode()) {
      throw invalid("'contexts' must be an object");
    }
    for (Map.Entry<String, JsonNode> each : contexts.properties()) {
      content.contexts.put(each.getKey(), context(each.getKey(), each.getValue()));
    }
    content.current = text(root, "current");
    return content;
  }

  /** Changes the content atomically. A lock keeps concurrent commands from losing a change. */
  public void update(Consumer<Content> change) throws IOException {
    Platform.createPrivateDirectory(Objects.requireNonNullElse(file.getParent(), file));
    // A link, as into a repository of dotfiles, stays one.
    Path target = Files.exists(file) ? file.toRealPath() : file;
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw invalid("it is not a regular file");
    }
    try (var lock = FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE);
        var staged = new StagedFile(target)) {
      lock.lock();
      Content content = read();
      change.accept(content);
      ObjectNode root = ApiClient.JSON.createObjectNode().put("current", content.current);
      ObjectNode contexts = root.removeNulls().putObject("contexts");
      content.contexts.forEach((name, context) -> contexts.set(name, toJson(context)));
      staged.write((root.toPrettyString() + "\n").getBytes(UTF_8));
      staged.replace();
    }
  }

  /** Returns the fields that a context has, except its name. */
  public static ObjectNode toJson(ClusterContext context) {
    return ApiClient.JSON
        .createObjectNode()
        .put("url", context.url())
        .put("namespace", context.namespace())
        .put("tokenFile", Objects.toString(context.tokenFile(), null))
        .put("caFile", Objects.toString(context.caFile(), null))
        .removeNulls();
  }

  private JsonNode parse() throws IOException {
    if (Files.isDirectory(file) || Files.size(file) > BYTES_MAX) {
      throw invalid("it must be a file of at most 1 MiB");
    }
    try {
      return ApiClient.JSON
          .reader()
          .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .readTree(TextFiles.read(file));
    } catch (JsonProcessingException e) {
      // The parser's message quotes the text, which could be a pasted token.
      int line = Objects.requireNonNullElse(e.getLocation(), JsonLocation.NA).getLineNr();
      throw invalid("line " + line + " is not valid JSON, or repeats a name");
    }
  }

  private ClusterContext context(String name, JsonNode fields) {
    String subject = "the context '" + name + "'";
    requireObject(fields, subject, List.of("url", "namespace", "tokenFile", "caFile"));
    String url = text(fields, "url");
    if (url == null) {
      throw invalid(subject + " has no 'url'");
    }
    return new ClusterContext(
        name, url, text(fields, "namespace"), path(fields, "tokenFile"), path(fields, "caFile"));
  }

  private void requireObject(JsonNode node, String subject, List<String> fields) {
    if (!node.isObject() && !node.isMissingNode()) {
      throw invalid(subject + " must be an object");
    }
    for (Map.Entry<String, JsonNode> each : node.properties()) {
      if (!fields.contains(each.getKey())) {
        throw invalid(
            "%s has '%s', which is not one of %s"
                .formatted(subject, each.getKey(), String.join(", ", fields)));
      }
    }
  }

  private @Nullable String text(JsonNode object, String field) {
    if (object.hasNonNull(field) && !object.path(field).isTextual()) {
      throw invalid("'" + field + "' must be a string");
    }
    return object.path(field).textValue();
  }

  /** A relative path starts at the file, so the working directory cannot select another token. */
  private @Nullable Path path(JsonNode object, String field) {
    String text = text(object, field);
    return text == null ? null : file.resolveSibling(text);
  }

  private CliException invalid(String reason) {
    return new CliException("Cannot use the contexts in " + file + ": " + reason + ".");
  }
}

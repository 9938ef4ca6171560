package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.completion.NameList;
import dev.muster.cli.output.SecretMask;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.ForceOption;
import dev.muster.cli.plan.PlanOptions;
import dev.muster.cli.plan.PlanText;
import dev.muster.error.SuggestedCommand;
import dev.muster.file.TextFiles;
import dev.muster.format.TextEncoding;
import dev.muster.store.core.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "config", description = "Read and change configuration items.")
public record ConfigCommands(ConnectionOptions connection, Terminal terminal) {
  private static final String ABSENT = "\"0\"";

  @Command(description = "List items.")
  void list(@Parameters(paramLabel = "PREFIX", arity = "0..1") @Nullable String prefix)
      throws IOException {
    ApiClient api = connection.open();
    var items =
        api.listVisibleAfter(
            connection.request("GET"),
            "items",
            () -> connection.request("GET", "configs").param("prefix", prefix));
    List<JsonNode> secrets =
        items.rows().valueStream().filter(item -> item.path("secret").asBoolean()).toList();
    secrets.forEach(secret -> addContentModified(api, (ObjectNode) secret));
    if (secrets.isEmpty()) {
      terminal.list(items, "name", "revision", "size", "modified");
    } else {
      terminal.list(items, "name", "revision", "size", "modified", "secret", "contentModified");
    }
    noteRollouts(api, name -> prefix == null || name.startsWith(prefix));
  }

  /**
   * Adds when a secret was last rotated, which a new owner or name is not. Adds nothing if its
   * recent releases do not show that.
   */
  private void addContentModified(ApiClient api, ObjectNode secret) {
    if (secret.path("modified").equals(secret.path("created"))) {
      secret.set("contentModified", secret.path("modified"));
      return;
    }
    api.json(request("GET", "history", secret.path("name").asText()).param("limit", 20))
        .path("releases")
        .valueStream()
        .filter(release -> !release.path("action").asText().equals("described"))
        .filter(release -> !release.hasNonNull("renamedFrom") && !release.hasNonNull("renamedTo"))
        .findFirst()
        .ifPresent(release -> secret.set("contentModified", release.path("at")));
  }

  @Command(description = "Print an item.")
  void get(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(names = "--release", description = "Print an earlier release.")
          @Nullable Long release)
      throws IOException {
    ApiClient api = connection.open();
    var response = api.send(request("GET", "configs", item).param("release", release));
    print(item, response, false);
    if (release == null) {
      noteRollouts(api, item::equals);
    }
    if (response.headers().firstValue("Muster-Rollout").isPresent()) {
      terminal.note("This host is a canary, so this is the new content, not the published one.");
    }
  }

  /** Says which of the items have a rollout, because not every process then has their content. */
  private void noteRollouts(ApiClient api, Predicate<String> isShown) {
    var all = api.listVisible("rollouts", () -> connection.request("GET", "rollouts").local());
    for (JsonNode rollout : all.rows()) {
      String item = rollout.path("name").asText();
      if (isShown.test(item)) {
        terminal.note(
            "%s has a %s rollout. See %s."
                .formatted(
                    item,
                    rollout.path("state").asText(),
                    SuggestedCommand.in(
                        connection.namespace(),
                        "rollout status " + SuggestedCommand.operand(item))));
      }
    }
  }

  @Command(description = "Publish a file as an item.")
  int put(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "FILE", description = "The content, or - for standard input.")
          String file,
      @Option(names = "--type", description = "The media type. Default: by the item's extension.")
          @Nullable String type,
      @Mixin CharsetOption charset,
      @Option(names = "--secret", description = "Encrypt the item.") boolean secret,
      @Option(names = "--if-revision", description = "Require this revision, or 0 for a new item.")
          @Nullable Long revision,
      @Mixin ItemWrite.Options options)
      throws IOException {
    return new ItemWrite(connection, terminal, options)
        .put(item, bytes(file), type, charset, secret, revision);
  }

  @Command(description = "Edit an item in VISUAL or EDITOR. Fails if it has changed meanwhile.")
  int edit(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(
              names = "--resume",
              paramLabel = "FILE",
              description = "Continue with the text that a failed edit has saved.")
          @Nullable Path resumed,
      @Option(
              names = "--if-revision",
              description = "Require this revision, instead of the one at the start of the edit.")
          @Nullable Long revision,
      @Mixin ItemWrite.Options options)
      throws IOException, InterruptedException {
    return new ItemEditing(connection, terminal, item, resumed, revision).run(options);
  }

  @Command(description = "Set one value of a YAML, JSON or properties item, and keep the rest.")
  int set(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "KEY", description = "Such as db.url or hosts[0].") String key,
      @Parameters(paramLabel = "VALUE", description = "The value, or - for standard input.")
          String argument,
      @Mixin PropertyWrite.Options property,
      @Mixin ItemWrite.Options options)
      throws IOException {
    String value = argument.equals("-") ? valueFromInput() : argument;
    return new PropertyWrite(connection, terminal, item, key, property).set(value, options);
  }

  @Command(description = "Remove one value of a YAML, JSON or properties item, and keep the rest.")
  int unset(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "KEY", description = "Such as db.url.") String key,
      @Mixin PropertyWrite.Options property,
      @Mixin ItemWrite.Options options)
      throws IOException {
    return new PropertyWrite(connection, terminal, item, key, property).unset(options);
  }

  /** Reads a value without its last line end. No input means that the pipe's source has failed. */
  private static String valueFromInput() throws IOException {
    String text = TextEncoding.decode(TextFiles.toPlainUtf8(bytes("-")), StandardCharsets.UTF_8);
    String value = text.replaceFirst("\r?\n\\z", "");
    if (value.isEmpty()) {
      throw new CliException("Standard input is empty. For an empty value, pass '' instead of -.");
    }
    return value;
  }

  @Command(description = "Delete an item, or a folder's items as one change. The history is kept.")
  int delete(
      @Parameters(paramLabel = "ITEM", description = "An item, or a folder with a final slash.")
          String name,
      @Option(names = "--dry-run", description = "Show a folder's plan without applying it.")
          boolean dryRun,
      @Mixin ItemWrite.Options options)
      throws IOException {
    if (name.endsWith("/")) {
      ApiRequest request = request("POST", "delete-folder", name.substring(0, name.length() - 1));
      return options
          .toPlan(dryRun)
          .runWithNotice(connection, terminal, options.attribution.applyTo(request));
    }
    if (dryRun) {
      throw new CliException("--dry-run needs a folder, whose name ends with a slash.");
    }
    ObjectNode change = ApiClient.JSON.createObjectNode().put("item", name).put("delete", true);
    try {
      return new ItemWrite(connection, terminal, options)
          .run(request("DELETE", "configs", name), change);
    } catch (CliException failure) {
      // A name can be both an item and a folder, and a repeated deletion must not take the folder.
      if (failure.hasCode("unknown-item")
          && !NameList.ITEMS.read(connection, name + "/").isEmpty()) {
        terminal.note(
            "%1$s is a folder. To delete all of its items, name it as %1$s/.".formatted(name));
      }
      throw failure;
    }
  }

  @Command(description = "Rename an item or a folder, as one change. Nothing is overwritten.")
  int rename(
      @Parameters(paramLabel = "NAME", description = "An item or a folder.") String from,
      @Parameters(paramLabel = "NEW_NAME", description = "Its whole new name.") String to,
      @Mixin PlanOptions plan,
      @Mixin AttributionOptions attribution)
      throws IOException {
    ApiRequest request = request("POST", "rename", from).param("to", to);
    return plan.runWithNotice(connection, terminal, attribution.applyTo(request));
  }

  @Command(
      description = "Compare an item with a file, or two releases. Exits with 3 if they differ.")
  int diff(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "FILE", arity = "0..1") @Nullable String file,
      @Option(names = "--from", description = "The older release.") @Nullable Long from,
      @Option(names = "--to", description = "The newer release, if there is no file.")
          @Nullable Long to,
      @Mixin CharsetOption charset,
      @Mixin SecretMask mask)
      throws IOException {
    ApiRequest request =
        file == null
            ? request("GET", "diff", item)
            : charset
                .applyTo(request("POST", "diff", item))
                .asRead()
                .body(BodyPublishers.ofByteArray(bytes(file)));
    var response = connection.open().send(request.param("from", from).param("to", to));
    JsonNode diff = ApiClient.json(response);
    boolean same = diff.path("same").asBoolean();
    if (mask.appliesTo(response)) {
      SecretMask.maskDiff(diff);
      terminal.result(diff, same ? "" : maskedChanges(item, diff));
      if (!same || !diff.path("problems").isEmpty()) {
        terminal.note(SecretMask.NOTE);
      }
    } else {
      String lines = diff.path("unified").asText("").stripTrailing();
      terminal.result(
          diff, same || !lines.isEmpty() ? lines : "The binary content or its type differs.");
    }
    terminal.problems(diff);
    return same ? 0 : ExitCodes.CHECK_FAILED;
  }

  private static String maskedChanges(String item, JsonNode diff) {
    StringBuilder text = new StringBuilder("The secret " + item + " differs.");
    for (JsonNode key : diff.path("keys")) {
      text.append('\n')
          .append(
              PlanText.change(
                  key.path("key").asText(), key.at("/before/value"), key.at("/after/value")));
    }
    return text.toString();
  }

  @Command(description = "List an item's releases, newest first.")
  void history(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(names = "--limit", defaultValue = "20", description = "Default: 20.") int limit)
      throws IOException {
    JsonNode releases =
        connection
            .open()
            .json(request("GET", "history", item).param("limit", limit))
            .path("releases");
    List<String> columns =
        new ArrayList<>(List.of("release", "revision", "at", "action", "author", "message"));
    if (releases.findValue("formerName") != null) {
      columns.add("formerName");
    }
    terminal.result(releases, Terminal.table(releases, columns.toArray(String[]::new)));
    String newName = releases.path(0).path("renamedTo").asText("");
    if (!newName.isEmpty()) {
      String command = "config history " + SuggestedCommand.operand(newName);
      terminal.note(
          "The item was renamed to %s. For its whole history, run %s."
              .formatted(newName, SuggestedCommand.in(connection.namespace(), command)));
    }
  }

  @Command(description = "Roll an item back to an earlier release.")
  int rollback(
      @Parameters(paramLabel = "ITEM") String item,
      @Parameters(paramLabel = "RELEASE") long release,
      @Mixin PlanOptions plan,
      @Mixin AttributionOptions attribution)
      throws IOException {
    if (plan.dryRun || plan.mayOpenRequest() || plan.hasCanaryOptions()) {
      ApiRequest request = request("POST", "rollback", item).param("release", release);
      return plan.run(connection, terminal, attribution.applyTo(request));
    }
    ApiRequest request = request("POST", "history", item).param("rollback", release);
    JsonNode written = plan.send(connection.open(), attribution.applyTo(request));
    ItemWrite.print(terminal, written);
    return plan.wait.forRevision(connection, terminal, written.path("revision").asLong());
  }

  @Command(description = "Roll back everything that one revision published, in one transaction.")
  int undo(
      @Parameters(paramLabel = "REVISION", description = "As listed by 'config history'.")
          long revision,
      @Mixin PlanOptions plan,
      @Mixin ForceOption force,
      @Mixin AttributionOptions attribution)
      throws IOException {
    ApiRequest request = connection.request("POST", "rollback").param("revision", revision);
    return force.run(attribution.applyTo(request), each -> plan.run(connection, terminal, each));
  }

  @Command(description = "Print an item now and whenever it changes.")
  void watch(
      @Parameters(paramLabel = "ITEM") String item,
      @Option(names = "--count", description = "Exit after this many versions.")
          @Nullable Long count)
      throws IOException, InterruptedException {
    ApiClient api = connection.open();
    String etag = null;
    long remaining = count == null ? Long.MAX_VALUE : count;
    while (remaining > 0 && !terminal.isClosed()) {
      try {
        ApiRequest read = request("GET", "configs", item).header("If-None-Match", etag);
        var response = api.send(etag == null ? read : read.waiting(30));
        if (response.statusCode() == 200) {
          print(item, response, true);
          remaining--;
        }
        response.body().close();
        etag = ApiClient.etag(response);
      } catch (CliException failure) {
        if (failure.hasCode("unknown-item")) {
          terminal.result(
              ApiClient.JSON.createObjectNode().put("name", item).put("revision", 0), "");
          terminal.note(item + " does not exist. Waiting for it.");
          etag = ABSENT;
        } else if (failure.hasCode(ApiClient.WRONG_CLUSTER)) {
          terminal.note(String.valueOf(failure.getMessage()));
          Thread.sleep(1_000);
          etag = ABSENT;
        } else if (failure.isTransient() && etag != null) {
          terminal.note("Retrying: " + failure.getMessage());
          Thread.sleep(1_000);
        } else {
          throw failure;
        }
      }
    }
  }

  private ApiRequest request(String method, String collection, String item) {
    return connection.itemRequest(method, collection, item);
  }

  public static byte[] bytes(String file) throws IOException {
    return bytes(file, "item", Limits.NODE_DATA_BYTES_MAX);
  }

  /** Reads a file, or standard input for "-". Fails if it exceeds the limit of its kind. */
  static byte[] bytes(String file, String kind, int bytesMax) throws IOException {
    try (InputStream content = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      byte[] bytes = content.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new CliException(file + " exceeds the " + kind + " limit of " + bytesMax + " bytes.");
      }
      return bytes;
    }
  }

  private void print(String item, HttpResponse<InputStream> response, boolean endLine)
      throws IOException {
    byte[] content = response.body().readAllBytes();
    String text = new String(content, StandardCharsets.UTF_8);
    if (!terminal.json) {
      terminal.content(content);
      if (endLine && !text.endsWith("\n")) {
        terminal.content(new byte[] {'\n'});
      }
      return;
    }
    String etag = ApiClient.etag(response);
    ObjectNode json =
        ApiClient.JSON
            .createObjectNode()
            .put("name", item)
            .put("revision", Long.parseLong(etag.replaceAll("\\D", "")))
            .put("contentType", response.headers().firstValue("Content-Type").orElse(""));
    boolean isText = Arrays.equals(content, text.getBytes(StandardCharsets.UTF_8));
    terminal.result(isText ? json.put("content", text) : json.put("contentBase64", content), "");
  }
}

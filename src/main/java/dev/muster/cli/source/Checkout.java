package dev.muster.cli.source;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ConnectionOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Git repository in the working directory. Without one, or without the {@code git} command, it
 * has no commit and belongs to no source.
 */
record Checkout(ConnectionOptions connection) {
  /** The last two segments of a URL, which are the same for a repository's HTTPS and SSH URLs. */
  private static final Pattern OWNER_AND_NAME = Pattern.compile("([^/:]+/[^/]+?)(\\.git)?/?$");

  /** Returns the commit that is checked out, or null. */
  @Nullable String commit() {
    return git("rev-parse", "--verify", "--quiet", "HEAD").findFirst().orElse(null);
  }

  /** Returns whether this is a clone of one of a source's repositories. */
  boolean isCloneOf(JsonNode source) {
    // A shallow clone has none of the source's commits, and a clone of a mirror has another URL.
    List<String> remotes =
        git("config", "--get-regexp", "^remote\\..*\\.url$")
            .map(line -> ownerAndName(line.substring(line.indexOf(' ') + 1)))
            .toList();
    return Stream.concat(Stream.of(source), source.path("repositories").valueStream())
        .anyMatch(repository ->
            remotes.contains(ownerAndName(repository.path("url").asText()))
                || has(repository.at("/commit/id").asText()));
  }

  private boolean has(String commit) {
    return commit.matches("[0-9a-f]{40}")
        && git("cat-file", "-t", commit).anyMatch("commit"::equals);
  }

  private static String ownerAndName(String url) {
    Matcher matcher = OWNER_AND_NAME.matcher(url);
    return matcher.find() ? matcher.group(1) : url;
  }

  /** Returns the lines that a command prints. */
  private Stream<String> git(String... arguments) {
    var builder = new ProcessBuilder("git").redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.command().addAll(List.of(arguments));
    connection.variable("GIT_DIR").ifPresent(path -> builder.environment().put("GIT_DIR", path));
    try (InputStream output = builder.start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8).lines();
    } catch (IOException gitIsMissing) {
      return Stream.empty();
    }
  }
}

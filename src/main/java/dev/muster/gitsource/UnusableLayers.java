package dev.muster.gitsource;

import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.transfer.Bundle;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files of a commit that are named like an application's layer, but that the application
 * could not load. Such a file fails its commit. Any other file is skipped or stored as an opaque
 * item, because most repositories also hold templates and the files of tools.
 */
final class UnusableLayers {
  private static final String REMEDY =
      " Fix it, or add it to the source's 'exclude' if it is not an application's configuration.";

  /** The base names of tools' files that are often huge, or have comments or tags of their own. */
  private static final Pattern TOOL =
      Pattern.compile(
          "(.+-lock|npm-shrinkwrap|[jt]sconfig|deno|biome|renovate|mkdocs|(docker-)?compose"
              + "|serverless|openapi|swagger|(.+[-_.])?(template|tpl|tmpl|example|sample))(\\..+)?");

  /** An expression or statement of Go, Jinja or ERB templates. */
  private static final String TAG = "(?:\\{\\{.{0,500}?}}|\\{%.{0,500}?%}|<%.{0,500}?%>)";

  private static final Pattern TAGS = Pattern.compile(TAG);
  private static final Pattern TAG_LINES = Pattern.compile("(?m)^[ \\t]*+" + TAG + "[ \\t]*+$");

  private UnusableLayers() {}

  /**
   * Returns the problems by item.
   *
   * @param kept the commit's files without the skipped ones, and with the invalid ones as opaque
   */
  static Map<String, CommitProblem> find(
      State state, Source source, SourceFiles.Items files, Bundle kept, Set<String> secrets) {
    SourceSettings settings = source.settings();
    Map<String, CommitProblem> found = new TreeMap<>();
    files
        .unreadable()
        .forEach((item, reason) -> {
          if (isLayer(settings, item)) {
            found.put(item, CommitProblem.of(item, "The file " + reason + "." + REMEDY));
          }
        });
    for (Bundle.Item file : files.bundle().items().values()) {
      String item = file.name();
      Bundle.Item stored = kept.items().get(item);
      String syntax = stored == null ? null : newSyntaxError(state, source, file, stored);
      if (syntax != null && isLayer(settings, item) && !isTemplate(file)) {
        found.put(item, CommitProblem.syntax(item, syntax, secrets.contains(item)).with(REMEDY));
      } else if (stored == null
          && file.content().data().length() > Limits.NODE_DATA_BYTES_MAX
          && isLayer(settings, item)) {
        String cause = "The file is larger than " + Limits.NODE_DATA_BYTES_MAX + " bytes.";
        found.put(item, CommitProblem.of(item, cause + REMEDY));
      }
    }
    return found;
  }

  /** Returns why a file would become opaque, or null if it would not or its item has its bytes. */
  private static @Nullable String newSyntaxError(
      State state, Source source, Bundle.Item file, Bundle.Item stored) {
    if (!stored.content().isOpaque() || file.content().isOpaque()) {
      return null;
    }
    var existing = Configs.find(state, source.namespace(), file.name());
    var error =
        existing != null && existing.data().equals(file.content().data())
            ? null
            : ContentValidator.checkSyntax(file.name(), file.content());
    return error == null ? null : error.detail();
  }

  /**
   * Returns whether an item is a layer by its name alone, in the root or an application's folder.
   */
  private static boolean isLayer(SourceSettings settings, String item) {
    String path = item.substring(RepositoryLayout.prefix(settings.repositoryOf(item)).length());
    LayerName name = LayerName.parse(path);
    return name != null
        && name.isInPlace()
        && !path.startsWith(".")
        && !name.folder().contains("/")
        && !TOOL.matcher(name.base()).matches();
  }

  /** Returns whether a file that does not parse would do so without its template tags. */
  private static boolean isTemplate(Bundle.Item file) {
    Content content = file.content();
    String text = content.text();
    if (text == null || !TAGS.matcher(text).find()) {
      return false;
    }
    String rendered = TAGS.matcher(TAG_LINES.matcher(text).replaceAll("")).replaceAll("0");
    return ContentValidator.checkSyntaxUnlessBlank(file.name(), content.withText(rendered)) == null;
  }
}

package dev.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that links in the manual, and references to it from other files, lead somewhere. */
public class DocumentationLinksTest {
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\n]*`");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *$");
  private static final Pattern PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md(#[\\w-]+)?)");
  private static final Set<String> BUILD_OUTPUT = Set.of("target", "node_modules");
  private static final List<String> FOLDERS =
      List.of(".ci", "clients", "compatibility", "dashboard/src", "docs", "examples", "k8s", "src");

  @Test
  void noLinkIsBroken() throws IOException {
    assertLinksResolve(files().stream().filter(path -> path.toString().endsWith(".md")).toList());
  }

  @Test
  void sourcesAndManifestsNameExistingPages() throws IOException {
    List<String> broken = new ArrayList<>();
    int references = 0;
    for (Path file : files()) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      // The pattern is slow, and few files name a page.
      for (String page : text.contains("docs/") ? all(PAGE, text) : List.<String>of()) {
        references++;
        if (!resolves(Path.of("README.md"), page)) {
          broken.add(file + ": " + page);
        }
      }
    }
    assertNotEquals(0, references);
    assertEquals(List.of(), broken);
  }

  public static void assertLinksResolve(List<Path> pages) throws IOException {
    assertFalse(pages.size() < 10, pages.toString());
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      for (String link : all(LINK, CODE.matcher(Files.readString(page)).replaceAll(""))) {
        if (!link.contains("://") && !link.startsWith("mailto:") && !resolves(page, link)) {
          broken.add(page + ": " + link);
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  /** Returns the top-level files and everything in the source folders, without build output. */
  private static List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> top = Files.list(Path.of(""))) {
      top.filter(Files::isRegularFile).forEach(files::add);
    }
    for (String folder : FOLDERS) {
      collect(Path.of(folder), files);
    }
    return files;
  }

  private static void collect(Path path, List<Path> files) throws IOException {
    if (Files.isRegularFile(path)) {
      files.add(path);
    } else if (Files.isDirectory(path) && !BUILD_OUTPUT.contains(path.getFileName().toString())) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.toList()) {
          collect(child, files);
        }
      }
    }
  }

  private static boolean resolves(Path page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  /** Returns the anchors that GitHub generates for a page's headings. */
  private static Set<String> anchors(Path page) throws IOException {
    String text = Pattern.compile("(?s)```.*?```").matcher(Files.readString(page)).replaceAll("");
    return all(HEADING, text).stream()
        .map(heading -> heading.toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .collect(Collectors.toSet());
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map((MatchResult found) -> found.group(1)).toList();
  }
}

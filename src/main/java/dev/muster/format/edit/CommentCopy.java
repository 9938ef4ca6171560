package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Sequence;
import dev.muster.format.parse.Document;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the keys that {@link KeyCopy} has added the comments that they have in the source: the
 * lines directly above them and, in YAML, the comment at the end of their line.
 */
final class CommentCopy {
  private static final Pattern YAML_LINE = Pattern.compile("#.*");

  /** Does not match a document separator. */
  private static final Pattern PROPERTIES_LINE = Pattern.compile("[#!](?!---\\s*$).*");

  private static final Pattern YAML_TRAILING = Pattern.compile(":?([ \\t]+#.*)");

  private final boolean isYaml;
  private final SourceText source;
  private final SourceText target;
  private final boolean escapes;
  private final TextEdits edits = new TextEdits();

  private CommentCopy(Document source, Document target) {
    this.isYaml = target.format() == Format.YAML;
    this.source = new SourceText(source.text());
    this.target = new SourceText(target.text());
    this.escapes = !isYaml && PropertiesEditor.isAscii(target.text());
  }

  /** Returns the text of {@code after}, with comments for the keys that {@code before} lacks. */
  static String copy(Document source, Document before, Document after) {
    CommentCopy copy = new CommentCopy(source, after);
    copy.visit(source.root(), before.root(), after.root());
    return copy.edits.applyTo(after.text()).orElseThrow();
  }

  private void visit(Value original, @Nullable Value before, Value after) {
    if (original instanceof Mapping from && after instanceof Mapping to && !to.flow()) {
      for (var entry : to.members().entrySet()) {
        Member commented = from.members().get(entry.getKey());
        Member old = before instanceof Mapping known ? known.members().get(entry.getKey()) : null;
        if (commented != null) {
          if (old == null) {
            copyLinesAbove(commented.name(), entry.getValue().name());
            copyTrailing(commented, entry.getValue().name());
          }
          visit(commented.value(), old == null ? null : old.value(), entry.getValue().value());
        }
      }
    } else if (original instanceof Sequence from && after instanceof Sequence to) {
      List<Value> old = before instanceof Sequence known ? known.items() : List.of();
      for (int i = 0; i < Math.min(from.items().size(), to.items().size()); i++) {
        visit(from.items().get(i), i < old.size() ? old.get(i) : null, to.items().get(i));
      }
    }
  }

  private void copyLinesAbove(Span from, Span to) {
    String indent = textBefore(target, to);
    if (!indent.isBlank() || !textBefore(source, from).isBlank()) {
      return;
    }
    Deque<String> comments = new ArrayDeque<>();
    int line = from.line() - 1;
    while (line > 0 && isComment(line, from)) {
      comments.addFirst(sourceLine(line--).stripLeading());
    }
    if (line == 0 && comments.stream().allMatch(target.text()::contains)) {
      return; // Both files have this header.
    }
    StringBuilder lines = new StringBuilder();
    for (String comment : comments) {
      lines.append(indent).append(escapes ? PropertiesEditor.toAscii(comment) : comment);
      lines.append(target.lineTerminator());
    }
    int start = target.lineStart(to.line());
    edits.add(start, start, lines.toString());
  }

  /** Tells a comment from a line of the previous value that merely looks like one. */
  private boolean isComment(int line, Span key) {
    String text = sourceLine(line);
    String content = text.stripLeading();
    return isYaml
        ? YAML_LINE.matcher(content).matches() && text.length() - content.length() < key.column()
        : PROPERTIES_LINE.matcher(content).matches()
            && (line == 1 || !sourceLine(line - 1).endsWith("\\"));
  }

  private void copyTrailing(Member from, Span to) {
    int lineEnd = source.lineEnd(from.name().end());
    int valueEnd = from.value().span().end();
    int start = Math.max(from.name().end(), valueEnd <= lineEnd ? valueEnd : 0);
    if (isYaml && start < lineEnd) {
      Matcher comment = YAML_TRAILING.matcher(source.text()).region(start, lineEnd);
      if (comment.matches()) {
        int end = target.lineEnd(to.end());
        edits.add(end, end, comment.group(1));
      }
    }
  }

  private String sourceLine(int line) {
    int start = source.lineStart(line);
    return source.text().substring(start, source.lineEnd(start));
  }

  private static String textBefore(SourceText text, Span span) {
    return text.text().substring(text.lineStart(span.line()), span.start());
  }
}

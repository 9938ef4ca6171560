package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import dev.muster.format.parse.Document;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Edits JSON and YAML in place, using the positions that the parser recorded. It handles only the
 * common layouts, so it parses the result again and accepts it only if it has the expected content.
 */
final class TreeEditor {
  /** Thrown when a change cannot be made without rewriting the file. */
  static final class NotInPlaceException extends Exception {
    private static final long serialVersionUID = 1L;

    NotInPlaceException(String message) {
      super(message);
    }
  }

  private static final Pattern COMMENT = Pattern.compile("\\s#");

  private final Document document;
  private final SourceText source;
  private final String text;
  private final String terminator;
  private final TextEdits edits = new TextEdits();

  TreeEditor(Document document) {
    this.document = document;
    this.source = new SourceText(document.text());
    this.text = document.text();
    this.terminator = source.lineTerminator();
  }

  /**
   * Applies the collected edits and returns the new text.
   *
   * @throws NotInPlaceException if the text does not parse to the expected value
   */
  String result(Value expected) throws NotInPlaceException {
    String result =
        edits.applyTo(text).orElseThrow(() -> new NotInPlaceException("the changes overlap"));
    try {
      List<Document> edited = Document.parseAll(document.format(), result);
      if (document.index() < edited.size()
          && Values.contentEquals(edited.get(document.index()).root(), expected)) {
        return result;
      }
    } catch (FormatException e) {
      throw new NotInPlaceException(e.problems().get(0).toString());
    }
    throw new NotInPlaceException("other values would change with it (is it used by an alias?)");
  }

  /** Returns the text without the lines of a YAML document's members. Its other comments stay. */
  String withoutDocument(Mapping root) throws NotInPlaceException {
    for (Member member : root.members().values()) {
      removeLines(member);
    }
    String result = edits.applyTo(text).orElseThrow();
    if (Document.parseAll(Format.YAML, result).size()
        != Document.parseAll(Format.YAML, text).size() - 1) {
      throw new NotInPlaceException("a part of its document would remain");
    }
    return result;
  }

  void replace(Value old, Value newValue, Span container) throws NotInPlaceException {
    Span span = old.span();
    if (!span.isWithin(container)) {
      throw new NotInPlaceException("the value is an alias");
    }
    boolean block = document.format() == Format.YAML && !isFlow(old);
    int end = block ? contentEnd(old) : span.end();
    char first = span.start() < end ? text.charAt(span.start()) : ' ';
    if (block && (first == '&' || first == '!')) {
      throw new NotInPlaceException("it has an anchor or a tag");
    }
    String rendered = render(old, newValue, first);
    // A sequence may have the same indentation as its key, but any other value must be indented
    // further.
    boolean indentless = block && span.start() < end && span.column() <= container.column();
    String padding = indentless ? "  " : span.start() == end ? " " : "";
    edits.add(span.start(), end, padding + rendered);
  }

  private String render(Value old, Value newValue, char first) {
    if (document.format() == Format.JSON) {
      return Emitter.json(newValue, indentOf(old.span().start()), indentUnit(), terminator);
    }
    if (newValue instanceof Scalar scalar && scalar.type() == ScalarType.STRING) {
      boolean printable = scalar.text().chars().allMatch(c -> c >= ' ' && c < 0x7F);
      if (first == '\'' && printable) {
        return "'" + scalar.text().replace("'", "''") + "'";
      }
      return first == '"' ? Emitter.quoted(scalar.text()) : Emitter.yamlScalar(newValue);
    }
    return Emitter.json(newValue);
  }

  /** Sets the given members, and removes those that map to an empty optional. */
  void change(Mapping mapping, Map<String, Optional<Value>> changes) throws NotInPlaceException {
    for (Map.Entry<String, Optional<Value>> change : changes.entrySet()) {
      Member member = mapping.members().get(change.getKey());
      if (member != null && !member.name().isWithin(mapping.span())) {
        throw new NotInPlaceException("'" + change.getKey() + "' comes from a merge key");
      }
      if (member != null && change.getValue().isPresent()) {
        replace(member.value(), change.getValue().get(), mapping.span());
      }
    }
    Set<String> retained = new LinkedHashSet<>();
    mapping
        .members()
        .forEach((name, member) -> {
          boolean removed = changes.containsKey(name) && changes.get(name).isEmpty();
          if (!removed && member.name().isWithin(mapping.span())) {
            retained.add(name);
          }
        });
    Map<String, Member> added = new LinkedHashMap<>();
    changes.forEach((name, value) ->
        value
            .filter(set -> !mapping.members().containsKey(name))
            .ifPresent(set -> added.put(name, new Member(mapping.span(), set))));
    if (isFlow(mapping)) {
      new FlowEdits(mapping, retained).change(added);
    } else {
      changeBlock(mapping, retained, added, changes);
    }
  }

  private void changeBlock(
      Mapping mapping,
      Set<String> retained,
      Map<String, Member> added,
      Map<String, Optional<Value>> changes)
      throws NotInPlaceException {
    if (retained.isEmpty() && added.isEmpty() && !mapping.members().isEmpty()) {
      throw new NotInPlaceException("its parent mapping would be empty");
    }
    for (Map.Entry<String, Optional<Value>> change : changes.entrySet()) {
      Member member = mapping.members().get(change.getKey());
      if (member != null && change.getValue().isEmpty()) {
        removeLines(member);
      }
    }
    if (!added.isEmpty()) {
      Set<String> siblings = retained.isEmpty() ? mapping.members().keySet() : retained;
      String indent =
          siblings.isEmpty()
              ? ""
              : " ".repeat(keySpan(mapping, siblings.iterator().next()).column() - 1);
      int end = mapping.members().isEmpty() ? text.length() : contentEnd(mapping);
      insertLines(end, Emitter.yaml(Values.mapping(added), indent, terminator));
    }
  }

  private void removeLines(Member member) throws NotInPlaceException {
    int start = source.lineStart(member.name().line());
    if (!text.substring(start, member.name().start()).isBlank()) {
      throw new NotInPlaceException("it is not at the start of its line");
    }
    int end = memberEnd(member);
    edits.add(start, text.charAt(end - 1) == '\n' ? end : source.nextLineStart(end), "");
  }

  /** Inserts lines after the line that contains the offset. */
  private void insertLines(int offset, String newLines) {
    if (offset > 0 && text.charAt(offset - 1) == '\n') {
      edits.add(offset, offset, newLines);
      return;
    }
    int position = source.nextLineStart(offset);
    boolean needsBreak = source.lineEnd(offset) == text.length() && position > 0;
    edits.add(position, position, needsBreak ? terminator + newLines : newLines);
  }

  void append(Sequence sequence, Value item) throws NotInPlaceException {
    if (isFlow(sequence)) {
      int end = sequence.span().end() - 1;
      if (sequence.items().isEmpty()) {
        edits.add(sequence.span().start() + 1, end, Emitter.json(item));
        return;
      }
      Value last = sequence.items().get(sequence.items().size() - 1);
      requireNotAlias(last, sequence.span());
      int lastEnd = last.span().end();
      edits.add(lastEnd, lastEnd, separator(sequence.items().get(0)) + Emitter.json(item));
      return;
    }
    int dash = sequence.span().start();
    if (text.charAt(dash) != '-') {
      throw new NotInPlaceException("the sequence has an anchor or a tag");
    }
    String indent = " ".repeat(sequence.span().column() - 1);
    insertLines(
        contentEnd(sequence), Emitter.yaml(Values.sequence(List.of(item)), indent, terminator));
  }

  /** Removes the elements after the first {@code size}, which must be at least one. */
  void truncate(Sequence sequence, int size) throws NotInPlaceException {
    Value retained = sequence.items().get(size - 1);
    Value last = sequence.items().get(sequence.items().size() - 1);
    requireNotAlias(retained, sequence.span());
    requireNotAlias(last, sequence.span());
    if (isFlow(sequence)) {
      edits.add(retained.span().end(), last.span().end(), "");
    } else {
      edits.add(
          source.nextLineStart(contentEnd(retained)), source.nextLineStart(contentEnd(last)), "");
    }
  }

  /** Returns a comma, followed by a line break if the first element is on its own line. */
  private String separator(Value first) {
    String before = lineBefore(first.span());
    return before.isBlank() ? "," + terminator + before : ", ";
  }

  private static void requireNotAlias(Value value, Span container) throws NotInPlaceException {
    if (!value.span().isWithin(container)) {
      throw new NotInPlaceException("an adjacent value is an alias");
    }
  }

  /**
   * Returns the end of a value's content. The parser's span of a block also covers trailing blank
   * lines and comments.
   */
  private int contentEnd(Value value) {
    if (value instanceof Mapping mapping && !mapping.flow()) {
      int end = value.span().start();
      for (Member member : mapping.members().values()) {
        end = member.name().isWithin(mapping.span()) ? Math.max(end, memberEnd(member)) : end;
      }
      return end;
    }
    if (value instanceof Sequence sequence && !sequence.flow()) {
      int end = value.span().start();
      for (Value item : sequence.items()) {
        end = item.span().isWithin(sequence.span()) ? Math.max(end, contentEnd(item)) : end;
      }
      return end;
    }
    int end = value.span().end();
    while (end > value.span().start() && text.charAt(end - 1) <= ' ') {
      end--; // A block scalar's span includes its final line break.
    }
    return end;
  }

  /**
   * Returns the end of a member. For an alias that is the end of its line, because the value is
   * elsewhere.
   */
  private int memberEnd(Member member) {
    boolean isInline = member.value().span().start() >= member.name().end();
    return isInline ? contentEnd(member.value()) : source.lineEnd(member.name().end());
  }

  private static boolean isFlow(Value value) {
    return (value instanceof Mapping mapping && mapping.flow())
        || (value instanceof Sequence sequence && sequence.flow());
  }

  private static Span keySpan(Mapping mapping, String name) {
    return Objects.requireNonNull(mapping.members().get(name), name).name();
  }

  private String lineBefore(Span span) {
    return text.substring(source.lineStart(span.line()), span.start());
  }

  private String indentOf(int offset) {
    int start = source.lineStart(source.lineOf(offset));
    int end = start;
    while (end < text.length() && (text.charAt(end) == ' ' || text.charAt(end) == '\t')) {
      end++;
    }
    return text.substring(start, end);
  }

  /**
   * Returns the file's indentation unit, taken from the root's first member. The default is two
   * spaces.
   */
  private String indentUnit() {
    if (document.root() instanceof Mapping mapping && !mapping.members().isEmpty()) {
      String before = lineBefore(mapping.members().values().iterator().next().name());
      if (!before.isEmpty() && before.isBlank()) {
        return before;
      }
    }
    return "  ";
  }

  /** Edits a mapping in braces and keeps its commas valid. */
  private final class FlowEdits {
    private final Mapping mapping;
    private final List<String> names;
    private final Set<String> retained;

    private FlowEdits(Mapping mapping, Set<String> retained) throws NotInPlaceException {
      this.mapping = mapping;
      this.names = List.copyOf(mapping.members().keySet());
      this.retained = retained;
      for (Member member : mapping.members().values()) {
        requireNotAlias(member.value(), mapping.span());
      }
    }

    private void change(Map<String, Member> added) throws NotInPlaceException {
      boolean removed = retained.size() < names.size();
      if ((removed || !added.isEmpty()) && hasComments()) {
        throw new NotInPlaceException("comments inside the braces would move");
      }
      Span span = mapping.span();
      boolean multiline = !names.isEmpty() && isOnOwnLine(keySpan(mapping, names.get(0)));
      String indent = indentOf(span.start());
      String inner =
          multiline ? indentOf(keySpan(mapping, names.get(0)).start()) : indent + indentUnit();
      boolean isEmptyRoot = names.isEmpty() && span.start() == document.root().span().start();
      boolean block = document.format() == Format.JSON && (multiline || isEmptyRoot);
      List<String> rendered = new ArrayList<>();
      added.forEach((name, member) ->
          rendered.add(
              Emitter.quoted(name)
                  + ": "
                  + (block
                      ? Emitter.json(member.value(), inner, indentUnit(), terminator)
                      : Emitter.json(member.value()))));
      String separator = multiline || isEmptyRoot ? "," + terminator + inner : ", ";
      String additions = String.join(separator, rendered);
      if (retained.isEmpty() && !(names.isEmpty() && added.isEmpty())) {
        boolean spread = (multiline || isEmptyRoot) && !additions.isEmpty();
        String all = spread ? terminator + inner + additions + terminator + indent : additions;
        edits.add(span.start() + 1, span.end() - 1, all);
        return;
      }
      String last = removeMembers();
      if (!additions.isEmpty() && last != null) {
        int end = mapping.get(last).span().end();
        edits.add(end, end, separator + additions);
      }
    }

    /** Returns whether the mapping may contain a YAML comment. False positives are possible. */
    private boolean hasComments() {
      String all = text.substring(mapping.span().start(), mapping.span().end());
      return document.format() == Format.YAML && COMMENT.matcher(all).find();
    }

    /** Deletes the members that are not retained, and returns the last retained name or null. */
    private @Nullable String removeMembers() {
      String lastRetained = null;
      for (int i = 0; i < names.size(); i++) {
        String name = names.get(i);
        if (retained.contains(name)) {
          lastRetained = name;
        } else if (lastRetained == null) {
          edits.add(keySpan(mapping, name).start(), keySpan(mapping, names.get(i + 1)).start(), "");
        } else {
          int start = mapping.get(names.get(i - 1)).span().end();
          edits.add(start, mapping.get(name).span().end(), "");
        }
      }
      return lastRetained;
    }

    private boolean isOnOwnLine(Span name) {
      return lineBefore(name).isBlank() && source.lineOf(mapping.span().start()) != name.line();
    }
  }
}

package dev.muster.format.diff;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import dev.muster.format.FormatLimits;
import dev.muster.format.TextEncoding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares two texts line by line. Lines end with a line feed. Different line endings and a missing
 * final newline count as changes.
 *
 * <p>After the common prefix and suffix are removed, the rest is reported as one block if comparing
 * it would exceed {@link FormatLimits#DIFF_LINE_PAIRS_MAX}.
 */
public final class TextDiff {
  public enum RowKind {
    EQUAL,
    ADDED,
    REMOVED,
    CHANGED
  }

  /**
   * A row of a side-by-side diff. A missing side has null text and line number 0. Line endings are
   * stripped, so both sides of a changed row may look equal.
   */
  public record Row(
      RowKind kind, int oldLine, @Nullable String oldText, int newLine, @Nullable String newText) {}

  /** Lines [oldStart, oldEnd) were replaced by lines [newStart, newEnd). Indexes are 0-based. */
  private record Block(int oldStart, int oldEnd, int newStart, int newEnd) {}

  private static final Pattern AFTER_LINE_FEED = Pattern.compile("(?<=\n)");

  private final List<String> oldLines;
  private final List<String> newLines;
  private final List<Block> blocks;
  private final @Nullable String note;

  private TextDiff(String before, String after) {
    this.oldLines = lines(before);
    this.newLines = lines(after);
    this.blocks = blocks(oldLines, newLines);
    this.note = invisibleChange(before, after);
  }

  public static TextDiff between(String before, String after) {
    return new TextDiff(before, after);
  }

  /**
   * Applies the edits of two versions to their common base. Edits of adjacent lines do not
   * conflict, and where both replace the very same lines, the first wins.
   *
   * @return null if edits overlap in another way
   */
  public static @Nullable String merge(String base, String first, String second) {
    record Edit(int start, int end, List<String> lines) {}
    List<Edit> edits =
        Stream.of(between(base, second), between(base, first))
            .flatMap(diff ->
                diff.blocks.stream()
                    .map(at ->
                        new Edit(
                            at.oldStart, at.oldEnd, diff.newLines.subList(at.newStart, at.newEnd))))
            .distinct()
            .sorted(Comparator.comparingInt(Edit::start).thenComparingInt(Edit::end))
            .toList();
    List<String> baseLines = lines(base);
    List<String> merged = new ArrayList<>();
    int next = 0;
    for (int i = 0; i < edits.size(); i++) {
      Edit edit = edits.get(i);
      Edit other = i + 1 < edits.size() ? edits.get(i + 1) : null;
      if (other != null
          && edit.start < edit.end
          && other.start == edit.start
          && other.end == edit.end) {
        continue; // The sort is stable, so the other is the first version's.
      }
      if (edit.start < next) {
        return null;
      }
      merged.addAll(baseLines.subList(next, edit.start));
      merged.addAll(edit.lines);
      next = edit.end;
    }
    merged.addAll(baseLines.subList(next, baseLines.size()));
    // Only the last line may lack a line feed.
    return merged.stream()
            .limit(Math.max(0, merged.size() - 1))
            .allMatch(line -> line.endsWith("\n"))
        ? String.join("", merged)
        : null;
  }

  /** Returns whether the texts are identical. */
  public boolean isEmpty() {
    return blocks.isEmpty();
  }

  /** Returns the {@link #invisibleChange} between the texts, or null. */
  public @Nullable String note() {
    return note;
  }

  /**
   * Describes the difference between two texts that look the same. Returns null if they are equal,
   * or differ in more than their line endings and byte order marks.
   */
  public static @Nullable String invisibleChange(String before, String after) {
    if (before.equals(after) || !visible(before).equals(visible(after))) {
      return null;
    }
    String oldText = TextEncoding.withoutBom(before);
    String newText = TextEncoding.withoutBom(after);
    if (oldText.equals(newText)) {
      return "Only the byte order mark differs.";
    }
    boolean hasSameMark = before.length() - oldText.length() == after.length() - newText.length();
    return "Only the line endings%s differ: %s before, %s after."
        .formatted(hasSameMark ? "" : " and the byte order mark", endings(before), endings(after));
  }

  private static String visible(String text) {
    return TextEncoding.withoutBom(text).replace("\r\n", "\n");
  }

  private static String endings(String text) {
    if (!text.contains("\r\n")) {
      return "LF";
    }
    return text.replace("\r\n", "").contains("\n") ? "mixed" : "CRLF";
  }

  /** Returns every line of both texts, side by side. */
  public List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    int oldIndex = 0;
    int newIndex = 0;
    for (Block block : blocks) {
      addEqualRows(rows, oldIndex, newIndex, block.oldStart());
      oldIndex = block.oldStart();
      newIndex = block.newStart();
      while (oldIndex < block.oldEnd() || newIndex < block.newEnd()) {
        boolean hasOld = oldIndex < block.oldEnd();
        boolean hasNew = newIndex < block.newEnd();
        rows.add(
            new Row(
                hasOld && hasNew ? RowKind.CHANGED : hasOld ? RowKind.REMOVED : RowKind.ADDED,
                hasOld ? oldIndex + 1 : 0,
                hasOld ? stripLineEnding(oldLines.get(oldIndex)) : null,
                hasNew ? newIndex + 1 : 0,
                hasNew ? stripLineEnding(newLines.get(newIndex)) : null));
        oldIndex += hasOld ? 1 : 0;
        newIndex += hasNew ? 1 : 0;
      }
    }
    addEqualRows(rows, oldIndex, newIndex, oldLines.size());
    return List.copyOf(rows);
  }

  private void addEqualRows(List<Row> rows, int oldFrom, int newFrom, int oldTo) {
    for (int i = 0; oldFrom + i < oldTo; i++) {
      String text = stripLineEnding(oldLines.get(oldFrom + i));
      rows.add(new Row(RowKind.EQUAL, oldFrom + i + 1, text, newFrom + i + 1, text));
    }
  }

  /**
   * Returns a unified diff for {@code patch}, or an empty string if the texts are equal. The {@link
   * #note} follows the range of each hunk, where {@code patch} ignores it.
   *
   * @param contextLines the number of unchanged lines around each change
   */
  public String unified(String oldName, String newName, int contextLines) {
    if (blocks.isEmpty()) {
      return "";
    }
    StringBuilder out = new StringBuilder();
    out.append("--- ").append(oldName).append("\n+++ ").append(newName).append('\n');
    int first = 0;
    while (first < blocks.size()) {
      int last = first;
      while (last + 1 < blocks.size()
          && blocks.get(last + 1).oldStart() - blocks.get(last).oldEnd() <= 2 * contextLines) {
        last++;
      }
      appendHunk(out, blocks.subList(first, last + 1), contextLines);
      first = last + 1;
    }
    return out.toString();
  }

  private void appendHunk(StringBuilder out, List<Block> hunk, int contextLines) {
    Block first = hunk.get(0);
    Block last = hunk.get(hunk.size() - 1);
    int before = Math.min(contextLines, first.oldStart());
    int after = Math.min(contextLines, oldLines.size() - last.oldEnd());
    out.append("@@ -");
    appendRange(out, first.oldStart() - before, last.oldEnd() + after);
    out.append(" +");
    appendRange(out, first.newStart() - before, last.newEnd() + after);
    out.append(note == null ? " @@\n" : " @@ " + note + "\n");
    int oldIndex = first.oldStart() - before;
    for (Block block : hunk) {
      appendLines(out, ' ', oldLines.subList(oldIndex, block.oldStart()));
      appendLines(out, '-', oldLines.subList(block.oldStart(), block.oldEnd()));
      appendLines(out, '+', newLines.subList(block.newStart(), block.newEnd()));
      oldIndex = block.oldEnd();
    }
    appendLines(out, ' ', oldLines.subList(oldIndex, oldIndex + after));
  }

  /** Appends a hunk range. By convention, an empty range starts at the preceding line. */
  private static void appendRange(StringBuilder out, int from, int to) {
    int count = to - from;
    out.append(count == 0 ? from : from + 1);
    if (count != 1) {
      out.append(',').append(count);
    }
  }

  private static void appendLines(StringBuilder out, char sign, List<String> lines) {
    for (String line : lines) {
      out.append(sign).append(line);
      if (!line.endsWith("\n")) {
        out.append("\n\\ No newline at end of file\n");
      }
    }
  }

  private static String stripLineEnding(String line) {
    int end = line.length();
    while (end > 0 && (line.charAt(end - 1) == '\n' || line.charAt(end - 1) == '\r')) {
      end--;
    }
    return line.substring(0, end);
  }

  private static List<String> lines(String text) {
    return text.isEmpty() ? List.of() : List.of(AFTER_LINE_FEED.split(text));
  }

  private static List<Block> blocks(List<String> oldLines, List<String> newLines) {
    int shorter = Math.min(oldLines.size(), newLines.size());
    int head = 0;
    while (head < shorter && oldLines.get(head).equals(newLines.get(head))) {
      head++;
    }
    int tail = 0;
    while (tail < shorter - head
        && oldLines
            .get(oldLines.size() - 1 - tail)
            .equals(newLines.get(newLines.size() - 1 - tail))) {
      tail++;
    }
    int oldEnd = oldLines.size() - tail;
    int newEnd = newLines.size() - tail;
    if (head == oldEnd && head == newEnd) {
      return List.of();
    }
    if ((long) (oldEnd - head) * (newEnd - head) > FormatLimits.DIFF_LINE_PAIRS_MAX) {
      return List.of(new Block(head, oldEnd, head, newEnd));
    }
    List<Block> blocks = new ArrayList<>();
    for (AbstractDelta<String> delta :
        DiffUtils.diff(
                oldLines.subList(head, oldEnd),
                newLines.subList(head, newEnd),
                new MyersDiffWithLinearSpace<String>())
            .getDeltas()) {
      int oldIndex = head + delta.getSource().getPosition();
      int newIndex = head + delta.getTarget().getPosition();
      add(
          blocks,
          new Block(
              oldIndex,
              oldIndex + delta.getSource().size(),
              newIndex,
              newIndex + delta.getTarget().size()));
    }
    return Collections.unmodifiableList(blocks);
  }

  /**
   * Adds a block, and joins it to an adjacent one: the library reports a replacement as a deletion
   * and an insertion.
   */
  private static void add(List<Block> blocks, Block block) {
    int last = blocks.size() - 1;
    if (last >= 0
        && blocks.get(last).oldEnd() == block.oldStart()
        && blocks.get(last).newEnd() == block.newStart()) {
      Block before = blocks.remove(last);
      blocks.add(new Block(before.oldStart(), block.oldEnd(), before.newStart(), block.newEnd()));
    } else {
      blocks.add(block);
    }
  }
}

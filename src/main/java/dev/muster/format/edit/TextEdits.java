package dev.muster.format.edit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Collects replacements of text ranges in any order and applies them together. */
final class TextEdits {
  private record Edit(int start, int end, String text) {}

  private final List<Edit> edits = new ArrayList<>();

  void add(int start, int end, String text) {
    edits.add(new Edit(start, end, text));
  }

  /**
   * Returns the edited text, or empty if ranges overlap. An insertion precedes a replacement at the
   * same offset.
   */
  Optional<String> applyTo(String text) {
    edits.sort(Comparator.comparingInt(Edit::start).thenComparingInt(Edit::end));
    StringBuilder out = new StringBuilder();
    int offset = 0;
    for (Edit edit : edits) {
      if (edit.start() < offset) {
        return Optional.empty();
      }
      out.append(text, offset, edit.start()).append(edit.text());
      offset = edit.end();
    }
    return Optional.of(out.append(text, offset, text.length()).toString());
  }
}

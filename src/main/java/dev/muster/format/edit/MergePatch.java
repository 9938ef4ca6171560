package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Values;
import dev.muster.format.edit.TreeEditor.NotInPlaceException;
import dev.muster.format.parse.Document;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Applies JSON merge patches (RFC 7396) to JSON and YAML, preserving the comments, order and
 * quoting of untouched text.
 *
 * <p>The file is rewritten if the patch replaces the root, or cannot be applied in place, as when
 * it empties a YAML mapping. {@link Patched#inPlace} reports this. The patch fails instead if the
 * rewrite would lose another document, or the comments or anchors of members that it does not name.
 */
public final class MergePatch {
  /** Also matches inside some strings, which only prevents a rewrite. */
  private static final Pattern COMMENT_OR_ANCHOR = Pattern.compile("(^|\\s)#|(^|[\\s\\[{,])&\\S");

  /**
   * The text after a patch.
   *
   * @param inPlace false if the file was rewritten and its layout was lost
   */
  public record Patched(String text, boolean inPlace) {}

  /**
   * Applies a patch to a document.
   *
   * @throws FormatException if the document is neither JSON nor YAML, the patch is not valid JSON,
   *     a rewrite would lose too much, or the result exceeds a limit
   */
  public static Patched apply(Document document, byte[] patch) {
    if (!document.format().isPatchable()) {
      throw new FormatException(
          "A merge patch applies to JSON and YAML, not to "
              + document.format().contentType()
              + ".");
    }
    Value change = Document.parse(Format.JSON, patch).root();
    Value expected = Values.merge(document.root(), change);
    if (Values.contentEquals(document.root(), expected)) {
      return new Patched(document.text(), true);
    }
    Patched patched = render(document, change, expected);
    Document.parseAll(document.format(), patched.text()); // Checks the limits again.
    return patched;
  }

  private static Patched render(Document document, Value change, Value expected) {
    if (document.root() instanceof Mapping root && change instanceof Mapping changes) {
      TreeEditor editor = new TreeEditor(document);
      try {
        edit(editor, root, changes, root.span());
        return new Patched(editor.result(expected), true);
      } catch (NotInPlaceException e) {
        if (document.format() == Format.YAML && COMMENT_OR_ANCHOR.matcher(document.text()).find()) {
          throw new FormatException(
              "The patch cannot be applied in place: "
                  + e.getMessage()
                  + ". A rewrite would lose the file's comments and anchors. Publish the whole file instead.");
        }
      }
    }
    if (Document.parseAll(document.format(), document.text()).size() > 1) {
      throw new FormatException(
          "The patch cannot be applied in place, and the item has several documents. Publish the whole file instead.");
    }
    String terminator = new SourceText(document.text()).lineTerminator();
    String text =
        document.format() == Format.JSON
            ? Emitter.json(expected, "", "  ", terminator) + terminator
            : Emitter.yaml(expected, "", terminator);
    return new Patched(text, false);
  }

  private static void edit(TreeEditor editor, Mapping target, Mapping changes, Span container)
      throws NotInPlaceException {
    if (!target.span().isWithin(container)) {
      throw new NotInPlaceException("the value is an alias");
    }
    Map<String, Optional<Value>> members = new LinkedHashMap<>();
    for (Map.Entry<String, Member> change : changes.members().entrySet()) {
      String name = change.getKey();
      Value patchValue = change.getValue().value();
      Member before = target.members().get(name);
      if (before == null) {
        if (!Values.isNull(patchValue)) {
          members.put(name, Optional.of(Values.merge(null, patchValue)));
        }
      } else if (Values.isNull(patchValue)) {
        members.put(name, Optional.empty());
      } else if (before.value() instanceof Mapping inner
          && patchValue instanceof Mapping innerPatch) {
        edit(editor, inner, innerPatch, target.span());
      } else if (!Values.contentEquals(before.value(), patchValue)) {
        members.put(name, Optional.of(Values.merge(null, patchValue)));
      }
    }
    if (!members.isEmpty()) {
      editor.change(target, members);
    }
  }

  private MergePatch() {}
}

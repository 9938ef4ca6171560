package dev.muster.format.edit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.parse.Documents;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ;} is a line break. */
class ValueEditTest {
  private static final String ON = "#---;spring.config.activate.on-";

  private static String apply(String text, ValueEdit... edits) {
    Documents documents =
        Documents.parse(Format.PROPERTIES, text.replace(';', '\n').getBytes(UTF_8));
    return ValueEdit.applyAll(documents, List.of(edits)).orElseThrow().replace('\n', ';');
  }

  private static ValueEdit edit(String document, String key, @Nullable String value) {
    return new ValueEdit(key, value, DocumentChoice.named(document));
  }

  private static void assertRefused(String reason, String text, ValueEdit... edits) {
    var refusal = assertThrows(FormatException.class, () -> apply(text, edits));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal.getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          profile=qa, dev                                     | dev,qa
          profile[0]=qa;spring.config.activate.on-profile[1]=dev | qa, dev
          profile=prod & !eu                                  | prod&!eu
          cloud-platform=KUBERNETES                           | cloud-platform=kubernetes
          """)
  void namesADocumentByItsCondition(String condition, String name) {
    String text = "a=1;" + ON + condition + ";a=";
    assertEquals(text + "2", apply(text + "1", edit(name, "a", "2")));
  }

  @Test
  void refusesADocumentThatIsGone() {
    assertRefused("no document 'qa'. Its documents are '*' (line 1)", "a=1", edit("qa", "a", "2"));
    assertRefused("no document '*'", ON + "profile=qa;a=1", edit("*", "a", "2"));
  }

  @Test
  void amongDocumentsOfOneNameOnlyTheKeyDecides() {
    String text = "a=1;b=1;#---;b=1;c=1;";
    assertEquals("a=1;b=1;#---;b=1;c=2;", apply(text, edit("*", "c", "2")));
    assertRefused("do not tell them apart", text, edit("*", "b", "2"));
    assertRefused("do not tell them apart", text, edit("*", "d", "2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          orders.new-checkout=1;  | orders.newCheckout   | orders.new-checkout=2;
          orders.newCheckout=1;   | orders.new_checkout  | orders.newCheckout=2;
          my-hosts[0].max-age=1;  | myHosts[0].maxAge    | my-hosts[0].max-age=2;
          a-b=1;aB=1;             | aB                   | a-b=1;aB=2;
          b=1;#---;a-b=1;         | aB                   | b=1;#---;a-b=2;
          aB=1;#---;a-b=1;        | aB                   | aB=2;#---;a-b=1;
          a.b=1;                  | a-b                  | a.b=1;a-b=2;
          paths[/a-b]=1;          | paths[/aB]           | paths[/a-b]=1;paths[/aB]=2;
          """)
  void setsTheFilesOwnSpellingOfAKey(String text, String key, String expected) {
    assertEquals(expected, apply(text, new ValueEdit(key, "2", DocumentChoice.ANY)));
  }

  @ParameterizedTest
  @CsvSource({"users.ann=1, users.Ann", "new-checkout=1, newcheckout", "a-b=1;a_b=1, aB"})
  void refusesAKeyThatMayOrMayNotBeAnExistingOne(String text, String key) {
    assertRefused("Spring reads as the same key", text, edit("*", key, "2"));
  }

  @Test
  void removesOnlyTheExactKey() {
    Documents documents = Documents.parse(Format.PROPERTIES, "a-b=1".getBytes(UTF_8));
    assertTrue(ValueEdit.applyAll(documents, List.of(edit("*", "aB", null))).isEmpty());
  }

  @Test
  void noEditRedirectsAnother() {
    String key = "spring.config.activate.on-profile";
    assertEquals(
        ON + "profile=uat;a=2;",
        apply(ON + "profile=qa;a=1;", edit("qa", key, "uat"), edit("qa", "a", "2")));
    String text = "a=1;" + ON + "profile=qa;a=1;";
    assertEquals(ON + "profile=qa;a=2;", apply(text, edit("*", "a", null), edit("qa", "a", "2")));
    assertRefused("Reverse their order", text, edit("*", "a", null), edit("*", "b", "2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a=x;          | a | a=K\\u00F6ln;
          b=1;# Größe;  | a | b=1;# Größe;a=K\\u00F6ln;
          a=x;          | ö | a=x;\\u00F6=K\\u00F6ln;
          a=x;b=Grüße;  | a | a=Köln;b=Grüße;
          b=1\\;        | a | b=1\\;;a=K\\u00F6ln;
          """)
  void writesAValueAsTheFilesReaderCanReadIt(String text, String key, String expected) {
    assertEquals(expected, apply(text, edit("*", key, "Köln")));
  }
}

package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.check.LostKeys;
import dev.muster.config.check.Regressions;
import dev.muster.config.check.ShownValues;
import dev.muster.config.check.ValueChange;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EnvFileReadersTest extends ProcessFixture {
  private static final String ITEM = "cart.env";
  private static final String BROKEN = "A=1\nB='open";
  private static final ClientSpec CART =
      ClientSpec.of("n", "cart", List.of()).withEnvFiles(List.of(ITEM));

  private WriteResult write(String text) {
    return new DirectChanges(store)
        .put("n", ITEM, Content.TYPE_DEFAULT, Bytes.utf8(text), Publication.ANONYMOUS, NONE)
        .join();
  }

  private void startProcess(boolean mayRegister) {
    assertInstanceOf(WriteResult.Written.class, write("A=1\nB=$A\nC=3"));
    recorder.record(
        "n",
        new Identity("cart@a", "cart", "127.0.0.1", "rest", Kind.OWN, Map.of(), mayRegister),
        Reading.ofEffective(CART, new TreeMap<>(Map.of(ITEM, 1L))),
        true);
    recorder.flush().join();
  }

  private static List<Preview.Edit> edit(String text) {
    return List.of(new Preview.Edit(ITEM, new Content(Content.TYPE_DEFAULT, Bytes.utf8(text))));
  }

  private ChangeImpact impactOf(String text) {
    var secrets = new Secrets(MasterKeys.NONE);
    return new ChangeImpact(store.local(), "n", edit(text), secrets, ChangeImpact.Terms.PLAIN);
  }

  @Test
  void aSyntaxErrorIsInvalidAndItsRollbackIsAHarm() {
    write(BROKEN);
    startProcess(true);

    assertTrue(
        assertInstanceOf(WriteResult.Rejected.class, write(BROKEN)).detail().contains("Line 2"));
    var writer = new DirectChanges(store);
    assertHarmful(writer.rollback("n", ITEM, 1, Publication.ANONYMOUS, NONE).join());
    assertInstanceOf(
        WriteResult.Written.class,
        writer
            .rollback("n", ITEM, 1, Publication.ANONYMOUS.allowing(Set.of(Harm.BREAK)), NONE)
            .join());
  }

  private static void assertHarmful(WriteResult result) {
    assertEquals(
        ErrorCode.HARMFUL_CHANGE, assertInstanceOf(WriteResult.Rejected.class, result).code());
  }

  @Test
  void aProcessThatMayOnlyReadCannotBlockAWriteForGood() {
    startProcess(false);

    assertHarmful(write(BROKEN));
  }

  @Test
  void anEndedProcessCausesAWarning() {
    startProcess(true);
    for (int minute = 0; minute < 6; minute++) {
      reapAfter(60_000);
    }

    assertTrue(processes().all().get(0).isEnded());

    assertEquals(1, impactOf(BROKEN).onStopped().failures().size());
    assertEquals(List.of(), Regressions.of(store.local(), "n", edit(BROKEN)).found());
    assertInstanceOf(WriteResult.Written.class, write(BROKEN));
  }

  @Test
  void aFileOfCommentsIsEmpty() {
    startProcess(true);
    assertHarmful(write("# A=1B=2"));
  }

  @Test
  void aPlanHasTheChangedAndTheLostKeys() {
    startProcess(true);
    String next = "A=2\nB=$A";
    ChangeImpact impact = impactOf(next);
    ShownValues values = impact.values(item -> false);

    assertEquals(
        List.of(
            new ValueChange("A", "1", "2"),
            new ValueChange("B", "1", "2"),
            new ValueChange("C", "3", null)),
        values.effectOn(CART).keys());
    assertEquals(
        List.of(List.of("C")),
        LostKeys.of(impact, values, _ -> false).found().stream().map(LostKeys.Loss::keys).toList());
  }

  @Test
  void aReadWithoutEnvFilesKeepsItsReleasedEncoding() {
    String released = "muster\ncart\n\n\nconf json toml yaml yml properties\n\n\n";

    assertEquals(
        released, Reading.ofEffective(CART.withEnvFiles(List.of()), new TreeMap<>()).request());
    assertEquals(released + "cart.env\n", Reading.ofEffective(CART, new TreeMap<>()).request());
  }
}

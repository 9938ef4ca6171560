package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(
    value = 300,
    threadMode =
        Timeout.ThreadMode.SEPARATE_THREAD) // A separate thread also times out a blocked join().
class DataKeysTest {
  private static final int READERS = 8;

  private final AtomicLong clockMillis = new AtomicLong(1);
  private final LocalStore store = new LocalStore(clockMillis::get, Runnable::run);
  private final Map<String, Bytes> sealed = new HashMap<>();
  private final Service service = new Service();
  private final Secrets secrets = new Secrets(service);

  @AfterEach
  void close() {
    store.close();
  }

  /** A fake key service that runs a hook before each call. */
  private static final class Service implements MasterKeys {
    private final MasterKeys keys = Keys.of("a");
    private final AtomicInteger unwrapped = new AtomicInteger();
    private volatile Runnable before = () -> {};

    @Override
    public String current() {
      return keys.current();
    }

    @Override
    public byte[] wrap(String id, byte[] dataKey, byte[] context) {
      before.run();
      return keys.wrap(id, dataKey, context);
    }

    @Override
    public byte[] unwrap(String id, byte[] wrapped, byte[] context) {
      unwrapped.incrementAndGet();
      before.run();
      return keys.unwrap(id, wrapped, context);
    }
  }

  /** Encrypts with a separate instance, so that the data key is not in the tested cache. */
  private void seal(String namespace) {
    sealed.put(namespace, seal(new Secrets(Keys.of("a")), namespace));
  }

  private Bytes seal(Secrets by, String namespace) {
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    Bytes content =
        by.seal(store.local(), namespace, "item", Bytes.utf8("hunter2"), guards, changes);
    store.submit(new Command.Transact(guards, changes)).join();
    return content;
  }

  private String open(String namespace) {
    return secrets.open(store.local(), namespace, "item", sealed.get(namespace)).utf8();
  }

  private static void fail() {
    throw new SecretException(ErrorCode.NO_MASTER_KEY, "unavailable");
  }

  private static void await(CountDownLatch latch, long millis) {
    try {
      latch.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void howeverManyNeedADataKeyItIsUnwrappedOnce() {
    seal("n");
    CountDownLatch second = new CountDownLatch(2);
    service.before =
        () -> { // Blocks long enough for a second concurrent call to arrive, if one is allowed.
          second.countDown();
          await(second, 500);
        };
    List<CompletableFuture<String>> readers =
        IntStream.range(0, READERS).mapToObj(i -> inThread(() -> open("n"))).toList();
    readers.forEach(reader -> assertEquals("hunter2", reader.join()));
    assertEquals(1, service.unwrapped.get());
  }

  private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
  }

  @Test
  void whileOneTriesAgainNobodyElseWaits() {
    seal("n");
    service.before = DataKeysTest::fail;
    assertThrows(SecretException.class, () -> open("n"));
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch answers = new CountDownLatch(1);
    service.before =
        () -> {
          asked.countDown();
          await(answers, Long.MAX_VALUE);
        };
    CompletableFuture<String> retry = inThread(() -> open("n"));
    await(asked, Long.MAX_VALUE);
    assertEquals("unavailable", assertThrows(SecretException.class, () -> open("n")).getMessage());
    answers.countDown();
    assertEquals("hunter2", retry.join());
    assertEquals("hunter2", open("n"));
    assertEquals(2, service.unwrapped.get());
  }

  @Test
  void anErrorIsNotForEver() {
    seal("n");
    service.before =
        () -> {
          throw new OutOfMemoryError("unable to create native thread");
        };
    assertThrows(CompletionException.class, () -> open("n"));
    service.before = () -> {};
    assertEquals("hunter2", open("n"));
  }

  @Test
  void fullOfDataKeysItLosesFewAndNoneForOneThatFails() {
    List<String> namespaces =
        IntStream.range(0, DataKeys.KNOWN_MAX).mapToObj(i -> "n" + i).toList();
    namespaces.forEach(this::seal);
    namespaces.forEach(this::open);
    seal("other");
    service.before = DataKeysTest::fail;
    assertThrows(SecretException.class, () -> open("other"));
    namespaces.forEach(this::open);

    service.before = () -> {};
    open("other");
    service.unwrapped.set(0);
    namespaces.forEach(this::open);
    int again = service.unwrapped.get();
    assertTrue(again > 0 && again < 10, () -> again + " were unwrapped again");
  }

  @Test
  void anOldDataKeySealsUntilTheMasterKeyIsBack() {
    seal("n");
    open("n");
    clockMillis.addAndGet(DataKeys.AGE_MILLIS_MAX + 1);
    seal("other"); // This write advances the state's clock.
    service.before = DataKeysTest::fail;
    sealed.put("n", seal(secrets, "n"));
    assertEquals("hunter2", open("n"));
    assertEquals(1, dataKeys());
    service.before = () -> {};
    seal(secrets, "n");
    assertEquals(2, dataKeys());
  }

  private int dataKeys() {
    return store.local().tree().find(DataKeys.of("n")).children().size();
  }
}

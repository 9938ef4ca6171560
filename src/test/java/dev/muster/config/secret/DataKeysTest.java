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
  private final Map<String, Bytes> ciphertexts = new HashMap<>();
  private final FakeKeyService service = new FakeKeyService();
  private final Secrets secrets = new Secrets(service);

  @AfterEach
  void close() {
    store.close();
  }

  /** A fake key service that runs a hook before each call. */
  private static final class FakeKeyService implements MasterKeys {
    private final MasterKeys keys = TestMasterKeys.of("a");
    private final AtomicInteger unwrapCount = new AtomicInteger();
    private volatile Runnable beforeCall = () -> {};

    @Override
    public String currentId() {
      return keys.currentId();
    }

    @Override
    public byte[] wrap(String id, byte[] dataKey, byte[] context) {
      beforeCall.run();
      return keys.wrap(id, dataKey, context);
    }

    @Override
    public byte[] unwrap(String id, byte[] wrapped, byte[] context) {
      unwrapCount.incrementAndGet();
      beforeCall.run();
      return keys.unwrap(id, wrapped, context);
    }
  }

  /** Encrypts with a separate instance, so that the data key is not in the tested cache. */
  private void encrypt(String namespace) {
    ciphertexts.put(namespace, encrypt(new Secrets(TestMasterKeys.of("a")), namespace));
  }

  private Bytes encrypt(Secrets encryptor, String namespace) {
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    Bytes content =
        encryptor.encrypt(store.local(), namespace, "item", Bytes.utf8("hunter2"), guards, changes);
    store.submit(new Command.Transact(guards, changes)).join();
    return content;
  }

  private String decrypt(String namespace) {
    return secrets.decrypt(store.local(), namespace, "item", ciphertexts.get(namespace)).utf8();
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
  void concurrentReadersShareOneUnwrap() {
    encrypt("n");
    CountDownLatch second = new CountDownLatch(2);
    service.beforeCall =
        () -> { // Blocks long enough for a second concurrent call to arrive, if one is allowed.
          second.countDown();
          await(second, 500);
        };
    List<CompletableFuture<String>> readers =
        IntStream.range(0, READERS).mapToObj(i -> inThread(() -> decrypt("n"))).toList();
    readers.forEach(reader -> assertEquals("hunter2", reader.join()));
    assertEquals(1, service.unwrapCount.get());
  }

  private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
  }

  @Test
  void otherCallersFailFastDuringRetry() {
    encrypt("n");
    service.beforeCall = DataKeysTest::fail;
    assertThrows(SecretException.class, () -> decrypt("n"));
    CountDownLatch called = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    service.beforeCall =
        () -> {
          called.countDown();
          await(release, Long.MAX_VALUE);
        };
    CompletableFuture<String> retry = inThread(() -> decrypt("n"));
    await(called, Long.MAX_VALUE);
    assertEquals(
        "unavailable", assertThrows(SecretException.class, () -> decrypt("n")).getMessage());
    release.countDown();
    assertEquals("hunter2", retry.join());
    assertEquals("hunter2", decrypt("n"));
    assertEquals(2, service.unwrapCount.get());
  }

  @Test
  void retriesAfterUnexpectedError() {
    encrypt("n");
    service.beforeCall =
        () -> {
          throw new OutOfMemoryError("unable to create native thread");
        };
    assertThrows(CompletionException.class, () -> decrypt("n"));
    service.beforeCall = () -> {};
    assertEquals("hunter2", decrypt("n"));
  }

  @Test
  void fullCacheEvictsFewKeysAndNoneOnFailure() {
    List<String> namespaces =
        IntStream.range(0, DataKeys.CACHED_MAX).mapToObj(i -> "n" + i).toList();
    namespaces.forEach(this::encrypt);
    namespaces.forEach(this::decrypt);
    encrypt("other");
    service.beforeCall = DataKeysTest::fail;
    assertThrows(SecretException.class, () -> decrypt("other"));
    namespaces.forEach(this::decrypt);

    service.beforeCall = () -> {};
    decrypt("other");
    service.unwrapCount.set(0);
    namespaces.forEach(this::decrypt);
    int unwrappedAgain = service.unwrapCount.get();
    assertTrue(
        unwrappedAgain > 0 && unwrappedAgain < 10, () -> unwrappedAgain + " were unwrapped again");
  }

  @Test
  void postponesRotationWhileMasterKeyIsUnavailable() {
    encrypt("n");
    decrypt("n");
    clockMillis.addAndGet(DataKeys.AGE_MILLIS_MAX + 1);
    encrypt("other"); // This write advances the state's clock.
    service.beforeCall = DataKeysTest::fail;
    ciphertexts.put("n", encrypt(secrets, "n"));
    assertEquals("hunter2", decrypt("n"));
    assertEquals(1, dataKeys());
    service.beforeCall = () -> {};
    encrypt(secrets, "n");
    assertEquals(2, dataKeys());
  }

  private int dataKeys() {
    return store.local().tree().find(DataKeys.of("n")).children().size();
  }
}

package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.DecryptingProber;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckEncryptionTest extends RegistryFixture {
  private static final StoredJson<JsonNode> JSON = new StoredJson<>(JsonNode.class);
  private static final MasterKeys KEYS = TestMasterKeys.of("a");
  private static final String HEADER = "'headers':{'Authorization':'Bearer hunter2'}";

  private final InstanceRegistry encrypting = registry(KEYS, Runnable::run);

  private static CheckEncryption encryption(MasterKeys keys, Executor workers) {
    return new CheckEncryption(new Credentials(new Secrets(keys)), workers);
  }

  private InstanceRegistry registry(MasterKeys keys, Executor workers) {
    return new InstanceRegistry(
        store,
        sessions,
        heartbeats,
        AddressPolicy.of(List.of("10.0.0.0/8")),
        InstanceLimits.DEFAULT,
        encryption(keys, workers),
        () -> 0);
  }

  private static Registration checked(String fields) {
    String json = "[{'id':'up','type':'http'," + fields + "}]";
    return REGISTRATION.with(CheckJson.read(JSON.read(json.replace('\'', '"'))));
  }

  /** Returns what a node with these keys sends in its probe, which is nothing if it skips it. */
  private List<CheckSpec> probed(MasterKeys keys) {
    List<CheckSpec> sent = new ArrayList<>();
    Prober recording =
        (target, spec) -> {
          sent.add(spec);
          return CompletableFuture.completedFuture(ProbeResult.passing(""));
        };
    var credentials = new CheckCredentials(new Credentials(new Secrets(keys)));
    ProbeResult result =
        get(
            new DecryptingProber(recording, credentials, this::state, Runnable::run)
                .probe(
                    new Prober.Target("10.0.0.1", 80), StoredInstance.of(node()).checks().get(0)));
    assertEquals(sent.isEmpty(), result instanceof ProbeResult.Skipped);
    return sent;
  }

  private boolean isPlain() {
    return node().data().utf8().contains("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {HEADER, "'path':'/up?token=hunter2'", "'method':'POST','body':'hunter2'"})
  void storesACredentialEncryptedAndWritesOnlyWhenItChanges(String fields) {
    Registration registration = checked(fields);
    assertFalse(CheckHeaders.mask(registration.encode()).utf8().contains("hunter2"));
    get(encrypting.register(KEY, registration));
    assertFalse(isPlain());
    assertEquals(CheckHeaders.mask(registration.encode()), CheckHeaders.mask(node().data()));
    assertEquals(registration.checks(), probed(KEYS));

    long revision = state().revision();
    get(registry(KEYS, Runnable::run).register(KEY, registration));
    assertEquals(revision, state().revision());

    Registration rotated = checked(fields.replace("hunter2", "hunter3"));
    get(encrypting.register(KEY, rotated));
    assertEquals(rotated.checks(), probed(KEYS));
    var masked = StoredInstance.of(node()).checks();
    assertThrows(InvalidInstanceException.class, () -> CheckHeaders.requireUnmasked(masked));
  }

  @Test
  void editsKeepTheCredential() {
    Registration sent = checked(HEADER);
    var agent = new AgentOptions("10.0.0.1", Health.PASSING, Map.of());
    get(
        encrypting.register(
            KEY,
            new Registration(sent.instance(), sent.checks(), new Presence.Persistent(), agent)));
    get(
        encrypting.upsert(
            KEY, stored -> Objects.requireNonNull(stored).with(Presence.Lease.DEFAULT)));
    get(
        InstanceEdits.edit(
            store, KEY, instance -> instance.withMetadata(new TreeMap<>(Map.of("a", "b")))));
    assertFalse(isPlain());
    assertEquals(sent.checks(), probed(KEYS));
  }

  @Test
  void onlyACredentialLeavesTheCallingThread() {
    Queue<Runnable> workers = new ArrayDeque<>();
    InstanceRegistry waiting = registry(KEYS, workers::add);
    get(waiting.register(KEY, checked("'headers':{'User-Agent':'Consul Health Check'}")));
    var registered = waiting.register(KEY, checked(HEADER));
    assertFalse(registered.isDone());
    workers.remove().run();
    get(registered);
    get(waiting.renew(KEY));
    assertTrue(workers.isEmpty());
  }

  @Test
  void aNodeWithoutTheKeyNeitherStoresPlainTextNorBlamesTheInstance() {
    get(encrypting.register(KEY, checked(HEADER)));
    var keyless = registry(MasterKeys.NONE, Runnable::run);
    assertEquals(ErrorCode.NO_MASTER_KEY, errorCode(keyless.register(KEY, checked(HEADER))));
    assertEquals(List.of(), probed(MasterKeys.NONE));
  }

  @Test
  void encryptsWhatWasStoredBeforeTheClusterHadAKey() {
    Registration registration = checked(HEADER);
    var keyless = registry(MasterKeys.NONE, Runnable::run);
    for (int i = 0; i < 20; i++) {
      get(keyless.register(new InstanceKey("shop", "cart", "cart-" + i), registration));
    }
    assertTrue(isPlain());
    var attributes = node().attributes();

    CheckEncryption pending = encryption(KEYS, Runnable::run);
    assertTrue(new Encryptor(local, KEYS, List.of(pending)).catchUp());
    assertEquals(0, pending.find(state(), 0).count());
    assertFalse(isPlain());
    assertEquals(attributes, node().attributes());
    assertEquals(registration.checks(), probed(KEYS));
    long revision = state().revision();
    get(encrypting.register(KEY, registration));
    assertEquals(revision, state().revision());
  }

  @Test
  void aRequestCannotSupplyACiphertext() {
    assertThrows(
        InvalidInstanceException.class,
        () -> checked("'encrypted':{'namespace':'other','text':'AQ=='}"));
  }
}

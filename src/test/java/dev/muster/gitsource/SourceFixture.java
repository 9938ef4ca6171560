package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.GitClient;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** An in-memory store with a namespace and a leader whose syncs run within its ticks. */
@Tag("gate")
abstract class SourceFixture {
  static final String NS = "shop";
  static final Precondition NONE = new Precondition.None();
  static final OutboundPolicy LOOPBACK = OutboundPolicy.of("127.0.0.1/32");
  static final Disclosure ADMIN =
      new Disclosure(NS, true, item -> true, name -> true, text -> text);
  private static final AtomicInteger REPOSITORIES = new AtomicInteger();

  @TempDir static Path root;
  static Vertx vertx;
  static GitDaemon daemon;

  private final long startMillis = System.currentTimeMillis();
  long elapsedMillis;
  final LocalStore store = new LocalStore(this::clock, Runnable::run);
  final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  final SourceWriter sources = new SourceWriter(store, new Credentials(secrets), LOOPBACK);
  final TestRepository repository = new TestRepository(root, "r" + REPOSITORIES.incrementAndGet());
  JobRunner leader;

  @BeforeAll
  static void startServers() throws IOException {
    vertx = Vertx.vertx();
    daemon = new GitDaemon(root);
  }

  @AfterAll
  static void stopServers() {
    daemon.close();
    vertx.close();
  }

  @BeforeEach
  void createNamespace() {
    done(new Namespaces(store).put(NS, "", NONE));
    leader = elect(Runnable::run);
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  long clock() {
    return startMillis + elapsedMillis;
  }

  LeaderTerm claimTerm() {
    return new LeaderTerm(
        write(
            new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
            new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
  }

  JobRunner elect(Executor threads) {
    return elect(threads, secrets);
  }

  JobRunner elect(Executor threads, Secrets keys) {
    var git = new GitClient(vertx, LOOPBACK);
    var scheduler = SourceJob.runner(store, keys, () -> git, this::clock, threads);
    scheduler.begin(claimTerm());
    return scheduler;
  }

  long write(Change... changes) {
    return ((Reply.Done) store.submit(new Command.Transact(List.of(), List.of(changes))).join())
        .revision();
  }

  static SourceSettings settings(
      String url, String folder, String into, SourceSettings.Canary canary) {
    return new SourceSettings(
        url, "main", folder, into, 30, "", "", "", canary, "", List.of(), List.of(), List.of(), 100,
        null, null);
  }

  void follow(String folder, String into, SourceSettings.Canary canary) {
    var settings = settings(daemon.url(repository.name()), folder, into, canary);
    sources.put(NS, settings, SourceWriter.CredentialUpdate.NONE).join();
    tick();
  }

  /** Returns the settings that follow {@code main}, with more fields as they are stored. */
  SourceSettings settings(Map<String, ?> fields) {
    return with(settings(daemon.url(repository.name()), "", "", null), fields);
  }

  static SourceSettings with(SourceSettings settings, Map<String, ?> fields) {
    var json = new ObjectMapper();
    ObjectNode all = json.valueToTree(settings);
    return json.convertValue(
        all.setAll(json.<ObjectNode>valueToTree(fields)), SourceSettings.class);
  }

  void followWith(Map<String, ?> fields) {
    sources.put(NS, settings(fields), SourceWriter.CredentialUpdate.NONE).join();
    tick();
  }

  TestRepository newRepository(String... files) {
    var created = new TestRepository(root, "r" + REPOSITORIES.incrementAndGet());
    created.commit("First", files);
    return created;
  }

  static SourceRepository further(String name, TestRepository repository, String... patterns) {
    return new SourceRepository(
        name,
        daemon.url(repository.name()),
        "main",
        "",
        "",
        List.of(),
        List.of(patterns),
        "",
        "",
        "");
  }

  /** Commits files, and makes the namespace follow them. */
  String follow(String... files) {
    String commit = repository.commit("First", files);
    follow("", "", (SourceSettings.Canary) null);
    return commit;
  }

  /** Commits files and lets the interval pass. */
  String push(String... files) {
    String commit = repository.commit("Change", files);
    poll();
    return commit;
  }

  void tick() {
    leader.tick(elapsedMillis);
  }

  void poll() {
    elapsedMillis += 30_000;
    tick();
  }

  SourceProgress progress() {
    return SourceProgress.of(store.local(), Source.require(store.local(), NS));
  }

  String content(String item) {
    Node node = Configs.find(store.local(), NS, item);
    return node == null ? null : node.data().utf8();
  }

  void edit(String item, String content) {
    done(
        new DirectChanges(store)
            .put(NS, item, "text/plain", Bytes.utf8(content), Publication.ANONYMOUS, NONE));
  }

  void makeSecret(String item) {
    var content = new Content("text/plain", Bytes.utf8(content(item)));
    var secret = new MetadataChange(null, null, null, true);
    done(
        new DirectChanges(store, secrets)
            .put(NS, item, content, secret, Publication.ANONYMOUS, NONE));
  }

  void setRule(int approvals, ChangeRule.Freeze... freezes) {
    var rule = new ChangeRule.Update(approvals, List.of(freezes));
    done(new Namespaces(store).put(NS, ruleUpdate(rule), NONE));
  }

  static Namespaces.NamespaceUpdate ruleUpdate(ChangeRule.Update rule) {
    return new Namespaces.NamespaceUpdate(
        null, Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null);
  }

  static SourceSettings.Canary canary(String service) {
    return new SourceSettings.Canary("10:1h,100", "", 0, service);
  }

  static void done(CompletableFuture<WriteResult> write) {
    assertFalse(write.join() instanceof WriteResult.Rejected, write.join()::toString);
  }

  int eventsQueued() {
    return new Outbox(store.local(), Webhook.find(store.local(), NS, "chat")).pendingCount();
  }

  void addWebhook() {
    addWebhook(List.of("source.*"));
  }

  void addWebhook(List<String> events) {
    var settings =
        new Webhook.Settings("http://127.0.0.1/", Webhook.Format.STANDARD, events, "", "");
    write(
        new Change.Ensure(NamespaceNodes.webhooks(NS), NodeLifetime.persistent()),
        new Change.Put(Webhook.path(NS, "chat"), Bytes.EMPTY, settings.attributes()));
  }

  void assertIdle() {
    long applied = store.local().revision();
    poll();
    poll();
    assertEquals(applied, store.local().revision());
  }

  /** Returns the harms that the waiting changes would do. */
  List<RefusedHarm> harms() {
    return ADMIN.harms(progress());
  }

  /** Asks for a sync that allows harms to the changes that wait, without running it. */
  void requestAllowing(String harms, String commit, boolean reapply) {
    sources
        .trigger(
            NS,
            reapply,
            (state, source) ->
                Allowance.of(
                    Harm.parse(harms), Allowance.waiting(SourceProgress.of(state, source), commit)))
        .join();
  }

  void allow(String harms) {
    requestAllowing(harms, null, false);
    tick();
  }

  static Disclosure readerOf(Predicate<String> names) {
    return new Disclosure(NS, false, names, names, text -> text);
  }

  SourceDryRun dryRuns() {
    return new SourceDryRun(store, sources, secrets, () -> new GitClient(vertx, LOOPBACK));
  }

  /** Returns the error that a request to sync would get. */
  MusterException syncError() {
    return assertThrows(MusterException.class, () -> progress().requireNoFailure(ADMIN));
  }
}

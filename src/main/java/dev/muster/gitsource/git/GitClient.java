package dev.muster.gitsource.git;

import dev.muster.error.MusterException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.jgit.internal.storage.dfs.DfsBlockCache;
import org.eclipse.jgit.internal.storage.dfs.DfsBlockCacheConfig;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.NullProgressMonitor;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectIdRef;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.lib.Ref;
import org.eclipse.jgit.lib.Repository;
import org.eclipse.jgit.revwalk.RevCommit;
import org.eclipse.jgit.revwalk.RevWalk;
import org.eclipse.jgit.treewalk.TreeWalk;
import org.eclipse.jgit.treewalk.filter.TreeFilter;
import org.jspecify.annotations.Nullable;

/** Fetches the newest commit of a branch or tag into memory. Thread-safe. Its methods block. */
@Singleton
public final class GitClient {
  /** JGit's global cache outlives a fetch, and only duplicates a pack that is in memory anyway. */
  private static final int BLOCK_CACHE_BYTES = 1 << 20;

  private static final int CHANGED_PATHS_MAX = 20_000;

  private static final String MAIN = "main";

  private final Vertx vertx;
  private final OutboundPolicy policy;
  private final GitLimits limits;
  private final Semaphore unpacking;

  @Inject
  public GitClient(Vertx vertx, OutboundPolicy policy) {
    this(vertx, policy, GitLimits.DEFAULT);
  }

  GitClient(Vertx vertx, OutboundPolicy policy, GitLimits limits) {
    this(vertx, policy, limits, new Semaphore(Heap.TRANSFERS, true));
  }

  GitClient(Vertx vertx, OutboundPolicy policy, GitLimits limits, Semaphore unpacking) {
    this.vertx = vertx;
    this.policy = policy;
    this.limits = limits;
    this.unpacking = unpacking;
    NoGitConfiguration.install();
    DfsBlockCache.reconfigure(new DfsBlockCacheConfig().setBlockLimit(BLOCK_CACHE_BYTES));
  }

  /**
   * A commit of a branch's first-parent history.
   *
   * @param commits those that it has merged, followed by itself
   * @param paths the files in which it differs from its first parent
   */
  public record BranchStep(List<Commit> commits, Set<String> paths) {}

  /** A downloaded commit. Until it is closed, other fetches may have to wait for its memory. */
  public static final class Download implements AutoCloseable {
    private final MemoryRepository repository;
    private final FetchBudget budget;
    private final Ref ref;
    private final List<String> refNames;

    private Download(
        MemoryRepository repository, FetchBudget budget, Ref ref, List<String> refNames) {
      this.repository = repository;
      this.budget = budget;
      this.ref = ref;
      this.refNames = refNames;
    }

    /** Unpacks a folder, or the whole commit if the name is empty. */
    public Checkout checkout(String folder, Exclusions exclusions) throws IOException {
      try (ObjectReader objects = repository.newObjectReader()) {
        return new CheckoutReader(objects, ref.getObjectId(), folder, exclusions).read(refNames);
      }
    }

    /** Returns whether the commit is the given one, or its only parent is. */
    public boolean directlyFollows(String id) throws IOException {
      try (RevWalk walk = new RevWalk(repository)) {
        RevCommit tip = walk.parseCommit(ref.getObjectId());
        return tip.name().equals(id)
            || (tip.getParentCount() == 1 && tip.getParent(0).name().equals(id));
      }
    }

    /**
     * Returns the steps by which the branch got here from an earlier commit, oldest first. Returns
     * nothing if that commit is not among the downloaded first parents.
     */
    public List<BranchStep> stepsSince(String id) throws IOException {
      try (RevWalk walk = new RevWalk(repository)) {
        Deque<RevCommit> chain = new ArrayDeque<>();
        RevCommit at = walk.parseCommit(ref.getObjectId());
        for (; !at.name().equals(id); at = walk.parseCommit(at.getParent(0))) {
          if (at.getParentCount() == 0 || !walk.getObjectReader().has(at.getParent(0))) {
            return List.of();
          }
          chain.addFirst(at);
        }
        Set<RevCommit> known = ancestry(walk, at, Set.of());
        List<BranchStep> steps = new ArrayList<>();
        for (RevCommit commit : chain) {
          Set<RevCommit> added = ancestry(walk, commit, known);
          known.addAll(added);
          List<Commit> commits = new ArrayList<>();
          added.forEach(each -> commits.add(0, Commit.of(each, each.getTree().name(), refNames)));
          steps.add(new BranchStep(commits, changedPaths(commit.getParent(0), commit)));
        }
        return Collections.unmodifiableList(steps);
      }
    }

    private Set<String> changedPaths(RevCommit before, RevCommit after) throws IOException {
      try (TreeWalk trees = new TreeWalk(repository)) {
        trees.reset(before.getTree(), after.getTree());

        trees.setFilter(TreeFilter.ANY_DIFF);
        Set<String> paths = new HashSet<>();
        int visited = 0;
        while (trees.next()) {
          if (trees.isSubtree()) {
            trees.enterSubtree();
          } else {
            paths.add(trees.getPathString());
          }
          // Small trees that refer to each other can describe any number of files.
          if (++visited > CHANGED_PATHS_MAX) {
            throw new IOException("Commit " + after.name() + " changes too many files.");
          }
        }
        return paths;
      }
    }

    /** Returns a commit and its downloaded ancestors, nearest first, up to the known ones. */
    private static Set<RevCommit> ancestry(RevWalk walk, ObjectId start, Set<RevCommit> known)
        throws IOException {
      Set<RevCommit> found = new LinkedHashSet<>();
      Deque<ObjectId> next = new ArrayDeque<>(List.of(start));
      while (!next.isEmpty()) {
        ObjectId id = next.removeFirst();
        RevCommit commit = walk.getObjectReader().has(id) ? walk.parseCommit(id) : null;
        if (commit != null && !known.contains(commit) && found.add(commit)) {
          next.addAll(List.of(commit.getParents()));
        }
      }
      return found;
    }

    @Override
    public void close() {
      repository.close();
      budget.close();
    }
  }

  /**
   * Downloads the commit that a ref points to. The caller runs this, and its use of the result, in
   * {@link FetchMemory#run}.
   *
   * @param pin the id of the commit to download instead, or empty
   * @param known a commit that the caller does not need again
   * @param depth the number of generations of commits to download
   * @param beforeDownload receives the commit's id, unless nothing is downloaded
   * @return null if the ref points to the known commit and has the same names
   * @throws IOException with a message for the user, which contains no credential. Its cause is a
   *     {@link MissingRefException} if the repository has no such ref.
   */
  public @Nullable Download fetch(
      Remote remote,
      String refName,
      String pin,
      @Nullable Commit known,
      int depth,
      Consumer<String> beforeDownload)
      throws IOException {
    var budget = new FetchBudget(policy, limits, unpacking);
    var repository = new MemoryRepository(limits, budget);
    Download download = null;
    Channel channel = channel(remote, budget);
    try (channel;
        var connection = new UploadPackConnection(repository, remote.url(), depth)) {
      channel.open();
      connection.listRefs(channel, refName, MAIN);
      Ref tip = find(connection, refName).orElseThrow(() -> new MissingRefException(refName));
      List<String> names = names(connection, refName, tip);
      Ref ref =
          pin.isEmpty()
              ? tip
              : new ObjectIdRef.Unpeeled(Ref.Storage.NETWORK, pin, ObjectId.fromString(pin));
      ObjectId commit = target(ref);
      if (known == null || !commit.name().equals(known.id()) || !names.equals(known.refNames())) {
        beforeDownload.accept(commit.name());
        connection.fetch(NullProgressMonitor.INSTANCE, List.of(ref), Set.of());
        budget.endParsing();
        download = new Download(repository, budget, ref, names);
      }
      return download;
    } catch (IOException | RuntimeException failure) {
      download = null;
      throw new IOException(describe(remote, failure, channel.errorOutput()), failure);
    } finally {
      if (download == null) {
        repository.close();
        budget.close();
      }
    }
  }

  /**
   * A repository's branches and tags.
   *
   * @param tips commit ids by short name, branches first. A branch hides a tag with its name.
   * @param followed the {@link Commit#refNames} of the ref that the caller follows
   */
  public record Refs(Map<String, String> tips, List<String> followed) {}

  /** Lists the branches and tags, without a download. Fails like {@link #fetch}. */
  public Refs list(Remote remote, String followed) throws IOException {
    var budget = new FetchBudget(policy, limits, unpacking);
    Channel channel = channel(remote, budget);
    try (budget;
        var repository = new MemoryRepository(limits, budget);
        channel;
        var connection = new UploadPackConnection(repository, remote.url(), 1)) {
      channel.open();
      connection.listRefs(
          channel, followed, "refs/heads/*:refs/heads/*", "refs/tags/*:refs/tags/*");
      Map<String, String> tips = new LinkedHashMap<>();
      connection.getRefs().stream()
          .filter(ref -> ref.getObjectId() != null && ref.getName().matches("refs/(heads|tags)/.+"))
          .sorted(Comparator.comparing(Ref::getName))
          .forEach(ref ->
              tips.putIfAbsent(Repository.shortenRefName(ref.getName()), target(ref).name()));
      return new Refs(
          tips,
          find(connection, followed)
              .map(ref -> names(connection, followed, ref))
              .orElse(List.of()));
    } catch (IOException | RuntimeException failure) {
      throw new IOException(describe(remote, failure, channel.errorOutput()), failure);
    }
  }

  /** Returns the commit that a branch or an annotated tag points to. */
  private static ObjectId target(Ref ref) {
    return Objects.requireNonNullElse(ref.getPeeledObjectId(), ref.getObjectId());
  }

  private Channel channel(Remote remote, FetchBudget budget) {
    if (remote.url().isHttp()) {
      return new HttpChannel(vertx, policy, remote, budget);
    }
    return remote.url().isSsh()
        ? new SshChannel(remote, budget)
        : new DaemonChannel(remote.url(), budget);
  }

  private static Optional<Ref> find(UploadPackConnection connection, String name) {
    return Stream.of(Constants.R_HEADS + name, Constants.R_TAGS + name, name)
        .map(connection::getRef)
        .filter(ref -> ref != null && ref.getObjectId() != null)
        .findFirst();
  }

  /**
   * Returns the requested name and the short name of the branch or tag behind it. As in Config
   * Server, {@code master} is also named {@code main} if the repository has no other {@code main}.
   */
  private static List<String> names(UploadPackConnection connection, String requested, Ref ref) {
    String name = Repository.shortenRefName(ref.getLeaf().getName());
    boolean replacesMain = name.equals(Constants.MASTER) && find(connection, MAIN).isEmpty();
    return Stream.of(requested, name, replacesMain ? MAIN : name).distinct().toList();
  }

  private static String describe(Remote remote, Exception failure, String errorOutput) {
    String reason =
        errorOutput.isBlank()
            ? Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName())
            : errorOutput.strip();
    if (!remote.credential().isEmpty()) {
      reason = reason.replace(remote.credential(), "***"); // A server can echo it.
    }
    return "Cannot fetch from " + remote.url().origin() + ". " + MusterException.sentence(reason);
  }
}

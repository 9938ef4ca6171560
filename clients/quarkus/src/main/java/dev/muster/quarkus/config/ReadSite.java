package dev.muster.quarkus.config;

import java.lang.StackWalker.StackFrame;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * What the stack shows about a read of the configuration.
 *
 * @param reader the class that is being set up or, for a {@link Kind#LOOKUP}, a hash of the place
 *     in the code
 * @param callers the classes on the stack, without those that only pass the read on
 * @param isMapEntry whether SmallRye reads the key as a part of a map
 */
record ReadSite(Kind kind, String reader, Set<String> callers, boolean isMapEntry) {
  enum Kind {
    /** Quarkus checks a value, and does not keep it. */
    CHECK,
    /**
     * A value is injected or bound while the application starts or a long-lived object is set up.
     */
    INJECTION,
    /** Code looks a value up at such a time. */
    SETUP,
    /** The reader follows changes: it is a provider, or a bean that lives for one request. */
    LIVE,
    /** Any other read. Unless it is repeated, it may be that of a lazy initialization. */
    LOOKUP
  }

  static final String DIAGNOSTIC = "io.quarkus.runtime.configuration.ConfigDiagnostic";

  private static final Set<String> CHECKS =
      Set.of(
          "io.quarkus.arc.runtime.ConfigRecorder",
          "io.quarkus.arc.runtime.ConfigStaticInitValues",
          DIAGNOSTIC);
  private static final Set<String> SETUPS =
      Set.of("io.quarkus.runner.ApplicationImpl", "io.quarkus.arc.impl.AbstractSharedContext");
  private static final Set<String> MAP_READS =
      Set.of("getMapValues", "getMapIndexedValues", "convertMapValues");
  private static final String REQUEST_SCOPE = "io.quarkus.arc.impl.CurrentManagedContext";
  private static final Set<String> INJECTORS =
      Set.of(
          "io.smallrye.config.inject.ConfigProducerUtil",
          "io.smallrye.config.ConfigMappingContext");
  private static final Pattern PLUMBING =
      Pattern.compile(
          "(java|jdk|io\\.smallrye\\.config|org\\.eclipse\\.microprofile\\.config|io\\.quarkus\\.arc)\\.|dev\\.muster\\.quarkus\\.config\\.(ReadSite|ConfigReads)\\b|.*_(ClientProxy|Subclass|Synthetic_Bean)");

  /** Matching the pattern would take most of the time of an inspection. */
  private static final Map<String, Boolean> IS_PLUMBING = new ConcurrentHashMap<>();

  static ReadSite ofCaller() {
    return StackWalker.getInstance().walk(frames -> of(frames.iterator()));
  }

  /** Goes outwards from the read, up to the first frame that shows how long the reader lives. */
  private static ReadSite of(Iterator<StackFrame> frames) {
    Set<String> callers = new HashSet<>();
    int place = 0;
    String owner = "";
    boolean isOwnerKnown = false;
    boolean isInjected = false;
    boolean isSetup = false;
    boolean isMapEntry = false;
    while (frames.hasNext()) {
      StackFrame frame = frames.next();
      String type = frame.getClassName();
      if (CHECKS.contains(type) && callers.isEmpty()) {
        return new ReadSite(Kind.CHECK, type, callers, isMapEntry);
      } else if (type.equals(REQUEST_SCOPE)) {
        return new ReadSite(Kind.LIVE, owner, callers, isMapEntry);
      }
      // The place includes a second caller, because the first may be a helper that many classes
      // share.
      if (callers.size() < 2 && !type.startsWith("jdk.")) {
        place = Objects.hash(place, type, frame.getMethodName(), frame.getByteCodeIndex());
      }
      isMapEntry |= MAP_READS.contains(frame.getMethodName()) && callers.isEmpty();
      isInjected |= INJECTORS.contains(type);
      if (!IS_PLUMBING.computeIfAbsent(type, name -> PLUMBING.matcher(name).lookingAt())) {
        // The owner is the class that ArC's generated code has called. A dependent bean counts as
        // long-lived, unless it turns out to belong to a request.
        boolean isGenerated = type.endsWith("_Bean") || type.contains("_Observer_");
        isSetup |= type.endsWith("_Bean");
        isOwnerKnown |= isGenerated;
        owner = isOwnerKnown && !owner.isEmpty() ? owner : type;
        callers.add(type);
      }
      if (SETUPS.contains(type) || frame.getMethodName().equals("<clinit>")) {
        isSetup = true;
        break;
      }
    }
    return isSetup
        ? new ReadSite(isInjected ? Kind.INJECTION : Kind.SETUP, owner, callers, isMapEntry)
        : new ReadSite(
            isInjected ? Kind.LIVE : Kind.LOOKUP, Integer.toHexString(place), callers, isMapEntry);
  }
}

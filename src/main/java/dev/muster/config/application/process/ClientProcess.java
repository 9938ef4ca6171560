package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A configuration client, joined with its application and its registered instance.
 *
 * @param application the one that the client names, or else its instance's service
 * @param records its own record, followed by that of its reads that name no application, if any
 * @param instances several only if processes on one host share the client's name
 * @param isEnded also true of a client that has only made {@link SingleReads}
 * @param createdRevision the revision that first recorded it
 */
public record ClientProcess(
    @Nullable String application,
    List<ProcessRecord> records,
    List<RegisteredInstance> instances,
    boolean isEnded,
    long createdRevision) {

  public Identity identity() {
    return records.get(0).identity();
  }

  /** Returns whether its credential and all of its reads are recorded. */
  public boolean hasKnownRights() {
    return identity().credential() != null && !isPartial();
  }

  /** Returns whether it reads more than its records can hold. */
  public boolean isPartial() {
    return records.stream().anyMatch(ProcessRecord::isPartial);
  }

  /** Returns when it last read, if nothing but such reads shows that it runs. Otherwise null. */
  public @Nullable Long singleReadMillis() {
    return records.get(0).singleReadMillis();
  }

  /** Returns a copy that has not ended. */
  public ClientProcess asRunning() {
    return new ClientProcess(application, records, instances, false, createdRevision);
  }

  public String client() {
    return identity().client();
  }

  public Stream<Reading> readings() {
    return records.stream().flatMap(record -> record.readings().values().stream());
  }

  /** Returns the items that it reads, with repetitions. */
  public Stream<String> items() {
    return readings().flatMap(reading -> reading.revisions().keySet().stream());
  }
}
